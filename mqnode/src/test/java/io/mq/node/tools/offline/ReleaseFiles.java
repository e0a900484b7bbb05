package io.mq.node.tools.offline;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The files that a release wrote, see {@code scripts/fixtures}: three nodes, of which n3 lags. */
public final class ReleaseFiles {

  private ReleaseFiles() {}

  /** Unpacks them into a folder, and returns the data directories. */
  public static List<Path> unpack(String release, Path folder) throws IOException {
    Path archive = Path.of("../mqctl/src/test/releases", release + ".zip");
    try (ZipInputStream in = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(in, file);
      }
    }
    return Stream.of("n1", "n2", "n3")
        .map(node -> folder.resolve("cluster/" + node + "/data"))
        .toList();
  }

  /** Returns a checksum of each file below a folder, by its relative path. */
  public static Map<String, Integer> checksums(Path folder) throws IOException {
    Map<String, Integer> sums = new TreeMap<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sums.put(folder.relativize(file).toString(), Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return sums;
  }

  /** Returns the file of a directory whose name starts with {@code prefix}. */
  public static Path file(Path directory, String prefix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith(prefix))
          .findFirst()
          .orElseThrow();
    }
  }

  /** Flips a bit in the last occurrence of a text in a file. */
  public static void damage(Path file, String text) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf(text)] ^= 1;
    Files.write(file, bytes);
  }
}
