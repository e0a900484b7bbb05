package io.mq.ctl.chaos.words.report;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.HistoryWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The folder of a run of ten seconds, made up. */
final class SampleRun {

  private static final long SECOND = 1_000_000_000;

  private SampleRun() {}

  /**
   * Writes one.
   *
   * @param wrong whether a fault from second 4 to 6 has a message delivered twice
   */
  static RunFolder write(Path path, boolean wrong) throws IOException {
    return write(path, wrong, "m");
  }

  /** The same with messages that begin with {@code text}. */
  static RunFolder write(Path path, boolean wrong, String text) throws IOException {
    RunFolder folder = new RunFolder(path);
    long first = -1;
    long second = -1;
    try (HistoryWriter writer =
        new HistoryWriter(Files.newOutputStream(folder.history()), History.Header.of("queue", 5))) {
      HistoryRecorder recorder = new HistoryRecorder(writer);
      long fault = -1;
      for (int i = 0; i < 100; i++) {
        long time = i * SECOND / 10;
        if (wrong && i == 40) {
          fault = recorder.beginFault(time, "pause", "paused", "n1");
        }
        if (wrong && i == 60) {
          recorder.endFault(time, fault, "pause", "over", "n1");
        }
        put(recorder, time, text + i);
        long op = get(recorder, time + SECOND / 20, text + i);
        if (wrong && i == 50) {
          first = op;
          second = get(recorder, time + SECOND / 15, text + i);
        }
      }
    }
    Files.writeString(
        folder.events(),
        """
        {"events":1,"nodes":["n1","n2","n3"]}
        {"time":-5,"type":"role","node":"n1","role":"LEADER","term":3}
        {"time":20000000,"type":"state","node":"n2","condition":"up","role":"FOLLOWER","term":3}
        {"time":20000000,"type":"state","node":"n3","condition":"up","role":"FOLLOWER","term":3}
        {"time":4100000000,"type":"state","node":"n1","condition":"paused"}
        {"time":4500000000,"type":"role","node":"n2","role":"LEADER","term":4}
        {"time":6100000000,"type":"state","node":"n1","condition":"up","role":"FOLLOWER","term":3}
        """);
    Files.writeString(folder.schedule(), "seed: 5\nduration: 10s\nfaults: []\n");
    Files.writeString(folder.verdict(), wrong ? convicted(first, second) : SOUND);
    return folder;
  }

  /** Adds messages between the nodes: one vote is lost a second before the finding. */
  static void addMessages(RunFolder folder) throws IOException {
    Files.createDirectories(folder.messages().getParent());
    Files.writeString(
        folder.messages(),
        """
        {"started":"1970-01-01T00:00:00Z"}
        {"time":4490000000,"lost":true,"delay_ms":0,"message":{"src":"n2","dest":"n1","body":{"type":"request_vote","term":4}}}
        {"time":4490100000,"lost":false,"delay_ms":0,"message":{"src":"n2","dest":"n3","body":{"type":"request_vote","term":4}}}
        {"time":4495000000,"lost":false,"delay_ms":0,"message":{"src":"n3","dest":"n2","body":{"type":"request_vote_res","term":4,"vote_granted":true}}}
        """);
  }

  private static final String SOUND = "{\"verdict\":\"OK\",\"reason\":\"all is well\"}";

  private static String convicted(long first, long second) {
    return """
    {"verdict":"VIOLATION",
     "reason":"After pause of n1: messages came out twice (1 doubled).",
     "headline":{"title":"After pause of n1: messages came out twice.","detail":"1 doubled"},
     "violations":[{"kind":"DUPLICATE","topic":"q","explanation":"m50 came out twice","ops":[%d,%d],"sub_history":[%d,%d,%d]}],
     "findings":[{"kind":"TWO_LEADERS","explanation":"n1 and n2 led term 4","time":4600000000}],
     "run":{"command":"mqctl chaos run -n 3 --seed 5"}}
    """
        .formatted(first, second, first - 1, first, second);
  }

  private static void put(HistoryRecorder recorder, long time, String value) {
    long op = recorder.invoke(time, "c1", "enqueue", "q", value);
    recorder.ok(time + SECOND / 50, op, value, "n1", 200);
  }

  private static long get(HistoryRecorder recorder, long time, String value) {
    long op = recorder.invoke(time, "c2", "dequeue", "q", null);
    recorder.ok(time + SECOND / 60, op, value, "n1", 200);
    return op;
  }
}
