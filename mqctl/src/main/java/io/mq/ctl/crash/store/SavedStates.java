package io.mq.ctl.crash.store;

import io.mq.ctl.crash.drive.record.FolderReader;
import io.mq.ctl.crash.drive.worker.LiveWorker;
import io.mq.ctl.crash.drive.worker.Stage;
import io.mq.ctl.crash.drive.worker.StateFolder;
import io.mq.ctl.crash.drive.worker.Workspace;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.judge.CrashResult.Found;
import io.mq.ctl.crash.plan.Places;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.crash.words.CrashJson;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** The folder of a crash test's results, from which the state of a finding can be rebuilt. */
public record SavedStates(Path path) {

  /** Each state is a copy of the folder, apart from its {@link UntouchedFiles}. */
  public static final int MAX_STATES = 10;

  /** Writes the verdict, the calls, and the states of the first findings. */
  public void write(CrashResult result, Optional<Checkpoint> checkpoint, String rebuild)
      throws IOException {
    Files.writeString(path.resolve("calls.txt"), calls(result.log()));
    for (int number = 1; number <= Math.min(result.findings().size(), MAX_STATES); number++) {
      Found found = result.findings().get(number - 1);
      Path folder = Files.createDirectories(finding(number));
      Question question = found.question();
      write(
          UntouchedFiles.save(question.folder(), folder),
          result.plan().places(),
          folder.resolve("data"));
      Files.write(folder.resolve("said"), question.said());
      Files.writeString(folder.resolve("said.exit"), question.exitText());
      Files.writeString(folder.resolve("calls.txt"), calls(found.log()));
    }
    if (checkpoint.isPresent()) {
      checkpoint.get().write(path);
    }
    Files.writeString(verdict(), Json.writePretty(CrashJson.fields(result, rebuild)) + "\n");
  }

  private static void write(Folder state, Places places, Path folder) throws IOException {
    new StateFolder(places.roots(), false).showIn(state, Files.createDirectory(folder));
  }

  private static String calls(CallLog log) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < log.calls().size(); i++) {
      String call = log.calls().get(i).text().replaceAll("\\p{Cc}", "?");
      text.append(i + 1).append("  ").append(call).append('\n');
    }
    return text.toString();
  }

  private Path verdict() {
    return path.resolve("verdict.json");
  }

  private Path finding(int number) {
    return path.resolve("findings").resolve(Integer.toString(number));
  }

  /** Returns the file with what the command had printed at the crash of a finding. */
  public Path said(int number) {
    return finding(number).resolve("said");
  }

  /** Returns the exit code of the command, if one was saved with the finding. */
  private OptionalInt exit(int number) throws IOException {
    Path file = finding(number).resolve("said.exit");
    String text = Files.isRegularFile(file) ? Files.readString(file) : "";
    return text.matches("\\d{1,3}") ? OptionalInt.of(Integer.parseInt(text)) : OptionalInt.empty();
  }

  /** Returns the tested folders. The user's own programs may write anywhere else. */
  private Places places() throws IOException {
    if (!Files.isRegularFile(path.resolve("calls.txt")) || !Files.isRegularFile(verdict())) {
      throw ClusterException.usage(path + " is not the folder of a run of mqctl chaos crash.");
    }
    JsonObject saved = Json.parse(Files.readString(verdict()));
    // The first crash tests had one folder, and saved it as data.
    List<String> folders =
        saved.has("folders") ? saved.texts("folders") : List.of(saved.text("data"));
    return new Places(folders.stream().map(Path::of).toList(), List.of(Path.of("/")));
  }

  private Folder state(int number, Progress progress) throws IOException {
    Roots roots = places().roots();
    Path data = finding(number).resolve("data");
    if (!Files.isDirectory(data, LinkOption.NOFOLLOW_LINKS)) {
      throw ClusterException.usage("%s has no state of a finding %d.".formatted(path, number));
    }
    Folder saved = LiveWorker.read(() -> FolderReader.read(roots.under(data)), data.toString());
    return UntouchedFiles.restore(saved, finding(number), roots, progress);
  }

  /** Writes the state of a finding into a new folder. */
  public void copy(int number, Path into, Progress progress) throws IOException {
    Folder state = state(number, progress);
    if (Files.exists(into, LinkOption.NOFOLLOW_LINKS)) {
      throw ClusterException.usage(into + " exists already; name a new folder.");
    }
    Files.createDirectories(into.toAbsolutePath().getParent());
    write(state, places(), into);
  }

  /**
   * Runs a command on this terminal, with a copy of a finding's state in place of the folders that
   * were tested. Returns its exit code.
   */
  public int enter(
      int number,
      List<String> command,
      boolean allowsNetwork,
      Map<String, String> environment,
      Progress progress)
      throws IOException, InterruptedException {
    Folder state = state(number, progress);
    Places places = places();
    for (Path data : places.data()) {
      if (!Files.isDirectory(data) || !data.toRealPath().equals(data)) {
        throw ClusterException.usage(
            "the folder %s no longer exists; create it, or use --into.".formatted(data));
      }
    }
    try (Stage stage = Stage.open(places, allowsNetwork, environment);
        Workspace scene = new Workspace(stage, Workspace.Use.CHECK)) {
      scene.renew();
      scene.show(state);
      ProcessBuilder builder = scene.process(command).inheritIO();
      builder
          .environment()
          .putAll(scene.tell(new Question(state, Files.readAllBytes(said(number)), exit(number))));
      return builder.start().waitFor();
    }
  }
}
