package io.mq.ctl.os.trace;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.linux.RawPaths;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A thread of the supervised program, as {@code /proc} shows it. */
public final class Caller {

  public static final int AT_FDCWD = -100;

  private static final int MAX_PATH_BYTES = 4096;
  private static final int MIN_PAGE_BYTES = 4096;
  private static final int MAX_LINKS = 40;
  private static final int FDINFO_BYTES = 64;

  /** SIGCHLD, SIGURG and SIGWINCH, as a mask of {@code /proc/PID/status}. */
  private static final long IGNORED_BY_DEFAULT = 1 << 16 | 1 << 22 | 1 << 27;

  /**
   * A regular file or a directory.
   *
   * @param path leads to the file for as long as the call lasts
   * @param key its device and inode
   */
  public record Target(Path path, Object key, long size) {}

  /** The position and the flags of an open file. */
  public record OpenFile(long position, int flags) {

    public boolean isSynchronous() {
      return (flags & Linux.O_DSYNC) != 0;
    }
  }

  /** A shared mapping of a file. */
  public record Mapping(
      long start, long end, long offset, boolean isWritable, long device, long inode) {}

  private final Path proc;

  public Caller(long thread) {
    proc = Path.of("/proc/" + thread);
  }

  /** Returns a path that leads to what a descriptor stands for. */
  public Path descriptor(long descriptor) {
    return proc.resolve("fd/" + (int) descriptor);
  }

  /** Returns the file or directory behind a descriptor; empty for sockets, pipes and devices. */
  public Optional<Target> file(long descriptor) throws IOException {
    return target(descriptor(descriptor));
  }

  /** Returns the file or directory at a path, if there is one. */
  public static Optional<Target> target(Path path) throws IOException {
    try {
      BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
      return file.isOther()
          ? Optional.empty()
          : Optional.of(new Target(path, file.fileKey(), file.size()));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Returns the descriptors through which the process has a file open. */
  public List<Path> descriptors(Object key) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> all = Files.list(proc.resolve("fd"))) {
      for (Path each : all.toList()) {
        target(each).filter(file -> file.key().equals(key)).ifPresent(_ -> found.add(each));
      }
    } catch (IOException | UncheckedIOException e) {
      if (!isEnding()) {
        throw e;
      }
    }
    return found;
  }

  public OpenFile openFile(long descriptor) throws IOException {
    // Most held calls need this, so it takes a single read. Both fields come first.
    byte[] start = new byte[FDINFO_BYTES];
    List<String> lines;
    try (InputStream in = new FileInputStream(proc + "/fdinfo/" + (int) descriptor)) {
      int length = Math.max(0, in.read(start));
      lines = List.of(new String(start, 0, length, StandardCharsets.ISO_8859_1).split("\n", 3));
    }
    return new OpenFile(
        Long.parseLong(field(lines, "pos:")), Integer.parseInt(field(lines, "flags:"), 8));
  }

  /** Returns the id of the process to which the thread belongs. */
  public long process() throws IOException {
    return Long.parseLong(field(lines("status"), "Tgid:"));
  }

  /** Returns the thread that traces this one, or 0. */
  long tracer() throws IOException {
    return Long.parseLong(field(lines("status"), "TracerPid:"));
  }

  /** Returns true if a signal is waiting, which would interrupt a call that blocks. */
  public boolean hasSignal() throws IOException {
    List<String> status = lines("status");
    long pending =
        Long.parseUnsignedLong(field(status, "SigPnd:"), 16)
            | Long.parseUnsignedLong(field(status, "ShdPnd:"), 16);
    return (pending & ~Long.parseUnsignedLong(field(status, "SigBlk:"), 16)) != 0;
  }

  boolean ignores(int signal) throws IOException {
    List<String> status = lines("status");
    long ignored = Long.parseUnsignedLong(field(status, "SigIgn:"), 16);
    long caught = Long.parseUnsignedLong(field(status, "SigCgt:"), 16);
    return ((ignored | (IGNORED_BY_DEFAULT & ~caught)) >>> (signal - 1) & 1) != 0;
  }

  /** Returns true if the thread has given up its memory, which is an early step of its end. */
  public boolean isEnding() {
    try {
      return lines("statm").getFirst().startsWith("0 ");
    } catch (IOException e) {
      return true;
    }
  }

  /**
   * Returns true if the thread has ended, even if it has not been reaped yet. The first process of
   * a pid namespace sleeps or idles at its end until all others have been reaped.
   */
  public boolean hasEnded() {
    try {
      return isEnding() && field(lines("status"), "State:").matches("[ZXSI].*");
    } catch (IOException e) {
      return true;
    }
  }

