package io.mq.lint;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** The digests of contents that have passed one check. All checkouts of a user share them. */
final class Passed {

  /** About five versions of each file. Beyond that, the oldest are forgotten and checked again. */
  private static final int MAX_DIGESTS = 10_000;

  private final Path file;
  private final SequencedSet<String> digests = new LinkedHashSet<>();

  Passed(Path file) throws IOException {
    this.file = file;
    if (Files.exists(file)) {
      digests.addAll(Files.readAllLines(file));
    }
  }

  /** Returns those of the files that have not passed as they are now. */
  List<Path> without(List<Path> files) {
    return files.stream().filter(each -> !digests.contains(digest(each))).toList();
  }

  /** Takes digests and not files, since a file may have been edited while the check ran. */
  void add(List<String> passed) throws IOException {
    passed.forEach(digests::addLast);
    while (digests.size() > MAX_DIGESTS) {
      digests.removeFirst();
    }
    Path draft = Files.createTempFile(Files.createDirectories(file.getParent()), "draft", "");
    Files.move(Files.write(draft, digests), file, StandardCopyOption.ATOMIC_MOVE);
  }

  static List<String> digests(List<Path> files) {
    return files.stream().map(Passed::digest).toList();
  }

  private static String digest(Path file) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(sha.digest(Files.readAllBytes(file)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}
