package io.mq.ctl.power;

import io.mq.ctl.power.FileCall.Buffer;
import io.mq.ctl.power.FileCall.Target;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A thread of the supervised program, as {@code /proc} shows it. */
final class Caller {

  static final int AT_FDCWD = -100;

  private static final int MAX_PATH_BYTES = 4096;
  private static final int MAX_BUFFERS = 1024;

  /** The position and the flags of an open file. */
  record OpenFile(long position, int flags) {}

  /** A shared mapping of a file. */
  record Mapping(long start, long end, long offset, boolean isWritable, String file) {}

  private final Path proc;

  Caller(long thread) {
    proc = Path.of("/proc/" + thread);
  }

  /** Returns the file or directory behind a descriptor; empty for sockets, pipes and devices. */
  Optional<Target> file(long descriptor) throws IOException {
    Optional<Target> file = target(proc.resolve("fd/" + (int) descriptor));
    if (file.isEmpty() && !Files.exists(proc)) {
      throw new NoSuchFileException(proc.toString());
    }
    return file;
  }

  /** Returns the file or directory at a path, if there is one. */
  static Optional<Target> target(Path path) throws IOException {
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
  List<Path> descriptors(Object key) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> all = Files.list(proc.resolve("fd"))) {
      for (Path each : all.toList()) {
        target(each).filter(file -> file.key().equals(key)).ifPresent(_ -> found.add(each));
      }
    } catch (IOException | UncheckedIOException e) {
      if (!hasEnded()) {
        throw e;
      }
    }
    return found;
  }

  OpenFile openFile(long descriptor) throws IOException {
    List<String> lines = lines("fdinfo/" + (int) descriptor);
    return new OpenFile(
        Long.parseLong(field(lines, "pos:")), Integer.parseInt(field(lines, "flags:"), 8));
  }

  /** Returns the id of the process to which the thread belongs. */
  long process() throws IOException {
    return Long.parseLong(field(lines("status"), "Tgid:"));
  }

  /** Returns true if the process cannot run any more, even if it has not been reaped yet. */
  boolean hasEnded() {
    try {
      List<String> status = lines("status");
      return field(status, "State:").matches("[ZX].*") && field(status, "Threads:").matches("[01]");
    } catch (IOException e) {
      return true;
    }
  }

  List<Mapping> sharedMappings() throws IOException {
    List<Mapping> mappings = new ArrayList<>();
    for (String line : lines("maps")) {
      // start-end permissions offset device inode file
      String[] fields = line.split(" +", 6);
      if (fields.length == 6 && fields[1].endsWith("s")) {
        String[] range = fields[0].split("-");
        mappings.add(
            new Mapping(
                Long.parseUnsignedLong(range[0], 16),
                Long.parseUnsignedLong(range[1], 16),
                Long.parseUnsignedLong(fields[2], 16),
                fields[1].contains("w"),
                fields[5]));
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

  /** Returns a path that leads to what the path at an address means to the caller. */
  Path path(long directory, long address) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    while (bytes.size() < MAX_PATH_BYTES) {
      // The next page may not be mapped.
      long at = address + bytes.size();
      for (byte each : read(at, UnsyncedFile.PAGE - Math.floorMod(at, UnsyncedFile.PAGE)).array()) {
        if (each == 0) {
          return resolve((int) directory, bytes.toString(StandardCharsets.UTF_8));
        }
        bytes.write(each);
      }
    }
    throw new IOException("a path is too long");
  }

  private Path resolve(int directory, String name) {
    String own = name.replaceFirst("^/proc/(thread-)?self/|^/dev/(?=fd/)", "");
    if (!own.equals(name)) {
      return proc.resolve(own);
    }
    String start =
        name.startsWith("/") ? "root" : directory == AT_FDCWD ? "cwd" : "fd/" + directory;
    return Path.of(proc.toString(), start, name);
  }

  /** Reads an array of {@code struct iovec}. */
  List<Buffer> buffers(long address, long count) throws IOException {
    ByteBuffer vector = read(address, 2 * Long.BYTES * Math.clamp(count, 0, MAX_BUFFERS));
    List<Buffer> buffers = new ArrayList<>();
    while (vector.hasRemaining()) {
      buffers.add(new Buffer(vector.getLong(), vector.getLong()));
    }
    return buffers;
  }

  /** Returns the first {@code length} bytes of the buffers. */
  byte[] gather(List<Buffer> buffers, int length) throws IOException {
    ByteBuffer all = ByteBuffer.allocate(length);
    for (Buffer buffer : buffers) {
      all.put(read(buffer.address(), (int) Math.min(buffer.length(), all.remaining())));
    }
    return all.array();
  }

  ByteBuffer read(long address, int length) throws IOException {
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
