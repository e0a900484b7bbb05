package io.mq.ctl.crash.judge.model;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.crash.drive.record.Recorder;
import io.mq.ctl.crash.drive.record.Setting;
import io.mq.ctl.crash.drive.worker.StateFolder;
import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.os.linux.MountTable;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assertions;

/**
 * Runs each random program twice: without a tracer on a real file system, where {@code disks.py}
 * copies the image after some steps, and under the recorder in an ordinary temporary folder.
 */
final class RealDisk implements AutoCloseable {

  /**
   * One program.
   *
   * @param story its steps, and what the kernel was made to do between them
   * @param crashes what the copies of the image hold, by the points in the log
   */
  record Run(
      long seed, String story, boolean hasShortWrite, CallLog log, Map<Integer, Folder> crashes) {}

  private final String kind;
  private final Path home;
  private final Process process;
  private final BufferedReader answers;
  private final Roots roots;
  private final StateFolder shown;
  private final Folder start;

  /** Later the interpreter itself, since a script on the PATH can take longer than a program. */
  private String python = RequiredProgram.find("python3").toString();

  RealDisk(FileSystemKind fileSystem, Path folder) throws IOException, JsonException {
    kind = fileSystem.name().toLowerCase(Locale.ROOT);
    RequiredProgram.find("mkfs." + kind);
    home = folder.toRealPath();
    for (String name : List.of("disks.py", "random_program.py")) {
      Files.writeString(home.resolve(name), script(name));
    }
    roots = Roots.of(List.of(Files.createDirectory(home.resolve("data"))));
    shown = new StateFolder(roots, false);
    process =
        python("disks", kind, home.toString())
            .redirectError(home.resolve("disks.err").toFile())
            .start();
    answers = process.inputReader();
    JsonObject first = answer();
    python = first.text("python");
    start = folder(first);
  }

