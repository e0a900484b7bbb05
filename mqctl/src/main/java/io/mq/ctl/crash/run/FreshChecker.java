package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Folder;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Starts the check for each state. It exits with 0, or its last line is the reason. */
final class FreshChecker implements Checker {

  private final Scene scene;
  private final Start start;
  private final String line;
  private final Path home;

  FreshChecker(Scene scene, Start start, Path home, String line) {
    this.scene = scene;
    this.start = start;
    this.home = home;
    this.line = line;
  }

  @Override
  public Optional<String> check(Folder state, byte[] said, Duration limit)
      throws IOException, InterruptedException, Timeout {
    start.prepare();
    scene.show(state);
    File output = home.resolve("check.out").toFile();
    // Truncating a file with data makes ext4 write it out, which takes longer than many checks.
    Files.deleteIfExists(output.toPath());
    ProcessBuilder builder =
        scene.process(Stage.shell(line)).redirectErrorStream(true).redirectOutput(output);
    builder.environment().put("MQ_SAID", scene.tell(said).toString());
    int code;
    try (Job job = new Job(builder)) {
      Job.End end = job.await(output, System.nanoTime() + limit.toNanos());
      if (end == Job.End.TIMED_OUT) {
        throw new Timeout();
      } else if (end == Job.End.FLOODED) {
        return Optional.of("the check " + Job.FLOOD);
      }
      code = job.process().exitValue();
    }
    if (code == 0) {
      return Optional.empty();
    }
    String reason = Job.lastLine(output).replaceFirst("^= ", "");
    return Optional.of(reason.isEmpty() ? "the check " + Job.exit(code, "") : reason);
  }

  @Override
  public void close() {
    // No process outlives its state.
  }
}
