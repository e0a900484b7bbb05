package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.kube.Kubectl;
import io.mq.ctl.cluster.kube.Pods;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * One cluster on the Kubernetes that {@code -Dkube=CONTEXT/NAMESPACE} names, which the tests use
 * one after the other. {@code -Dkube.image} names the image. Only {@code -Pkubernetes} runs it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterOnKubernetes {

  private static final String PLACE = System.getProperty("kube", "");
  private static final String IMAGE = System.getProperty("kube.image", "");
  private static final String IMAGE_OPTION = IMAGE.isBlank() ? "" : " --image " + IMAGE;

  private final String name = "it" + Long.toString(System.currentTimeMillis(), 36);
  private final String set = name + "-mq";
  private HelmRelease release;
  private Kubectl kubectl;
  private Tool tool;
  private int topics;

  private interface Steps {
    void run() throws Exception;
  }

  @BeforeAll
  void nameThePlace() throws IOException {
    assertFalse(PLACE.isBlank(), "name a place for the tests: -Dkube=CONTEXT/NAMESPACE");
    release = HelmRelease.parse(PLACE, name);
    kubectl = new Kubectl(release);
    tool = new Tool(Map.of("MQ_CLUSTER", name));
  }

  @AfterAll
  void purge() throws IOException {
    try (Tool _ = tool) {
      if (tool != null) {
        mqctl("cluster down --purge");
        assertTrue(Pods.look(release).isGone());
      }
    }
  }

  private String mqctl(String words) {
    long begin = System.nanoTime();
    String output = tool.run(words).done();
    System.out.printf("%5.1f s  mqctl %s%n", (System.nanoTime() - begin) / 1e9, words);
    return output;
  }

  private ClusterState state() {
    return Host.load(new ClusterFolder(tool.folder(name))).orElseThrow();
  }

  private void awaitVoters(int count) {
    waitFor(count + " voters").until(() -> tool.voters() == count);
  }

  /** Returns the node that has the pod with this ordinal. */
  private String nodeOf(int ordinal) {
    return state().nodes().stream()
        .filter(node -> node.ip().startsWith(set + "-" + ordinal + "."))
        .findFirst()
        .orElseThrow()
        .id()
        .toString();
  }

  /** Asks for the eviction of a pod, as {@code kubectl drain} does. */
  private void evict(int ordinal) throws IOException {
    String pod = set + "-" + ordinal;
    Path eviction =
        Files.writeString(
            tool.state().resolve("eviction.json"),
            """
            {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}
            """
                .formatted(pod));
    String path = "/api/v1/namespaces/" + release.namespace() + "/pods/" + pod + "/eviction";
    var _ = kubectl.run("create", "--raw=" + path, "--filename=" + eviction);
  }

  /** Runs steps while clients put, and checks that every acknowledged message comes out once. */
  private void underLoad(Steps steps) throws Exception {
    underLoad(Host.clientSettings(state()), steps);
  }

  private void underLoad(ClientSettings settings, Steps steps) throws Exception {
    String topic = "load" + ++topics;
    mqctl("topic create " + topic);
    try (MqClient client = new MqClient(state().clientUrls(), settings)) {
      Producers producers = Producers.start(client, topic, 2);
      try {
        producers.awaitMorePuts(100);
        steps.run();
        producers.awaitMorePuts(100);
      } finally {
        producers.stop();
      }
      System.out.printf(
          "%d puts acknowledged, %d unknown, %d refused; longest gap %d ms%n",
          producers.acknowledgedCount(),
          producers.unknowns().size(),
          producers.refusals().size(),
          Producers.longestGapMillis(producers.acknowledged()));
      producers.assertAllCameThrough(client, topic);
    }
  }

  @Test
  @Order(1)
  void the_manual_leads_from_an_empty_namespace_to_a_message_that_survives_the_leader()
      throws Exception {
    String page = Files.readString(Tool.root().resolve("docs/operating/kubernetes.md"));
    int begin = page.indexOf("mqctl cluster up -n 3");
    List<String> printed = new ArrayList<>();
    for (String line : page.substring(begin, page.indexOf("```", begin)).lines().toList()) {
      printed.add(
          mqctl(
              line.substring("mqctl ".length())
                  .replace("kube-guide", name)
                  .replace("CONTEXT/shop", PLACE)
                  .replaceAll(" --image \\S+", IMAGE_OPTION)));
    }

    assertTrue(printed.contains("hello"), printed.toString());
    awaitVoters(3);
    assertTrue(mqctl("logs n1 -n 1000").contains("is n1 of cluster"));
  }

  @Test
  @Order(2)
  void it_grows_shrinks_restarts_and_replaces_a_deleted_volume_under_load() throws Exception {
    underLoad(() -> {
      mqctl("cluster scale 5");
      awaitVoters(5);
      mqctl("cluster scale 3");
      assertEquals(List.of("n1", "n2", "n3"), tool.nodes(name));
      assertEquals(Set.of(0, 1, 2), Pods.look(release).claims().keySet());

      mqctl("cluster restart --rolling");

      var _ = kubectl.run("delete", "pvc", "data-" + set + "-0", "--wait=false");
      var _ = kubectl.run("delete", "pod", set + "-0");
      awaitVoters(2);
      mqctl("node rejoin n1");
      assertEquals("n6", nodeOf(0));
      awaitVoters(3);
    });
  }

  @Test
  @Order(3)
  void evictions_and_rollouts_wait_for_a_node_that_is_down() throws Exception {
    underLoad(() -> {
      String first = nodeOf(0);
      mqctl("kill " + first);
      waitFor("the budget to be used up")
          .until(() ->
              kubectl
                  .run("get", "pdb", set, "-o=jsonpath={.status.disruptionsAllowed}")
                  .equals("0"));
      String refusal = assertThrows(ClusterException.class, () -> evict(1)).getMessage();
      assertTrue(refusal.contains("disruption budget"), refusal);

      var _ = kubectl.run("rollout", "restart", "statefulset", set);
      waitFor("the last pod to wait")
          .until(() -> mqctl("logs " + nodeOf(2)).contains("stopping would cost the quorum"));
      awaitVoters(2);
      mqctl("put jobs during");

      mqctl("start " + first);
      awaitRollout();
    });
    assertEquals("during", mqctl("get jobs"));
  }

  @Test
  @Order(4)
  void kubectl_scale_and_helm_upgrade_and_uninstall_lose_nothing() throws Exception {
    mqctl("put jobs kept");
    List<String> before = tool.nodes(name);
    String secrets =
        kubectl.run("get", "secrets", "-l", release.selector(), "-o=jsonpath={..data}");

    var _ = kubectl.run("scale", "statefulset", set, "--replicas=4");
    waitFor("the fourth pod to wait")
        .ignoreExceptions()
        .until(() -> kubectl.run("logs", set + "-3").contains("has an empty volume"));
    var _ = kubectl.run("scale", "statefulset", set, "--replicas=2");
    awaitVoters(2);
    mqctl("cluster scale 3");
    awaitVoters(3);

    kubectl.helm(
        List.of(
            "upgrade",
            name,
            Tool.root().resolve("mqnode/chart").toString(),
            "--reuse-values",
            "--set=initialNodes=1"));
    assertEquals(3, Pods.look(release).set().orElseThrow().replicas());
    assertEquals(
        secrets, kubectl.run("get", "secrets", "-l", release.selector(), "-o=jsonpath={..data}"));

    mqctl("cluster down");
    assertEquals(Set.of(), Pods.look(release).pods().keySet());
    kubectl.helm(List.of("uninstall", name));
    mqctl("cluster up --kube " + PLACE + " --name " + name + IMAGE_OPTION);
    assertEquals(before, tool.nodes(name));
    assertEquals("kept", mqctl("get jobs"));
  }

  @Test
  @Order(5)
  void a_rotation_and_a_rollback_under_load_keep_the_secrets_the_users_and_the_size()
      throws Exception {
    String chart = Tool.root().resolve("mqnode/chart").toString();
    // The rotation revokes the admin token, so the clients are a user of their own.
    String token = addUser("shop --produce load --consume load");
    underLoad(
        Host.clientSettings(state()).withCredentials(state().credentials().withToken(token)),
        () -> {
          kubectl.helm(
              List.of("upgrade", name, chart, "--reuse-values", "--set=extraEnv[0].name=A"));
          awaitRollout();
          addUser("billing --consume jobs");
          mqctl("cluster scale 4");
          ClusterState old = state();
          String oldSecret = secret("cluster", "cluster-secret");

          mqctl("cluster rotate");
          String rotated = secret("cluster", "cluster-secret");
          assertNotEquals(oldSecret, rotated);

          kubectl.helm(List.of("rollback", name));
          awaitRollout();
          awaitVoters(4);
          assertEquals(rotated, secret("cluster", "cluster-secret"));
          assertTrue(secret("users", "users.yaml").contains("billing"));
          try (AdminClient admin = new AdminClient(old)) {
            for (NodeRecord node : old.nodes()) {
              String refusal =
                  assertThrows(IOException.class, () -> admin.state(node)).getMessage();
              assertTrue(refusal.contains("refused the admin token"), refusal);
            }
          }
          mqctl("cluster scale 3");
        });
  }

  private void awaitRollout() {
    waitFor("the rollout")
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> Pods.look(release).set().orElseThrow().isRolledOut());
  }

  private String secret(String kind, String key) {
    String template = "-o=go-template={{index .data \"%s\" | base64decode}}".formatted(key);
    return kubectl.run("get", "secret", set + "-" + kind, template);
  }

  /** Adds a user with its rights, and returns its secret. */
  private String addUser(String words) throws IOException {
    Path file = tool.state().resolve("users.yaml");
    ClusterFolder.writePrivately(file, secret("users", "users.yaml"));
    String token = mqctl("user add " + words + " --file " + file).strip();
    String users = Base64.getEncoder().encodeToString(Files.readAllBytes(file));
    String patch = "--patch={\"data\":{\"users.yaml\":\"" + users + "\"}}";
    var _ = kubectl.run("patch", "secret", set + "-users", patch);
    // Any change of a pod makes the kubelet update its files at once.
    var _ =
        kubectl.run(
            "annotate",
            "pods",
            "--overwrite",
            "--selector=app.kubernetes.io/instance=" + name,
            "users=" + users.length());
    return token;
  }

  @Test
  @Order(6)
  void a_backup_made_under_load_starts_another_release_with_all_that_was_acknowledged()
      throws Exception {
    Path backup = tool.state().resolve("orders.backup");
    mqctl("topic create saved");
    List<String> expected;
    try (MqClient client = new MqClient(state().clientUrls(), Host.clientSettings(state()))) {
      Producers producers = Producers.start(client, "saved", 2);
      try {
        producers.awaitMorePuts(500);
        expected = producers.acknowledged().stream().map(Producers.Acknowledged::message).toList();
        mqctl("cluster backup " + backup);
      } finally {
        producers.stop();
      }
    }

    String copy = name + "-copy";
    try {
      mqctl("cluster up --kube " + PLACE + " --name " + copy + " --from " + backup + IMAGE_OPTION);
      // Another node must have the data, too.
      mqctl("--cluster " + copy + " kill-leader");
      List<String> restored = mqctl("--cluster " + copy + " get saved -n 1000000").lines().toList();

      System.out.printf("%d acknowledged, %d restored%n", expected.size(), restored.size());
      assertTrue(Set.copyOf(restored).containsAll(expected));
      assertEquals(restored.size(), Set.copyOf(restored).size());
    } finally {
      mqctl("--cluster " + copy + " cluster down --purge");
    }
  }

  @Test
  @Order(7)
  void a_chaos_run_with_kills_and_partitions_is_ok() {
    String verdict =
        mqctl(
            "chaos run --faults kill,partition --duration 40s --rate 100 --runs "
                + tool.state().resolve("runs"));

    System.out.println(verdict);
    assertTrue(verdict.contains(": OK"), verdict);
  }
}
