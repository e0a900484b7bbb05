package io.mq.ctl.cluster.kube;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.kube.ReleaseStatus.Pod;
import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What mqctl tells kubectl, and what it makes of the answers. */
class ReleaseStatusTest {

  private static final HelmRelease RELEASE = HelmRelease.parse("test/shop", "q");

  private static ReleaseStatus parse(String... items) throws IOException {
    String list = "{'items':[" + String.join(",", items) + "]}";
    return ReleaseStatus.parse(RELEASE, Json.parse(list.replace('\'', '"')));
  }

  private static Pod pod(String mark, String state) throws IOException {
    return parse(
            """
            {'kind':'Pod','metadata':{'name':'q-mq-1','uid':'u','annotations':{'mqctl-node':'%s'}},
             'status':{'containerStatuses':[{'name':'mqnode','containerID':'c2','state':%s}]}}\
            """
                .formatted(mark, state))
        .pod(1)
        .orElseThrow();
  }

  @Test
  void every_command_names_the_context_which_may_contain_slashes() {
    HelmRelease release = HelmRelease.parse("arn:aws:eks:eu:1:cluster/prod/shop", "q");

    assertEquals(
        List.of("kubectl", "--context=arn:aws:eks:eu:1:cluster/prod", "--namespace=shop", "get"),
        new Kubectl(release).command("get"));
  }

  @Test
  void a_place_without_a_context_or_a_namespace_is_refused() {
    for (String place : List.of("shop", "/shop", " /shop", "test/", "test/Shop", "")) {
      assertThrows(ClusterException.class, () -> HelmRelease.parse(place, "q"), place);
    }
    assertThrows(ClusterException.class, () -> HelmRelease.parse("test/shop", "q,app=other"));
  }

  @Test
  void a_pause_ends_with_its_container_but_a_stop_does_not() throws IOException {
    assertTrue(pod("paused c2", "{'running':{}}").isPaused());
    assertFalse(pod("paused c1", "{'running':{}}").isPaused());
    assertTrue(pod("stopped", "{'running':{}}").isDown());
    assertFalse(pod("", "{'running':{}}").isDown());
  }

  @Test
  void a_pod_that_cannot_run_says_why() throws IOException {
    Pod pulling = pod("", "{'waiting':{'reason':'ImagePullBackOff','message':'no such image'}}");

    assertEquals(Optional.of("ImagePullBackOff: no such image"), pulling.problem());
    assertTrue(pulling.isFailing());
    assertTrue(pod("", "{'waiting':{'reason':'CrashLoopBackOff'}}").isDown());
    assertEquals(Optional.empty(), pod("", "{'waiting':{'reason':'ContainerCreating'}}").problem());
  }

  @Test
  void only_the_claims_of_its_own_pods_belong_to_a_release() throws IOException {
    String claim = "{'kind':'PersistentVolumeClaim','metadata':{'name':'%s','uid':'u'}}";

    assertEquals(
        Map.of(12, "u"),
        parse(claim.formatted("data-q-mq-12"), claim.formatted("data-q-mq-backup-1")).claims());
  }

  @Test
  void the_copy_of_a_log_has_each_line_once(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("n1/log");
    PodLog.append(file, "2026-01-01T10:00:00.5Z one\n2026-01-01T10:00:00.75Z two words\n");
    PodLog.append(file, "2026-01-01T10:00:00.75Z two words\n2026-01-01T11:00:01+01:00 three\n");

    assertEquals(List.of("one", "two words", "three"), Files.readAllLines(file));
  }
}