  static String script(String name) throws IOException {
    try (InputStream source = RealDisk.class.getResourceAsStream("/crash/" + name)) {
      return new String(source.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private ProcessBuilder python(String module, Object... arguments) {
    List<String> words = new ArrayList<>(List.of(python, "-S"));
    words.addAll(List.of("-m", module));
    Arrays.stream(arguments).map(Object::toString).forEach(words::add);
    ProcessBuilder builder = new ProcessBuilder(words).directory(home.toFile());
    builder.environment().put("PYTHONPATH", home.toString());
    return builder;
  }

  Process process() {
    return process;
  }

  /** Reads answers until the process ends, so that it never waits for its reader. */
  void skipAnswers() {
    try {
      answers.transferTo(Writer.nullWriter());
    } catch (IOException e) {
      // Killing the process closes the stream.
    }
  }

  private JsonObject answer() throws IOException, JsonException {
    String line = answers.readLine();
    if (line == null) {
      throw new IOException("disks.py has ended: " + Files.readString(home.resolve("disks.err")));
    }
    return Json.parse(line);
  }

  Run run(long seed) throws IOException, InterruptedException, JsonException {
    process.outputWriter().append(seed + "\n").flush();
    JsonObject real = answer();
    List<String> lines = real.texts("lines");
    String story = String.join("\n", lines) + "\n" + real.texts("background");
    CallLog log = record(seed, real, Intervention.NONE);
    if (real.number("failedAt") > 0) {
      int sync = points(log).get((int) real.number("failedAt") - 1) - 2;
      long earlier =
          log.calls().stream()
              .limit(sync)
              .filter(call -> Failure.kindOf(call) == Failure.Kind.SYNC)
              .count();
      log =
          record(
              seed,
              real,
              Intervention.fail(Failure.of(Failure.Kind.SYNC, sync, (int) earlier, false)));
    }
    Assertions.assertEquals(
        String.join("\n", lines),
        new String(log.output(), StandardCharsets.UTF_8).stripTrailing(),
        "the calls of seed " + seed + " have other results under the recorder than on " + kind);
    Map<Integer, Folder> crashes = new LinkedHashMap<>();
    for (JsonObject crash : real.objects("crashes")) {
      crashes.put(points(log).get((int) crash.number("step") - 1), folder(crash));
    }
    return new Run(seed, story, real.truth("isShort", false), log, crashes);
  }

  /** Returns the point after each step. */
  private static List<Integer> points(CallLog log) {
    return IntStream.rangeClosed(1, log.calls().size())
        .filter(point -> log.calls().get(point - 1) instanceof Call.Print)
        .boxed()
        .toList();
  }

  private CallLog record(long seed, JsonObject real, Intervention intervention)
      throws IOException, InterruptedException, JsonException {
    shown.showIn(start, roots.base());
    Path output = Files.write(home.resolve("output"), new byte[0]);
    Path errors = Files.write(home.resolve("errors"), new byte[0]);
    int steps = real.texts("lines").size();
    ProcessBuilder command =
        python("random_program", kind, seed, steps, real.number("fullAt"), real.number("stored"))
            .directory(roots.base().toFile())
            .redirectOutput(Redirect.appendTo(output.toFile()))
            .redirectError(errors.toFile());
    // The recorder is told that the user's folder lies on this file system.
    MountTable.Mount root = new MountTable.Mount(Path.of("/"), "0:0", kind, List.of());
    MountTable mounts = new MountTable(List.of(root), List.of(root.point()));
    Setting setting = new Setting(roots, mounts, List.of(), Set.of(), Map.of());
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    Recording recording = Recorder.record(command, setting, start, intervention, deadline);
    Assertions.assertEquals(Optional.empty(), recording.gap(), "seed " + seed);
    Assertions.assertEquals("", Files.readString(errors), "seed " + seed);
    return recording.log();
  }

  private static Folder folder(JsonObject listing) throws JsonException {
    Folder folder = Folder.empty();
    Map<Long, Integer> byInode = new HashMap<>();
    Map<String, Integer> byPath = new HashMap<>(Map.of("", Folder.ROOT));
    for (JsonObject entry : listing.objects("entries")) {
      int number = byInode.computeIfAbsent(entry.number("inode"), _ -> byInode.size() + 1);
      String path = entry.text("path");
      int slash = path.lastIndexOf('/');
      byPath.put(path, number);
      folder = folder.with(number, inode(entry));
      folder =
          folder.link(
              byPath.get(path.substring(0, Math.max(slash, 0))), path.substring(slash + 1), number);
    }
    return folder;
  }

  private static Inode inode(JsonObject entry) throws JsonException {
    if (entry.has("target")) {
      return new Inode.Symlink(entry.text("target"));
    } else if (!entry.has("runs")) {
      return new Inode.Directory((int) entry.number("mode"));
    }
    Bytes bytes = Bytes.EMPTY;
    for (JsonObject run : entry.objects("runs")) {
      byte[] same = new byte[(int) run.number("count")];
      Arrays.fill(same, (byte) run.number("byte"));
      bytes = bytes.write(bytes.size(), same);
    }
    return new Inode.File(bytes, (int) entry.number("mode"));
  }

  /** Describes the paths that differ from another folder. A file is shown as its runs of bytes. */
  static String differences(Folder folder, Folder other) {
    StringBuilder text = new StringBuilder();
    for (Folder.Change change : Trees.differences(other, folder)) {
      String found = describe(change.after());
      if (!found.equals(describe(change.before()))) {
        text.append(
            "  %s: %s, not %s%n".formatted(change.path(), found, describe(change.before())));
      }
    }
    return text.toString();
  }

  private static String describe(Folder.Entry entry) {
    return switch (entry == null ? null : entry.inode()) {
      case Inode.Unread file -> file.origin();
      case null -> "nothing";
      case Inode.Symlink link -> "a link to " + link.target();
      case Inode.Directory directory -> "a directory %o".formatted(directory.mode());
      case Inode.File(Bytes bytes, int mode) -> {
        List<String> runs = new ArrayList<>();
        for (long at = 1; at <= bytes.size(); at++) {
          if (at == bytes.size() || bytes.at(at) != bytes.at(at - 1)) {
            runs.add(Byte.toUnsignedInt(bytes.at(at - 1)) + " to " + at);
          }
        }
        yield "%o %s".formatted(mode, runs);
      }
    };
  }

  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    process.onExit().join();
  }
}
