package io.mq.ctl.os.process;

import io.mq.ctl.os.sidecar.Sockets;
import io.mq.ctl.support.LocalFiles;
import io.mq.ctl.support.Threads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The processes that were started for a folder, whether or not anyone has recorded their pids:
 * those that have inherited its {@link #mark}, those whose output goes to a file in it, and their
 * descendants. Only Linux shows them.
 */
public final class FolderProcesses {

  static final String MARK = "MQ_OWNER_FOLDER";

  private static final long POLL_MILLIS = 25;
  private static final long KILL_MILLIS = 20_000;

  /** How long podman gets to remove the container of a build. */
  private static final long BUILD_MILLIS = 20_000;

  private FolderProcesses() {}

  /** Returns the variable for the environment of a process that belongs to a folder. */
  public static Map<String, String> mark(Path folder) {
    return Map.of(MARK, folder.toAbsolutePath().toString());
  }

  /** Kills them all, also those that they start meanwhile, and waits for their end. */
  public static void kill(Path folder) {
    if (find(folder).isEmpty()) {
      return;
    }
    var _ = Threads.await(POLL_MILLIS, BUILD_MILLIS, () -> failBuilds(find(folder)));
    var _ =
        Threads.await(
            POLL_MILLIS,
            KILL_MILLIS,
            () -> {
              List<ProcessHandle> left = find(folder);
              left.forEach(ProcessHandle::destroyForcibly);
              return left.isEmpty();
            });
  }

  /**
   * A podman that gets any signal leaves the container of its build in the user's store. It removes
   * that itself if a step fails, so this kills the steps. Returns true if no build is running.
   */
  private static boolean failBuilds(List<ProcessHandle> processes) {
    List<ProcessHandle> builds = processes.stream().filter(FolderProcesses::isBuild).toList();
    builds.stream()
        .flatMap(ProcessHandle::descendants)
        .filter(step -> !isBuild(step) && !read(step, "cmdline").matches("(?s)buildah-\\w+-.*"))
        .forEach(ProcessHandle::destroyForcibly);
    return builds.isEmpty();
  }

  private static boolean isBuild(ProcessHandle process) {
    return read(process, "cmdline").matches("(?s)([^\0]*/)?podman\0build\0.*");
  }

  private static List<ProcessHandle> find(Path folder) {
    String variable = "\0" + MARK + "=" + mark(folder).get(MARK) + "\0";
    Path real = LocalFiles.realPath(folder);
    return LocalProcess.where(
            Sockets.processes(),
            process ->
                ("\0" + read(process, "environ")).contains(variable) || printsTo(process, real))
        .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
        .filter(process -> !process.equals(ProcessHandle.current()))
        .distinct()
        .toList();
  }

  private static boolean printsTo(Path process, Path folder) {
    try {
      return Files.readSymbolicLink(process.resolve("fd/2")).startsWith(folder);
    } catch (IOException e) {
      return false;
    }
  }

  private static String read(ProcessHandle process, String name) {
    return read(Path.of("/proc", Long.toString(process.pid())), name);
  }

  /** Returns a file of a process's folder in {@code /proc}. */
  static String read(Path process, String name) {
    try {
      return new String(Files.readAllBytes(process.resolve(name)), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return ""; // It has ended or belongs to another user, or this is not Linux.
    }
  }
}
