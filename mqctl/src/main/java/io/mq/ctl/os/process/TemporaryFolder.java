package io.mq.ctl.os.process;

import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.ctl.support.Threads;
import io.mq.shared.json.Json;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A folder that ends with this mqctl, however and whenever that ends, and takes its {@link
 * FolderProcesses} along. It holds a temporary cluster, or the files of some other job.
 *
 * <p>A {@link CleanUpGuard} runs before the folder exists, and the folder's first file names its
 * owner. The owner also keeps that file locked, because a process in another container cannot see
 * its pid. Only a folder with that file, and without an owner by both signs, is ever removed by
 * another process.
 */
public final class TemporaryFolder implements AutoCloseable {

  public static final String OWNER_FILE = "mqctl-owner";

  /** A cluster locks its folder with this file before it claims the folder. */
  public static final String LOCK_FILE = "lock";

  /** An owner writes its name right after it has created the file. */
  private static final long NAMING_MILLIS = 2_000;

  /** This process must not open their files again: closing any descriptor releases the lock. */
  private static final Map<Path, TemporaryFolder> OWNED = new ConcurrentHashMap<>();

  private final Path folder;
  private final Path ownerFile;

  /** The guard and the lock. */
  private final List<Closeable> held = new ArrayList<>();

  private TemporaryFolder(Path path) {
    folder = path;
    ownerFile = path.resolve(OWNER_FILE);
  }

  /** Creates a private folder with a new name. */
  public static TemporaryFolder create(Path parent, String prefix) throws IOException {
    Path path = parent.toAbsolutePath().resolve(prefix + UUID.randomUUID());
    TemporaryFolder created = guard(path);
    try {
      LocalFiles.createPrivateFolder(path);
      created.claim();
      return created;
    } catch (IOException | ClusterException e) {
      created.release();
      throw e;
    }
  }

  /** Starts the guard of a folder that is about to be created, and then {@link #claim}ed. */
  public static TemporaryFolder guard(Path path) {
    TemporaryFolder guarded = new TemporaryFolder(path);
    guarded.held.add(CleanUpGuard.start(path));
    return guarded;
  }

  /**
   * Makes this process the owner of the folder.
   *
   * @throws ClusterException if the folder holds files, which would be deleted with it
   */
  public void claim() {
    if (!isEmpty(folder)) {
      throw ClusterException.usage(
          "%s holds files, so it cannot be temporary; choose another name.".formatted(path()));
    }
    ProcessIdentity self = LocalProcess.of(ProcessHandle.current()).orElseThrow().identity();
    try {
      // Another thread may be looking for abandoned folders, and must not open the new file.
      synchronized (TemporaryFolder.class) {
        OWNED.put(path(), this);
        LocalFiles.createPrivately(ownerFile);
        Files.writeString(ownerFile, Json.write(Json.fields(self)));
        var _ = openOwnerFile().lock();
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot write " + ownerFile + ": " + e + ".");
    }
  }

  /** Takes over a temporary folder whose owner has ended. Only one process gets it. */
  public static synchronized Optional<TemporaryFolder> adopt(Path path) {
    TemporaryFolder adopted = new TemporaryFolder(path);
    if (OWNED.putIfAbsent(path, adopted) != null) {
      return Optional.empty();
    }
    try {
      FileChannel file = adopted.openOwnerFile();
      if (file.tryLock() != null && adopted.hasEnded(file)) {
        return Optional.of(adopted);
      }
    } catch (IOException e) {
      // The folder is not temporary, or has just been removed.
    }
    adopted.release();
    return Optional.empty();
  }

  private FileChannel openOwnerFile() throws IOException {
    FileChannel file =
        FileChannel.open(ownerFile, StandardOpenOption.READ, StandardOpenOption.WRITE);
    held.add(file);
    return file;
  }

  private boolean hasEnded(FileChannel opened) throws IOException {
    long age = System.currentTimeMillis() - Files.getLastModifiedTime(ownerFile).toMillis();
    ByteBuffer bytes = ByteBuffer.allocate(1_024);
    if (opened.read(bytes) <= 0) {
      return Math.abs(age) > NAMING_MILLIS;
    }
    String text = StandardCharsets.UTF_8.decode(bytes.flip()).toString();
    return !new LocalProcess(Json.parse(text).as(ProcessIdentity.class)).isAlive();
  }

  /** Returns true if this process has claimed or adopted the folder. */
  public boolean isOwned() {
    return equals(OWNED.get(path()));
  }

  public Path path() {
    return folder;
  }

  /** Kills the processes of the folder, and deletes it. Completes even after an interrupt. */
  @Override
  public void close() {
    Threads.finish(() -> {
      FolderProcesses.kill(path());
      delete(folder);
    });
    release();
  }

  /** Returns true if a folder is missing, or holds nothing but the lock. */
  public static boolean isEmpty(Path folder) {
    String[] names = folder.toFile().list();
    return names == null || Stream.of(names).allMatch(LOCK_FILE::equals);
  }

  /**
   * Deletes a folder that may be temporary. The owner's file goes last, so that another mqctl
   * completes a deletion that was cut off.
   */
  public static void delete(Path folder) {
    try {
      String[] names = folder.toFile().list();
      boolean isTemporary = Files.exists(folder.resolve(OWNER_FILE));
      for (String name : names == null || !isTemporary ? new String[0] : names) {
        if (!name.equals(OWNER_FILE)) {
          LocalFiles.deleteTree(folder.resolve(name));
        }
      }
      LocalFiles.deleteTree(folder);
    } catch (IOException e) {
      throw ClusterException.failed("cannot delete " + e.getMessage() + ".");
    }
  }

  /** Dismisses the guard of a folder that has been deleted, if this process owned it. */
  public static void forget(Path path) {
    Optional.ofNullable(OWNED.get(path)).ifPresent(TemporaryFolder::release);
  }

  /** Dismisses the guard, and leaves the folder as it is. */
  public synchronized void release() {
    for (Closeable each : held) {
      try {
        each.close();
      } catch (IOException e) {
        // The guard has been killed.
      }
    }
    held.clear();
    OWNED.remove(path(), this);
  }
}
