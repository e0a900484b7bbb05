package io.mq.ctl.os.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A way to damage a file of a stopped node. It needs no supervisor, and works on any system. */
public enum FileDamage {
  BIT_FLIP("bit-flip"),
  TRUNCATE("truncate");

  private static final int BLOCK_BYTES = 1 << 16;

  private final String word;

  FileDamage(String word) {
    this.word = word;
  }

  /** Returns the name in schedules and on the command line. */
  @Override
  public String toString() {
    return word;
  }

  /**
   * Damages one of the files that match a glob. Follows no symbolic link, and spares files that
   * have a second name, which may be outside the folder.
   *
   * @return what was done, such as {@code had `a.wal` cut from 90 to 17 bytes}; empty if no file
   *     with data matches
   */
  public Optional<String> apply(Path dataFolder, String glob, RandomGenerator random)
      throws IOException {
    return apply(dataFolder, glob, _ -> true, random);
  }

  /** Does the same in a folder that also holds other files, which a test by real path rules out. */
  public Optional<String> apply(
      Path dataFolder, String glob, Predicate<Path> mayDamage, RandomGenerator random)
      throws IOException {
    Path folder = dataFolder.toRealPath();
    List<Path> files = matching(folder, glob);
    files.removeIf(name -> !mayDamage.test(folder.resolve(name)));
    while (!files.isEmpty()) {
      Path name = files.remove(random.nextInt(files.size()));
      if (Files.getAttribute(folder.resolve(name), "unix:nlink").equals(1)) {
        try (RandomAccessFile file = new RandomAccessFile(folder.resolve(name).toFile(), "rw")) {
          long used = usedLength(file);
          if (used > 0) {
            return Optional.of(damage(file, name, random.nextLong(used), random));
          }
        }
      }
    }
    return Optional.empty();
  }

  private static List<Path> matching(Path folder, String glob) throws IOException {
    PathMatcher matcher = folder.getFileSystem().getPathMatcher("glob:" + glob);
    try (Stream<Path> all = Files.walk(folder)) {
      return new ArrayList<>(
          all.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
              .filter(Files::isWritable)
              .map(folder::relativize)
              .filter(matcher::matches)
              .sorted()
              .toList());
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Returns the length without the zeros at the end: preallocated space holds nothing to damage.
   */
  private static long usedLength(RandomAccessFile file) throws IOException {
    byte[] block = new byte[BLOCK_BYTES];
    for (long end = file.length(); end > 0; end -= BLOCK_BYTES) {
      int length = (int) Math.min(BLOCK_BYTES, end);
      file.seek(end - length);
      file.readFully(block, 0, length);
      for (int i = length; i > 0; i--) {
        if (block[i - 1] != 0) {
          return end - length + i;
        }
      }
    }
    return 0;
  }

  private String damage(RandomAccessFile file, Path name, long position, RandomGenerator random)
      throws IOException {
    if (this == TRUNCATE) {
      long length = file.length();
      file.setLength(position);
      return "had `%s` cut from %d to %d bytes".formatted(name, length, position);
    }
    file.seek(position);
    int flipped = file.read() ^ (1 << random.nextInt(Byte.SIZE));
    file.seek(position);
    file.write(flipped);
    return "had a bit flipped in byte %d of `%s`".formatted(position, name);
  }
}
