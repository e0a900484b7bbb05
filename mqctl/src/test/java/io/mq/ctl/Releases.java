package io.mq.ctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The releases whose files {@code scripts/fixtures} has recorded. Lists begin with the oldest. */
public final class Releases {

  public static final Path FOLDER =
      Path.of(System.getProperty("mq.home", ".."), "mqctl/src/test/releases").toAbsolutePath();

  private Releases() {}

  public static List<String> all() throws IOException {
    try (Stream<Path> files = Files.list(FOLDER)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("[0-9.]+\\.zip"))
          .map(name -> name.replace(".zip", ""))
          .sorted(Comparator.comparing(Releases::numbers, Arrays::compare))
          .toList();
    }
  }

  /** The files of the releases up to 0.6 include no search and no crash test. */
  public static List<String> withUnfinishedWork() throws IOException {
    return all().stream().filter(release -> !release.matches("0\\.[1-6]")).toList();
  }

  /** Unpacks the files of a release into a folder, and returns that. */
  public static Path unpack(String release, Path folder) throws IOException {
    Zips.unpack(FOLDER.resolve(release + ".zip"), folder);
    return folder;
  }

  private static int[] numbers(String release) {
    return Stream.of(release.split("\\.")).mapToInt(Integer::parseInt).toArray();
  }
}
