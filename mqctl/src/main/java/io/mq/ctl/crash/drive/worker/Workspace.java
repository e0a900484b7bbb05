package io.mq.ctl.crash.drive.worker;

import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.os.sandbox.view.View;
import io.mq.ctl.os.sandbox.view.ViewSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/**
 * This machine with a state in place of the tested folders, for one run after another. Not
 * thread-safe.
 */
public final class Workspace implements AutoCloseable {

  public enum Use {
    /**
     * A file that was moved in keeps the inode number of its original, by which the next recording
     * would confuse them. So a new view starts without files, unless the folder is large.
     */
    COMMAND,
    CHECK,
    /** The state lies at a new path each time, and also appears at the tested folders. */
    STAYING_CHECK
  }

  private final Stage stage;
  private final Use use;
  private final StateFolder states;
  private View view;
  private ViewSpec madeFor;
  private long number;
  private Optional<FolderWatch> watch = Optional.empty();

  public Workspace(Stage stage, Use use) throws IOException {
    this.stage = stage;
    this.use = use;
    states = new StateFolder(stage.roots(), stage.isInMemory());
  }

  /** Discards what the last run has written outside the tested folders. It must have ended. */
  public void renew() throws IOException {
    if (view != null
        && use != Use.STAYING_CHECK
        && madeFor.equals(stage.spec())
        && !view.isTouched()) {
      StateFolder.empty(view.reach(stage.scratch()));
      return;
    }
    if (use == Use.STAYING_CHECK || (use == Use.COMMAND && !stage.isLarge())) {
      close();
    }
    states.remounted();
    Optional<View> earlier = Optional.ofNullable(view);
    view = null;
    madeFor = stage.spec();
    view = stage.view(use == Use.STAYING_CHECK ? madeFor.withAliases(aliases()) : madeFor, earlier);
    if (earlier.isPresent()) {
      StateFolder.empty(view.reach(stage.scratch()));
    }
  }

  private Map<Path, Path> aliases() {
    Map<Path, Path> aliases = new HashMap<>();
    Path base = stage.roots().base();
    for (Path folder : stage.roots().folders()) {
      aliases.put(folder, stage.scratch().resolve(stateName()).resolve(base.relativize(folder)));
    }
    return aliases;
  }

  private String stateName() {
    return "state-" + number;
  }

  /** Returns where mqctl finds the tested folders. */
  Roots roots() {
    return stage.roots().at(view::reach);
  }

  public void show(Folder state) throws IOException {
    if (stage.isLarge() && watch.isEmpty()) {
      watch = Optional.of(new FolderWatch(use == Use.STAYING_CHECK));
      states.useWatch(watch.get());
    }
    if (use != Use.STAYING_CHECK) {
      states.show(state, roots());
      return;
    }
    Path before = inScratch(stateName());
    number++;
    // The check may delete the folder when it is done.
    if (Files.isDirectory(before, LinkOption.NOFOLLOW_LINKS)) {
      states.move(before, inScratch(stateName()));
    } else {
      Files.createDirectory(inScratch(stateName()));
    }
    states.showIn(state, inScratch(stateName()));
  }

  /** Notes paths that a run may have changed unnoticed. The empty path stands for all. */
  void suspect(Collection<String> paths) {
    states.suspect(paths);
  }

  /** Lets the next state have none of the files that a check which stays may hold open. */
  void dropOpenFiles() throws IOException {
    if (watch.isPresent()) {
      states.replaceOpened();
    } else {
      show(Folder.empty());
    }
  }

  /** Returns a path of the state that has not been used before, and has no spaces of the user's. */
  Path newPath() throws IOException {
    if (use != Use.STAYING_CHECK) {
      number++;
      Files.createSymbolicLink(inScratch(stateName()), stage.roots().base());
    }
    return stage.scratch().resolve(stateName());
  }

  /**
   * Writes what the command had printed and how it had ended, and returns the variables for that.
   */
  public Map<String, String> tell(Question question) throws IOException {
    // The check may run as another user. Only the processes of this view can get here.
    Files.setAttribute(view.reach(stage.scratch()), "unix:mode", 0755);
    write("said", question.said());
    write("said.exit", question.exitText().getBytes(StandardCharsets.UTF_8));
    return Map.of(
        "MQ_SAID", stage.scratch().resolve("said").toString(), "MQ_EXIT", question.exitText());
  }

  private void write(String name, byte[] bytes) throws IOException {
    // Truncating a file with data makes ext4 write it out, which takes longer than many checks.
    Files.deleteIfExists(inScratch(name));
    Files.write(inScratch(name), bytes, StandardOpenOption.CREATE_NEW);
    Files.setAttribute(inScratch(name), "unix:mode", 0644);
  }

  private Path inScratch(String name) {
    return view.reach(stage.scratch()).resolve(name);
  }

  public ProcessBuilder process(List<String> command) {
    return stage.process(view, command);
  }

  Job start(ProcessBuilder process) throws IOException {
    return new Job(process, view::holds);
  }

  /**
   * Lets all later runs see what the last one has changed outside. Returns false if that is too
   * much.
   */
  boolean passOn() throws IOException {
    boolean isTaken = stage.inheritFrom(view);
    if (isTaken) {
      view = null;
      close();
    }
    return isTaken;
  }

  /** Returns true if the tested folders are still in their places. */
  boolean isIntact() throws IOException {
    return view.isIntact();
  }

  /** Returns the files outside that the last run has changed. */
  SortedSet<Path> changedFiles() throws IOException {
    return view.changedFiles();
  }

  @Override
  public void close() {
    watch.ifPresent(FolderWatch::close);
    watch = Optional.empty();
    if (view != null) {
      view.close();
      view = null;
    }
  }
}