  public List<Mapping> sharedMappings() throws IOException {
    List<Mapping> mappings = new ArrayList<>();
    for (String line : lines("maps")) {
      // start-end permissions offset device inode file
      String[] fields = line.split(" +", 6);
      if (fields.length >= 5 && fields[1].endsWith("s")) {
        String[] range = fields[0].split("-");
        long major = Long.parseLong(fields[3].split(":", 2)[0], 16);
        long minor = Long.parseLong(fields[3].split(":", 2)[1], 16);
        mappings.add(
            new Mapping(
                Long.parseUnsignedLong(range[0], 16),
                Long.parseUnsignedLong(range[1], 16),
                Long.parseUnsignedLong(fields[2], 16),
                fields[1].contains("w"),
                major << 8 | (minor & 0xff) | (minor & ~0xff) << 12,
                Long.parseUnsignedLong(fields[4])));
      }
    }
    return mappings;
  }

  private List<String> lines(String file) throws IOException {
    byte[] bytes = Files.readAllBytes(proc.resolve(file));
    return new String(bytes, StandardCharsets.UTF_8).lines().toList();
  }

  private static String field(List<String> lines, String name) throws IOException {
    for (String line : lines) {
      if (line.startsWith(name)) {
        return line.substring(name.length()).strip();
      }
    }
    throw new IOException("/proc does not show " + name);
  }

  /**
   * Returns the absolute path by which the caller knows what a path of this class leads to. Empty
   * for a file that has been deleted.
   */
  public Optional<Path> ownName(Path throughProc) throws IOException {
    if (!throughProc.startsWith(proc) || throughProc.getNameCount() < 3) {
      return Optional.empty();
    }
    int linkParts = throughProc.getName(2).toString().equals("fd") ? 4 : 3;
    int parts = throughProc.getNameCount();
    Path link = throughProc.getRoot().resolve(throughProc.subpath(0, Math.min(linkParts, parts)));
    Path start = Files.readSymbolicLink(link);
    return Optional.of(
            parts > linkParts
                ? start.resolve(throughProc.subpath(linkParts, parts)).normalize()
                : start)
        .filter(name -> name.isAbsolute() && !start.toString().endsWith(" (deleted)"));
  }

  /** Returns a path that leads to an absolute path of the caller, if that has no symbolic links. */
  public Path inRoot(Path absolute) {
    Path root = proc.resolve("root");
    int parts = absolute.getNameCount();
    return parts == 0 ? root : root.resolve(absolute.subpath(0, parts));
  }

  /**
   * Returns a path that leads to what the path at an address means to the caller.
   *
   * @param followsLink whether a symbolic link at its end is followed
   */
  public Path path(long directory, long address, boolean followsLink) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    while (bytes.size() < MAX_PATH_BYTES) {
      // The next page may not be mapped.
      long at = address + bytes.size();
      for (byte each : read(at, MIN_PAGE_BYTES - Math.floorMod(at, MIN_PAGE_BYTES)).array()) {
        if (each == 0) {
          byte[] name = bytes.toByteArray();
          Path start =
              name.length > 0 && name[0] == '/'
                  ? proc.resolve("root")
                  : (int) directory == AT_FDCWD ? proc.resolve("cwd") : descriptor(directory);
          return resolve(start, RawPaths.absolute(name), followsLink);
        }
        bytes.write(each);
      }
    }
    throw new IOException("a path has more than " + MAX_PATH_BYTES + " bytes");
  }

  /**
   * Follows symbolic links one by one. The kernel would look up an absolute target from the root of
   * the supervisor, and take {@code /proc/self} for the supervisor.
   */
  private Path resolve(Path start, Path name, boolean followsLink) throws IOException {
    Deque<Path> parts = new ArrayDeque<>();
    name.forEach(parts::add);
    Path at = start;
    int links = 0;
    while (!parts.isEmpty()) {
      Path next = at.resolve(parts.removeFirst());
      if (next.endsWith("root/proc/self") || next.endsWith("root/proc/thread-self")) {
        at = proc;
      } else if (at.equals(proc)
          || at.equals(proc.resolve("fd"))
          || (parts.isEmpty() && !followsLink)
          || !Files.isSymbolicLink(next)) {
        at = next;
      } else if (++links > MAX_LINKS) {
        throw new IOException("a path has more than " + MAX_LINKS + " symbolic links");
      } else {
        Path target = Files.readSymbolicLink(next);
        for (int i = target.getNameCount() - 1; i >= 0; i--) {
          parts.addFirst(target.getName(i));
        }
        at = target.isAbsolute() ? proc.resolve("root") : at;
      }
    }
    return at;
  }

  public void write(long address, ByteBuffer bytes) throws IOException {
    try (FileChannel memory = FileChannel.open(proc.resolve("mem"), StandardOpenOption.WRITE)) {
      while (bytes.hasRemaining()) {
        memory.write(bytes, address + bytes.position());
      }
    }
  }

  public ByteBuffer read(long address, int length) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    // On arm64, the top byte of a pointer may hold a tag.
    long untagged = address << Byte.SIZE >>> Byte.SIZE;
    try (FileChannel memory = FileChannel.open(proc.resolve("mem"))) {
      while (buffer.hasRemaining()) {
        if (memory.read(buffer, untagged + buffer.position()) <= 0) {
          throw new IOException("cannot read the memory of " + proc);
        }
      }
    }
    return buffer.flip();
  }
}
