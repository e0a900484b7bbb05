package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.record.FolderReader;
import io.mq.ctl.crash.record.Intervention;
import io.mq.ctl.crash.record.Recorder;
import io.mq.ctl.crash.record.Recording;
import io.mq.ctl.support.ClusterException;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;

/** The folders in which one thread runs the user's programs. Not thread-safe. */
final class Worker implements AutoCloseable {

  interface Task {
    void run(Worker worker) throws IOException, InterruptedException;
  }

  private final CrashPlan plan;
  private final Stage stage;
  private final Path home;
  private final StateFolder folder;
  private final Checker checker;

  Worker(CrashPlan plan, Stage stage, int number) throws IOException {
    this.plan = plan;
    this.stage = stage;
    home = stage.subfolder(Integer.toString(number));
    folder = new StateFolder(home.resolve("data"));
    checker =
        plan.checkStays()
            ? new StayingChecker(stage, home, plan.check())
            : new FreshChecker(stage, home, plan.check());
  }

  Checker checker() {
    return checker;
  }

  /**
   * Returns the folder that the setup leaves.
   *
   * @throws ClusterException if the setup fails
   */
  Folder setUp(Folder start, String line, long deadline) throws IOException, InterruptedException {
    folder.show(start);
    File output = emptyFile("setup.out");
    ProcessBuilder builder = stage.process(folder.path(), Stage.shell(line));
    try (Job job = new Job(builder.redirectErrorStream(true).redirectOutput(output))) {
      String problem =
          switch (job.await(output, deadline)) {
            case TIMED_OUT -> "did not end within --time";
            case FLOODED -> Job.FLOOD;
            case EXITED ->
                job.process().exitValue() == 0
                    ? ""
                    : Job.exit(job.process().exitValue(), Job.lastLine(output));
          };
      if (!problem.isEmpty()) {
        throw ClusterException.usage("nothing was tested, because the setup " + problem);
      }
    }
    return read(folder.path(), "after the setup");
  }

  /** Reads a folder, or refuses it. */
  static Folder read(Path path, String which) {
    try {
      return FolderReader.read(path);
    } catch (IOException e) {
      throw ClusterException.usage(
          "cannot test the folder %s: %s.".formatted(which, e.getMessage()));
    }
  }

  /** Runs the command on a copy of a folder. */
  Recording record(Folder start, Intervention intervention, long deadline)
      throws IOException, InterruptedException {
    folder.show(start);
    ProcessBuilder builder =
        stage
            .process(folder.path(), plan.command())
            .redirectOutput(Redirect.appendTo(emptyFile("command.out")))
            .redirectError(Redirect.appendTo(emptyFile("command.err")));
    return Recorder.record(builder, folder.path(), plan.data(), start, intervention, deadline);
  }

  /** Returns the last line that the command has printed in its last run, preferably an error. */
  String lastWords() throws IOException {
    String error = Job.lastLine(home.resolve("command.err").toFile());
    return error.isEmpty() ? Job.lastLine(home.resolve("command.out").toFile()) : error;
  }

  private File emptyFile(String name) throws IOException {
    Files.deleteIfExists(home.resolve(name));
    return Files.createFile(home.resolve(name)).toFile();
  }

  @Override
  public void close() {
    checker.close();
  }
}
