package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.cluster.host.FileLease;
import io.mq.ctl.cluster.state.AssertionFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Follows the files of assertions in one folder. For one thread at a time.
 *
 * <p>Each SDK empties its file when a program starts, which would destroy what the program before
 * has written. So mqctl keeps a {@link FileLease} on it. While a program waits in its {@code open},
 * the file gets a name of its own and a new one takes its place: no two programs share a file. A
 * pipe would be simpler, but SDKs give up on a file that they cannot truncate.
 */
final class SdkFiles {

  private static final int MAX_PROGRAMS = 10_000;
  private static final String PREFIX = "sdk-program-";

  private final Path local;
  private final AssertionFile.Listener listener;
  private final List<AssertionFile> shared;

  /** The files that programs may still write to. */
  private final Map<Path, AssertionFile> inUse = new LinkedHashMap<>();

  private Optional<FileLease> lease = Optional.empty();
  private int programs;

  SdkFiles(AssertionFolder folder, AssertionFile.Listener listener) {
    this.listener = listener;
    this.local = folder.files().getLast();
    this.shared = folder.files().stream().map(file -> new AssertionFile(file, listener)).toList();
    // A node may have been given such files in an earlier run.
    String[] names = folder.path().toFile().list((_, name) -> name.startsWith(PREFIX));
    Stream.of(names == null ? new String[0] : names)
        .sorted()
        .map(local::resolveSibling)
        .forEach(this::follow);
    if (folder.isOnlyForAssertions()) {
      replace();
    }
  }

  private void follow(Path file) {
    inUse.put(file, new AssertionFile(file, listener));
    programs++;
  }

  /** Gives the file a name of its own, and puts an empty one with a lease in its place. */
  private void replace() {
    Optional<FileLease> old = lease;
    lease = Optional.empty();
    Path fresh = local.resolveSibling("next.jsonl");
    try {
      Files.deleteIfExists(fresh);
      Files.setPosixFilePermissions(
          Files.createFile(fresh), PosixFilePermissions.fromString("rw-rw-rw-"));
      lease = FileLease.take(fresh);
      if (lease.isPresent() && Files.exists(local) && (old.isPresent() || isUsed())) {
        follow(
            Files.createLink(
                local.resolveSibling("%s%05d.jsonl".formatted(PREFIX, programs)), local));
      }
      if (lease.isPresent()) {
        Files.move(fresh, local, StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException e) {
      release();
      if (old.isPresent()) {
        listener.unreadable("its file cannot be kept from the next program: " + e);
      }
    } finally {
      old.ifPresent(FileLease::close);
    }
  }

  private boolean isUsed() throws IOException {
    Optional<FileLease> unused = FileLease.take(local);
    unused.ifPresent(FileLease::close);
    return unused.isEmpty() || Files.size(local) > 0;
  }

  private void release() {
    lease.ifPresent(FileLease::close);
    lease = Optional.empty();
  }

  /**
   * Lets a waiting program in, and reads the new lines.
   *
   * @param isLast whether nothing is read after this
   */
  void poll(boolean isLast) {
    if (isLast) {
      release();
    } else if (lease.filter(FileLease::isWanted).isPresent()) {
      forgetClosed();
      if (programs < MAX_PROGRAMS) {
        replace();
      } else {
        release();
        listener.unreadable("more than " + MAX_PROGRAMS + " programs have opened its file");
      }
    }
    inUse.values().forEach(file -> file.poll(isLast));
    shared.forEach(file -> file.poll(isLast));
  }

  /** A file can be leased only if no program has it open for writing. */
  private void forgetClosed() {
    for (Path file : List.copyOf(inUse.keySet())) {
      FileLease.take(file)
          .ifPresent(unused -> {
            unused.close();
            inUse.remove(file).poll(true);
          });
    }
  }
}
