package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** When a search needs the word of the user's tests about a service, and when it does not. */
@EnabledOnOs(OS.LINUX)
@Timeout(900)
class SuiteAndServicesIT {

  private static final String ASK = "curl -fsS -m 30 -o /dev/null http://n1:7000";

  @TempDir Path folder;

  /** Searches nodes that serve HTTP after a prelude. */
  private Ended search(int nodes, String prelude, String cell, String test) throws Exception {
    Stream.of("python3", "curl").forEach(RequiredProgram::find);
    Files.writeString(folder.resolve("node.sh"), prelude + "\nexec python3 -m http.server 7000\n");
    Files.writeString(folder.resolve("test.sh"), test);
    Path file =
        Files.writeString(
            folder.resolve("cluster.yaml"),
            """
            nodes: %d
            sandbox: true
            command: [sh, "{folder}/node.sh", "{node}"]
            port: 7000
            ready: "{port}"
            keeps_data: true
            """
                .formatted(nodes));
    try (Tool mqctl = new Tool()) {
      return mqctl.run(
          "chaos search -f %s --only %s --confirm 1 --jobs 1 --runs %3$s/runs -- sh %3$s/test.sh"
              .formatted(file, cell, folder));
    }
  }

  @Test
  void an_exit_is_confirmed_with_a_suite_that_needs_the_home_of_its_user() throws Exception {
    String hasHome =
        "case $MAVEN_OPTS in -Duser.home=%s*) ;; *) exit 1 ;; esac; "
            .formatted(System.getProperty("user.home"));

    Ended search = search(1, "mkdir lock || exit 7", "n1:kill", hasHome + ASK + " && sleep 2");

    assertEquals(4, search.status(), search.toString());
    assertTrue(search.out().contains("n1 exited with 7"), search.toString());
  }

  @Test
  void a_service_that_only_sends_heartbeats_is_not_called_back() throws Exception {
    Ended search =
        search(2, "[ $1 = n1 ] || while sleep 0.3; do " + ASK + "; done &", "n1:kill,n2:kill", ASK);

    assertEquals(0, search.status(), search.toString());
    assertTrue(search.out().contains("seen no test reach n2"), search.toString());
  }
}
