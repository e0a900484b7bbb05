package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.record.FolderReader;
import io.mq.ctl.crash.record.Intervention;
import io.mq.ctl.crash.record.Recorder;
import io.mq.ctl.crash.record.Recording;
import io.mq.ctl.crash.record.Roots;
import io.mq.ctl.support.ClusterException;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** The folders in which one thread runs the user's programs. Not thread-safe. */
final class Worker implements AutoCloseable {

  interface Task {
    void run(Worker worker) throws IOException, InterruptedException;
  }

  private final CrashPlan plan;
  private final Stage stage;
  private final Path home;
  private final Scene ofCommand;
  private final Scene ofCheck;
  private final Checker checker;

  Worker(CrashPlan plan, Stage stage, int number) throws IOException {
    this.plan = plan;
    this.stage = stage;
    home = stage.subfolder(Integer.toString(number));
    ofCommand = new Scene(stage, Scene.Use.COMMAND);
    ofCheck = new Scene(stage, plan.checkStays() ? Scene.Use.STAYING_CHECK : Scene.Use.CHECK);
    checker = checkerIn(ofCheck, ofCheck::renew);
  }

  private Checker checkerIn(Scene scene, Checker.Start start) {
    return plan.checkStays()
        ? new StayingChecker(scene, start, stage.roots().base(), plan.check())
        : new FreshChecker(scene, start, home, plan.check());
  }

  /** Returns a checker for one state, which sees what the last run has left outside the folders. */
  Checker checkerAfterCommand() {
    return checkerIn(ofCommand, () -> {});
  }

  /** Returns what the last run of the setup or the command has changed outside the folders. */
  Untested changedOutside(Set<Path> writtenThrough) throws IOException {
    Set<Path> files = new HashSet<>(writtenThrough);
    files.addAll(ofCommand.changedFiles());
    return Untested.of(files);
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
    ofCommand.renew();
    ofCommand.show(start);
    File output = emptyFile("setup.out");
    ProcessBuilder builder = ofCommand.process(Stage.shell(line));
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
    if (!ofCommand.isIntact()) {
      throw ClusterException.usage(
          "the setup renames or removes a tested folder; let it change only what is in it.");
    }
    return read(ofCommand.roots(), "after the setup");
  }

  /** Reads a folder, or refuses it. */
  static Folder read(Roots roots, String which) {
    try {
      return FolderReader.read(roots);
    } catch (IOException e) {
      throw ClusterException.usage(
          "cannot test the folder %s: %s.".formatted(which, e.getMessage()));
    }
  }

  /** Runs the command on a copy of a folder. */
  Recording record(Folder start, Intervention intervention, long deadline)
      throws IOException, InterruptedException {
    ofCommand.renew();
    ofCommand.show(start);
    ProcessBuilder builder =
        ofCommand
            .process(plan.command())
            .redirectOutput(Redirect.appendTo(emptyFile("command.out")))
            .redirectError(Redirect.appendTo(emptyFile("command.err")));
    return Recorder.record(
        builder, stage.setting(ofCommand.roots()), start, intervention, deadline);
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
    ofCheck.close();
    ofCommand.close();
  }
}
