package io.mq.ctl.os.disk;

import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Caller.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files that a program has written outside its data folder, where a power loss drops nothing.
 * Those that hold no data by convention are left out. For one thread at a time.
 */
final class OutsideFiles {

  private static final int MAX_FILES = 1_000;
  private static final int MAX_NAMED = 3;
  private static final int MAX_DOUBTS = 100;

  private static final Pattern NO_DATA =
      Pattern.compile(
          "(?s)/(proc|sys|dev|run|etc|var/(run|log|cache|lock)|memfd:[^/]*)(/.*)?"
              + "|.*/(\\.cache|__pycache__|hsperfdata_[^/]*)/.*"
              // The logs of glog and klog, which go to /tmp by default.
              + "|.*\\.log\\.(INFO|WARNING|ERROR|FATAL)\\.[0-9]{8}-[0-9]{6}\\.[0-9]+"
              + "|.*(\\.(pid|lock|so)| \\(deleted\\))");

  private static final Pattern LOG = Pattern.compile("(?si).*/[^/]*(log|out|err)[^/]*|.*/logs?/.*");

  private static final String DOUBT =
      "it wrote outside its data folder, where a power loss drops nothing: ";

  private record Doubt(long atMillis, String text) {}

  private final Set<Path> files = new LinkedHashSet<>();
  private final Deque<Doubt> doubts = new ArrayDeque<>();
  private Optional<Path> expected = Optional.empty();

  /** Leaves out the files in a folder of mqctl's own. */
  void expect(Path folder) throws IOException {
    expected = Optional.of(folder.toRealPath());
  }

  /** Takes a call that is about to change a file through a descriptor. */
  void noteWrite(Caller caller, Target file, PageCache cache) throws IOException {
    if (files.size() >= MAX_FILES || cache.contains(caller, file)) {
      return;
    }
    Path name = Files.readSymbolicLink(file.path());
    // A shell writes every file through its standard output.
    boolean isOutput = file.path().endsWith("fd/1") || file.path().endsWith("fd/2");
    if (!NO_DATA.matcher(name.toString()).matches()
        && !(isOutput && LOG.matcher(name.toString()).matches())
        && expected.filter(name::startsWith).isEmpty()) {
      files.add(name);
    }
  }

  /** Notes a power loss, while the processes that can see the files still exist. */
  void powerLost(Set<Long> processes) {
    List<String> names =
        files.stream()
            .filter(file ->
                processes.stream().anyMatch(pid -> Files.exists(new Caller(pid).inRoot(file))))
            .map(Path::toString)
            .toList();
    files.clear();
    if (names.isEmpty()) {
      return;
    }
    String more = names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "";
    String named = String.join(", ", names.subList(0, Math.min(MAX_NAMED, names.size())));
    doubts.addLast(
        new Doubt(System.currentTimeMillis(), DOUBT + named.replaceAll("\\p{C}", "?") + more));
    if (doubts.size() > MAX_DOUBTS) {
      doubts.removeFirst();
    }
  }

  /** Forgets the files, which count as synced. */
  void clear() {
    files.clear();
  }

  /** Returns a sentence for each power loss since a time that has missed files. */
  Stream<String> doubts(long sinceMillis) {
    return doubts.stream()
        .filter(each -> each.atMillis() >= sinceMillis)
        .map(Doubt::text)
        .distinct();
  }

  /** Returns true for one of those sentences. */
  static boolean isDoubt(String reason) {
    return reason.startsWith(DOUBT);
  }
}
