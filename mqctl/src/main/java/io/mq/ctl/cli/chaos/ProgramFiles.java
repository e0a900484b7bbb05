package io.mq.ctl.cli.chaos;

import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.FileStamps;
import io.mq.shared.config.ConfigException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A checksum of the files of a program, by which {@code chaos grade} sees that a grade is out of
 * date.
 */
final class ProgramFiles {

  /** A larger file is compared by its size and its time. */
  private static final long MAX_READ_BYTES = 1 << 20;

  /** These change when a program merely runs. */
  private static final Pattern OUTPUT = Pattern.compile("[.]git|__pycache__|.*[.]log|nohup[.]out");

  private final Predicate<Path> isLeftOut;
  private final Map<Path, String> stamps = new TreeMap<>();
  private long newestMillis;

  private ProgramFiles(Predicate<Path> isLeftOut) {
    this.isLeftOut = isLeftOut;
  }

  /** Reads the folder of a cluster file, and the code elsewhere that its commands name. */
  static ProgramFiles of(Path clusterFile, Predicate<Path> isLeftOut) throws IOException {
    Path own = clusterFile.toAbsolutePath().normalize();
    ProgramFiles files = new ProgramFiles(isLeftOut.and(it -> !own.startsWith(it)));
    Set<Path> roots = new LinkedHashSet<>(List.of(own.getParent()));
    named(own).filter(it -> !it.startsWith(own.getParent())).forEach(roots::add);
    for (Path root : roots) {
      FileStamps.walk(root, files::counts, files::visit, FileVisitOption.FOLLOW_LINKS);
    }
    return files;
  }

  private static Stream<Path> named(Path clusterFile) {
    try {
      return new ClusterFileReader(_ -> {})
          .read(clusterFile).program().stream().flatMap(ProgramFiles::named);
    } catch (ConfigException | ClusterException e) {
      return Stream.empty(); // Its grade reports the mistake.
    }
  }

  /** A script imports its neighbours, whereas those of an interpreter are other programs. */
  private static Stream<Path> named(OtherProgram program) {
    Stream<Path> code =
        program.texts().stream()
            .filter(word -> word.startsWith("/") && new File(word).isFile())
            .map(word ->
                word.equals(program.command().getFirst())
                    ? Path.of(word)
                    : Path.of(word).getParent());
    return Stream.concat(code, program.cwd().map(Path::of).stream()).map(Path::normalize);
  }

  /** Returns a text that differs after any change, and always if the files are too many. */
  String checksum() {
    return stamps.size() < FileStamps.MAX_FILES
        ? FileStamps.digest(stamps.values())
        : UUID.randomUUID().toString();
  }

  long newestMillis() {
    return newestMillis;
  }

  private boolean counts(Path path) {
    return !OUTPUT.matcher(String.valueOf(path.getFileName())).matches() && !isLeftOut.test(path);
  }

  private boolean visit(Path file, BasicFileAttributes attributes) {
    if (attributes.isRegularFile() && counts(file)) {
      newestMillis = Math.max(newestMillis, attributes.lastModifiedTime().toMillis());
      stamps.put(file, file + " " + Files.isExecutable(file) + " " + stamp(file, attributes));
    }
    return stamps.size() < FileStamps.MAX_FILES;
  }

  private static String stamp(Path file, BasicFileAttributes attributes) {
    if (attributes.size() > MAX_READ_BYTES) {
      return FileStamps.of(attributes);
    }
    try (InputStream in = Files.newInputStream(file)) {
      return UUID.nameUUIDFromBytes(in.readNBytes((int) attributes.size())).toString();
    } catch (IOException e) {
      return "unreadable";
    }
  }
}
