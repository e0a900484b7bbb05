package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.checker.workload.AdditionWorkload;
import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A workload needs one file and one line of registration. */
@Isolated("adds to the table of workloads, which the help shows")
class NewWorkloadIT {

  private static final String NODE =
      """
      import json, sys
      for line in sys.stdin:
          message = json.loads(line)
          body = message["body"]
          reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
          if body["type"] == "plus":
              reply["sum"] = body["a"] + body["b"] + int(sys.argv[1])
          print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
      """;

  @TempDir Path folder;

  private Ended run(Tool mqctl, int error) throws IOException {
    String node = "python3 '" + folder.resolve("node.py") + "' " + error;
    return mqctl.run(
        "",
        "chaos",
        "run",
        "--workload=addition",
        "--nodes=1",
        "--schedule=" + Schedules.thenAcknowledging(10, folder),
        "--minimum=1",
        "--runs=" + folder,
        "--maelstrom=" + node);
  }

  @Test
  void it_is_run_checked_and_reported_in_its_own_words() throws Exception {
    var _ = RequiredProgram.find("python3");
    Files.writeString(folder.resolve("node.py"), NODE);
    Runnable unregister = AdditionWorkload.register();
    try (Tool mqctl = new Tool()) {
      assertTrue(run(mqctl, 0).done().contains("operations, all sums right"));

      Ended wrong = run(mqctl, 1);

      assertEquals(4, wrong.status(), wrong.toString());
      for (String words :
          List.of(
              "No fault needed: a node cannot add.",
              "MISCALCULATED: setup got 4 instead of 3.",
              "ask for the sum of [1, 2] on n0: got 4 (sent by setup")) {
        assertTrue(wrong.out().contains(words), wrong.toString());
      }
      assertTrue(
          Files.readString(folder.resolve("latest/report.html"))
              .contains("ask for the sum of [1, 2]"));
    } finally {
      unregister.run();
    }
  }
}
