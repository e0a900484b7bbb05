package io.mq.ctl.crash.drive.worker;

import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.plan.CrashPlan;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Starts a process for each state. That of {@code --check} exits with 0, or prints its reason. That
 * of {@code --read} is known by its output.
 */
record FreshChecker(Workspace scene, Start start, Path home, CrashPlan.Criterion criterion)
    implements Checker {

  private static final int MAX_QUOTED_BYTES = 80;

  @Override
  public Optional<Outcome> check(Question question, Duration limit)
      throws IOException, InterruptedException {
    start.prepare();
    scene.show(question.folder());
    File output = newFile("check.out");
    File errors = newFile("check.err");
    ProcessBuilder builder =
        scene.process(Stage.shell(criterion.line())).redirectErrorStream(criterion.isCheck());
    builder.environment().putAll(scene.tell(question));
    String who = criterion.isCheck() ? "the check " : "--read ";
    int code;
    try (Job job = scene.start(builder)) {
      Job.End end =
          job.await(
              output,
              criterion.isCheck() ? Optional.empty() : Optional.of(errors),
              System.nanoTime() + limit.toNanos());
      if (end == Job.End.TIMED_OUT) {
        return Optional.empty();
      } else if (end == Job.End.FLOODED) {
        return Optional.of(Outcome.failed(who + Job.FLOOD));
      }
      code = job.process().exitValue();
    }
    if (!criterion.isCheck()) {
      return Optional.of(reading(code, output, errors));
    } else if (code == 0) {
      return Optional.of(Outcome.PASSED);
    }
    String reason = Job.cause(output).replaceFirst("^= ", "");
    return Optional.of(Outcome.failed(reason.isEmpty() ? who + Job.exit(code, "") : reason));
  }

  private static Outcome reading(int code, File output, File errors) throws IOException {
    byte[] bytes = Files.readAllBytes(output.toPath());
    String start =
        new String(bytes, 0, Math.min(bytes.length, MAX_QUOTED_BYTES), StandardCharsets.UTF_8)
            .strip()
            .replaceAll("[\\s\\p{Cc}]+", " ");
    String line =
        code == 0
            ? start + (bytes.length > MAX_QUOTED_BYTES ? "..." : "")
            : "--read " + Job.exit(code, Job.cause(errors.length() > 0 ? errors : output));
    return new Outcome(code == 0, line, Outcome.digest(bytes), bytes.length);
  }

  /** Truncating a file with data makes ext4 write it out, which takes longer than many checks. */
  private File newFile(String name) throws IOException {
    Files.deleteIfExists(home.resolve(name));
    return home.resolve(name).toFile();
  }

  @Override
  public void close() {
    // No process outlives its state.
  }
}
