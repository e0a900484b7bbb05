package io.mq.ctl.crash.drive.worker;

import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.events.Question;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps one process of the check. For each state it reads a line "FOLDER SAID", and answers "= ok",
 * or "= " and what is wrong. The folder has a new path each time, because libraries cache by path.
 */
final class StayingChecker implements Checker {

  private static final int MAX_LINE_BYTES = 4_096;

  private enum Kind {
    ANSWER,
    ENDED,
    FLOODED
  }

  private record Reply(Kind kind, String text) {}

  /** One process of the check. */
  private static final class Session {
    final Job job;
    final BlockingQueue<Reply> replies = new ArrayBlockingQueue<>(16);
    final AtomicLong printed = new AtomicLong();
    volatile String lastLine = "";
    int answers;

    Session(Job job) {
      this.job = job;
      Thread.ofPlatform().daemon().start(() -> read(job.process().getInputStream(), true));
      Thread.ofPlatform().daemon().start(() -> read(job.process().getErrorStream(), false));
    }

    private void read(InputStream stream, boolean hasAnswers) {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      try (InputStream in = new BufferedInputStream(stream)) {
        for (int next = in.read(); next >= 0; next = in.read()) {
          if (printed.incrementAndGet() > Job.MAX_OUTPUT_BYTES) {
            var _ = replies.offer(new Reply(Kind.FLOODED, ""));
            return;
          } else if (next == '\n') {
            take(line.toString(StandardCharsets.UTF_8).strip(), hasAnswers);
            line.reset();
          } else if (line.size() < MAX_LINE_BYTES) {
            line.write(next);
          }
        }
      } catch (IOException e) {
        // The check was killed, which closes the stream.
      }
      if (hasAnswers) {
        var _ = replies.offer(new Reply(Kind.ENDED, ""));
      }
    }

    /** Unrequested answers are dropped once the queue is full. */
    private void take(String line, boolean hasAnswers) {
      if (hasAnswers && line.startsWith("= ")) {
        var _ = replies.offer(new Reply(Kind.ANSWER, line.substring(2).strip()));
      } else if (!line.isEmpty()) {
        lastLine = Job.shortened(line);
      }
    }

    Reply ask(String question, Duration limit) throws InterruptedException {
      Reply early = replies.poll();
      if (early != null) {
        return early.kind() == Kind.ANSWER
            ? new Reply(Kind.ENDED, "answered twice for one state")
            : early;
      }
      printed.set(0);
      try {
        OutputStream input = job.process().getOutputStream();
        input.write((question + "\n").getBytes(StandardCharsets.UTF_8));
        input.flush();
      } catch (IOException e) {
        // It has ended, which the thread that reads it reports.
      }
      return replies.poll(limit.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private final Workspace scene;
  private final Start start;
  private final String line;
  private final Path base;
  private Session session;

  /** Creates a checker whose reasons name the folder {@code base} in place of the state's. */
  StayingChecker(Workspace scene, Start start, Path base, String line) {
    this.scene = scene;
    this.start = start;
    this.base = base;
    this.line = line;
  }

  @Override
  public Optional<Outcome> check(Question question, Duration limit)
      throws IOException, InterruptedException {
    if (session == null) {
      start.prepare();
    }
    scene.show(question.folder());
    Path folder = scene.newPath();
    String saidFile = scene.tell(question).get("MQ_SAID");
    if (session == null) {
      ProcessBuilder builder = scene.process(Stage.shell(line));
      builder.environment().put("MQ_SAID", saidFile);
      session = new Session(scene.start(builder.redirectInput(Redirect.PIPE)));
    }
    Session asked = session;
    Reply reply = asked.ask(folder + " " + saidFile, limit);
    if (reply != null && reply.kind() == Kind.ANSWER) {
      asked.answers++;
      return Optional.of(
          reply.text().equals("ok")
              ? Outcome.PASSED
              : Outcome.failed(rejected(reply.text(), folder)));
    }
    close();
    if (reply == null) {
      return Optional.empty();
    } else if (reply.kind() == Kind.FLOODED) {
      return Optional.of(Outcome.failed("the check " + Job.FLOOD));
    }
    String words = asked.lastLine.isEmpty() ? "" : ": " + asked.lastLine;
    // An earlier state may have caused the end, so only a new process is blamed for it.
    return asked.answers > 0
        ? check(question, limit)
        : Optional.of(Outcome.failed("the check ended without an answer" + words));
  }

  /** A check that fails often leaves files open and locked, so the next state gets new ones. */
  private String rejected(String reason, Path folder) throws IOException {
    scene.dropOpenFiles();
    return Job.shortened(reason.replace(folder.toString(), base.toString()));
  }

  @Override
  public void close() {
    if (session != null) {
      session.job.close();
      session = null;
    }
  }
}
