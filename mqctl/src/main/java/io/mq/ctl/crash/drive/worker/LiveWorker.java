package io.mq.ctl.crash.drive.worker;

import io.mq.ctl.crash.drive.record.FolderReader;
import io.mq.ctl.crash.drive.record.Recorder;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.events.Untested;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.support.ClusterException;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The folders in which one thread runs the user's programs. Not thread-safe. */
public final class LiveWorker implements Worker {

  public interface Reading {
    public Folder read() throws IOException;
  }

  private final CrashPlan plan;
  private final Stage stage;
  private final Path home;
  private final Workspace ofCommand;
  private final Workspace ofCheck;
  private Checker checker;

  public LiveWorker(CrashPlan plan, Stage stage, int number) throws IOException {
    this.plan = plan;
    this.stage = stage;
    home = stage.subfolder(Integer.toString(number));
    ofCommand = new Workspace(stage, Workspace.Use.COMMAND);
    ofCheck =
        new Workspace(
            stage, plan.criterion().stays() ? Workspace.Use.STAYING_CHECK : Workspace.Use.CHECK);
  }

  private Checker checkerIn(Workspace scene, Checker.Start start) {
    return plan.criterion().stays()
        ? new StayingChecker(scene, start, stage.roots().base(), plan.criterion().line())
        : new FreshChecker(scene, start, home, plan.criterion());
  }

  @Override
  public Checker checkerAfterCommand() {
    return checkerIn(ofCommand, () -> {});
  }

  @Override
  public Untested changedOutside(Set<Path> writtenThrough) throws IOException {
    Set<Path> files = new HashSet<>(writtenThrough);
    files.addAll(ofCommand.changedFiles());
    return Untested.of(files);
  }

  /**
   * Lets later runs see what the setup has changed outside, and returns what was too much for that.
   */
  public Untested passOnSetup() throws IOException {
    Untested changed = changedOutside(Set.of());
    return changed.isEmpty() || ofCommand.passOn() ? Untested.NONE : changed;
  }

  @Override
  public Checker checker() {
    if (checker == null) {
      // One copy of a large folder serves both the command and the check.
      Workspace scene = stage.isLarge() && !plan.criterion().stays() ? ofCommand : ofCheck;
      checker = checkerIn(scene, scene::renew);
    }
    return checker;
  }

  /**
   * Returns the folder that the setup leaves.
   *
   * @throws ClusterException if the setup fails
   */
  public Folder setUp(Folder start, String line, long deadline)
      throws IOException, InterruptedException {
    prepare(start);
    File output = emptyFile("setup.out");
    ProcessBuilder builder = ofCommand.process(Stage.shell(line));
    try (Job job = ofCommand.start(builder.redirectErrorStream(true))) {
      String problem =
          switch (job.await(output, Optional.empty(), deadline)) {
            case TIMED_OUT -> "did not end within --time";
            case FLOODED -> Job.FLOOD;
            case EXITED ->
                job.process().exitValue() == 0
                    ? ""
                    : Job.exit(job.process().exitValue(), Job.cause(output));
          };
      if (!problem.isEmpty()) {
        throw ClusterException.usage(
            "nothing was tested, because the setup " + problem + plan.networkHint());
      }
    }
    if (!ofCommand.isIntact()) {
      throw ClusterException.usage(
          "the setup renames or removes a tested folder; let it change only what is in it.");
    }
    ofCommand.suspect(List.of(""));
    Folder after = read(() -> FolderReader.read(ofCommand.roots(), start), "after the setup");
    for (String path : Trees.differingPaths(start, after)) {
      if (Trees.find(after, path).filter(it -> it.inode() instanceof Inode.File).isPresent()) {
        stage.noteBlocks(path, ofCommand.roots().resolve(path));
      }
    }
    return after;
  }

  /** Reads a folder, or refuses it. */
  public static Folder read(Reading reading, String which) {
    try {
      return reading.read();
    } catch (IOException e) {
      throw ClusterException.usage(
          "cannot test the folder %s: %s.".formatted(which, e.getMessage()));
    }
  }

  @Override
  public boolean hasLargeCopy() {
    return stage.isLarge();
  }

  /** Gives the command a copy of a folder. */
  public void prepare(Folder start) throws IOException {
    ofCommand.renew();
    ofCommand.show(start);
  }

  @Override
  public Recording record(Folder start, Intervention intervention, long deadline)
      throws IOException, InterruptedException {
    return record(start, intervention, plan.input().file(), deadline);
  }

  public Recording record(Folder start, Intervention intervention, File input, long deadline)
      throws IOException, InterruptedException {
    prepare(start);
    ProcessBuilder builder =
        ofCommand
            .process(plan.command())
            .redirectInput(input)
            .redirectOutput(Redirect.appendTo(emptyFile("command.out")))
            .redirectError(Redirect.appendTo(emptyFile("command.err")));
    Recording run =
        Recorder.record(builder, stage.setting(ofCommand.roots()), start, intervention, deadline);
    ofCommand.suspect(
        run.gap().isPresent() ? List.of("") : Trees.differingPaths(start, run.log().last()));
    return run;
  }

  /** Returns the last line that the command has printed in its last run, preferably an error. */
  public String lastWords() throws IOException {
    String error = Job.cause(home.resolve("command.err").toFile());
    return error.isEmpty() ? Job.cause(home.resolve("command.out").toFile()) : error;
  }

  @Override
  public boolean hasPrintedAnError() {
    return home.resolve("command.err").toFile().length() > 0;
  }

  private File emptyFile(String name) throws IOException {
    Files.deleteIfExists(home.resolve(name));
    return Files.createFile(home.resolve(name)).toFile();
  }

  @Override
  public void close() {
    Optional.ofNullable(checker).ifPresent(Checker::close);
    ofCheck.close();
    ofCommand.close();
  }
}
