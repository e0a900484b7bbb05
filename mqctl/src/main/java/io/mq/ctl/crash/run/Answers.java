package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.CrashState;
import io.mq.ctl.crash.model.Findings.Answer;
import io.mq.ctl.crash.model.Folder;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** What the check says of states, each asked once, whichever run has left it. Thread-safe. */
final class Answers {

  private record Question(long folder, String said) {}

  private final Map<Question, Answer> known = new ConcurrentHashMap<>();
  private final Duration limit;

  /** Creates the answers of a check that counts as hanging after a limit. */
  Answers(Duration limit) {
    this.limit = limit;
  }

  Duration limit() {
    return limit;
  }

  /** Returns the answer for a state, which is unknown if the deadline comes first. */
  Answer of(Worker worker, CrashState state, byte[] output, long deadline)
      throws IOException, InterruptedException {
    Question question = new Question(state.folder().identity(), digest(output, state.said()));
    Answer answer = known.get(question);
    if (answer == null) {
      answer = ask(worker.checker(), state.folder(), Arrays.copyOf(output, state.said()), deadline);
      if (answer.isKnown()) {
        known.put(question, answer);
      }
    }
    return answer;
  }

  private static String digest(byte[] bytes, int length) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(bytes, 0, length);
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Runs the check, even if it has seen the state before. */
  Answer ask(Checker checker, Folder folder, byte[] said, long deadline)
      throws IOException, InterruptedException {
    long left = deadline - System.nanoTime();
    if (left <= 0) {
      return Answer.UNKNOWN;
    }
    try {
      return checker
          .check(folder, said, Duration.ofNanos(Math.min(left, limit.toNanos())))
          .map(Answer::failed)
          .orElse(Answer.PASSED);
    } catch (Checker.Timeout e) {
      return left < limit.toNanos() ? Answer.UNKNOWN : Answer.failed(hangs(limit));
    }
  }

  static String hangs(Duration limit) {
    return "the check did not end within " + words(limit);
  }

  static String words(Duration time) {
    return time.toMillis() < 10_000 && time.toMillisPart() > 0
        ? time.toMillis() + "ms"
        : time.toSeconds() + "s";
  }
}
