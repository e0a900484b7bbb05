package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Faults of packets and their evidence, from the command line to the report. */
@EnabledOnOs(OS.LINUX)
class PacketFaultsIT {

  private static final String CLUSTER =
      """
      nodes: 2
      sandbox: true
      command: python3 -m http.server 80
      ready: 80
      """;

  private static final String SEND_DATAGRAMS =
      """
      import socket
      for port in (7, 7, 7, 8):
          socket.socket(type=socket.SOCK_DGRAM).sendto(b"hello", ("n2", port))
      socket.create_connection(("n2", 80))  # The switch has now seen what was sent before.
      """;

  /** Passes whether or not the reply is lost, but not if it merely takes long. */
  private static final String GET =
      """
      import urllib.request
      try:
          urllib.request.urlopen("http://n1/")
      except ConnectionResetError:
          pass
      """;

  @TempDir Path folder;

  @Test
  void fault_list_and_a_run_count_the_packets_of_each_link() throws Exception {
    Path file = Files.writeString(folder.resolve("cluster.yaml"), CLUSTER);
    Path schedule =
        Schedules.of(
            folder,
            "kind: lost-reply, nodes: n1, until: acknowledged >= 2, for: 2m",
            "kind: isolate, nodes: n2, until: acknowledged >= 2, for: 2m");
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -f " + file).done();

      mqctl.run("fault add block --from client,n1 --to n2 --port 7").done();
      mqctl.run("", "exec", "client", "--", "python3", "-c", SEND_DATAGRAMS).done();
      assertEquals(
          List.of(
              "node,id,effect,from,to,seen,affected,overflowed,missed",
              "n2,f1,block,client,n2,3,3,0,0"),
          mqctl.run("fault list --links -o tsv").done().replace("\t", ",").lines().toList());
      mqctl.run("heal").done();

      String run = "chaos run --minimum=1 --runs=" + folder + " --schedule=" + schedule;
      Ended ended = mqctl.run("", (run + " -- python3 -c " + GET).split(" ", 9));
      LiveRun.ok(ended, folder)
          .hasEffective(1, "lost-reply")
          .hasEffective(0, "isolate")
          .isRecordedAs("fault-without-traffic");
    }
    JsonObject verdict = Json.parse(Files.readString(folder.resolve("latest/verdict.json")));
    JsonObject link = verdict.objects("network_faults").getFirst().objects("links").getFirst();
    assertEquals(List.of("n1", "client"), List.of(link.text("from"), link.text("to")));
    assertTrue(link.number("affected") > 0, link.toString());
    assertTrue(link.number("seen") >= link.number("affected"), link.toString());
  }
}
