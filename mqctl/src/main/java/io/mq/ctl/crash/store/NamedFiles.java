package io.mq.ctl.crash.store;

import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.plan.Places;
import io.mq.ctl.support.FileStamps;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the programs and scripts of a test, since what passed with other ones no longer counts. */
final class NamedFiles {

  private static final Pattern WORD = Pattern.compile("[^\\s\"'`;|&<>()=:,${}]+");
  private static final int MAX_WORDS = 10_000;
  private static final long MAX_SCRIPT_BYTES = 64 << 10;

  private final List<Path> searched = new ArrayList<>(List.of(Path.of("").toAbsolutePath()));
  private final SortedMap<Path, String> stamps = new TreeMap<>();
  private final Set<String> seen = new HashSet<>();
  private final Places places;

  private NamedFiles(CrashPlan plan) {
    places = plan.places();
    Stream.of(plan.environment().getOrDefault("PATH", "").split(":", -1))
        .map(Path::of)
        .forEach(searched::add);
  }

  /**
   * Returns the size and time of each file that a command line names, or a script named there, and
   * of each that the command has read, such as its libraries.
   */
  static SortedMap<Path, String> stamps(CrashPlan plan, Set<Path> read) throws IOException {
    NamedFiles files = new NamedFiles(plan);
    List<String> lines = new ArrayList<>(plan.command());
    lines.addAll(List.of(plan.setup().orElse(""), plan.criterion().line()));
    for (String line : lines) {
      files.add(line);
      files.addWords(line, Optional.empty());
    }
    for (Path file : List.copyOf(files.stamps.keySet())) {
      if (Files.size(file) <= MAX_SCRIPT_BYTES && Files.isReadable(file)) {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        files.addWords(text.contains("\0") ? "" : text, Optional.of(file.getParent()));
      }
    }
    for (Path file : read) {
      if (!isOfProcess(file) && !isOutput(file.toString())) {
        files.stamp(file.toFile());
      }
    }
    return files.stamps;
  }

  /** Files named after a process come and go with it, as those that each JVM reads at its start. */
  private static boolean isOfProcess(Path file) {
    return file.toString().matches(".*/\\d+");
  }

  private void addWords(String text, Optional<Path> home) throws IOException {
    for (Matcher words = WORD.matcher(text); words.find(); ) {
      String word = words.group();
      add(word);
      if (home.isPresent()) {
        // Scripts name their neighbours as in "$here/main.js".
        add(home.get() + "/" + word);
        add(home.get() + "/" + word.substring(word.indexOf('/') + 1));
      }
    }
  }

  private void add(String word) throws IOException {
    if (seen.size() >= MAX_WORDS || !seen.add(word)) {
      return;
    }
    for (Path folder : word.contains("/") ? searched.subList(0, 1) : searched) {
      if (!isOutput(word)) {
        stamp(word.startsWith("/") ? new File(word) : new File(folder.toFile(), word));
      }
    }
  }

  private void stamp(File file) throws IOException {
    if (file.isFile()) {
      Path real = file.toPath().toRealPath();
      if (Stream.concat(places.writable().stream(), Stream.of(Path.of("/proc"), Path.of("/sys")))
          .noneMatch(real::startsWith)) {
        stamps.put(real, FileStamps.of(Files.readAttributes(real, BasicFileAttributes.class)));
      }
    }
  }

  /** A word such as /dev/stdout leads to wherever mqctl's own output goes. */
  private static boolean isOutput(String word) {
    return word.startsWith("/dev/") || word.startsWith("/proc/");
  }
}
