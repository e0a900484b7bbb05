package io.mq.ctl.search.store;

import io.mq.ctl.chaos.drive.launch.ChaosLauncher;
import io.mq.ctl.chaos.drive.run.RunSpec;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.cluster.config.Container;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.store.InputList.Setting;
import io.mq.ctl.support.FileStamps;
import io.mq.ctl.support.finding.AcceptedFindings;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * Digests of what a search depends on. Cells of an earlier call count only while they match, since
 * the user may have mended or broken the application in between. Only a {@link Fingerprint} of them
 * is saved.
 *
 * @param command of the options, and of the environment variables that the programs mention
 * @param files of the cluster with its images, and of the sizes and times of programs and settings
 * @param contents of the command and of what all files contain, wherever they lie; empty if they
 *     are too many
 */
public record Inputs(String command, String files, Optional<String> contents) {

  private static final long MAX_BYTES = 1 << 30;

  /** Logs and reports. Other XML files are often settings. */
  private static final Pattern OUTPUT =
      Pattern.compile(
          ".*[.](log|out|pyc|tap|git)|(TEST-.*|.*(junit|report|results?|coverage))[.]xml");

  /** Tests write logs and reports beside the sources, and those must not start a search afresh. */
  private static final Pattern SOURCE =
      Pattern.compile(
          "(.*[.])?(py|[cm]?[jt]sx?|go|java|kts?|scala|clj|rb|rs|c|cc|cpp|h|cs|php|exs?|erl|lua|pl"
              + "|sh|bash|bats|sql|ya?ml|toml|conf|cfg|ini|env|properties|jar|feature|hurl|Makefile)");

  private static final Instant STARTED =
      Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime());

  private static final String HERE = Path.of("").toAbsolutePath().toString();

  private static final Set<String> GENERATED =
      Set.of("node_modules", "__pycache__", "target", "build", "venv");

  public static Fingerprint of(Trial trial, Options options, Path runsFolder, Path acceptedFile)
      throws IOException {
    List<Object> command =
        new ArrayList<>(
            List.of(
                RunSpec.of(trial, List.of(), List.of()).command(""),
                Path.of("").toAbsolutePath(),
                options.selection(),
                options.outageMillis(),
                options.confirmations()));
    // With the defaults, a search of a release that lacked these settings is still continued.
    if (options.longMillis() != Outage.LONG_MILLIS) {
      command.add(options.longMillis());
    }
    Sources sources = new Sources(runsFolder.toAbsolutePath().normalize(), acceptedFile);
    List<Path> roots = new ArrayList<>();
    List<Setting> settings =
        new ArrayList<>(
            List.of(
                setting("the command", command.getFirst()),
                setting("--only", options.selection().only()),
                setting("--skip", options.selection().skip()),
                setting("--for", options.outageMillis()),
                setting("--long", options.longMillis()),
                setting("--confirm", options.confirmations())));
    trial.driver().tests().map(TestPlan::directory).ifPresent(roots::add);
    if (trial.system() instanceof Subject.FromFile from) {
      addCluster(from, sources, roots, settings);
    }
    for (Path root : roots.stream().map(Path::normalize).distinct().toList()) {
      sources.read(root);
    }
    Map<String, String> variables = new TreeMap<>();
    ChaosLauncher.usedVariables(trial).forEach(name -> variables.put(name, System.getenv(name)));
    return new Fingerprint(
        variables,
        assignments -> of(assignments, command, sources),
        sources.lastChange,
        new InputList(
            HERE, settings, List.copyOf(variables.keySet()), List.copyOf(sources.listed.values())));
  }

  private static void addCluster(
      Subject.FromFile from, Sources sources, List<Path> roots, List<Setting> settings) {
    String cluster = from.file().description().fields().toString();
    // Saved digests depend on this text, which leaves these fields out.
    sources.times.add(
        cluster.replaceAll(", (stopMillis|changesHostName|isOptional|context)=[^,}]*", ""));
    List<Container> containers = from.file().description().get(Fields.CONTAINERS);
    for (Container each : containers) {
      // Each checkout builds an image with another id.
      if (each.image().context().filter(it -> it.startsWith("/")).isPresent()) {
        roots.add(Path.of(each.image().context().get()));
        cluster = cluster.replace(each.image().id(), "");
      } else {
        settings.add(setting(InputList.IMAGE + each.service(), each.image().id()));
      }
    }
    sources.sums.add(portable(cluster));
    from.source().files().stream()
        .map(Path::toAbsolutePath)
        .forEach(file -> roots.add(Files.isDirectory(file) ? file : file.getParent()));
    containers.stream()
        .flatMap(container -> container.mounts().stream())
        .filter(mount -> mount.kind() == Container.Mount.Kind.COPY)
        .forEach(mount -> roots.add(Path.of(mount.source())));
  }

  private static Setting setting(String name, Object value) {
    return new Setting(name, FileStamps.digest(portable(value.toString())));
  }

  private static Inputs of(String assignments, List<Object> words, Sources sources) {
    List<Object> command = new ArrayList<>(words);
    command.set(0, assignments + words.getFirst());
    return new Inputs(
        FileStamps.digest(command),
        FileStamps.digest(sources.times),
        Optional.of(FileStamps.digest(portable(command.toString()) + sources.sums))
            .filter(_ -> sources.isComplete));
  }

  /**
   * The first form holds in one folder, whatever the tests write there; the second in a new
   * checkout.
   *
   * @param isUntouched whether no file has changed since the other search last worked
   */
  boolean matches(Inputs other, boolean isUntouched) {
    return (isUntouched && command.equals(other.command) && files.equals(other.files))
        || (contents.isPresent() && contents.equals(other.contents));
  }

  private static String portable(String text) {
    return text.replace(HERE, ".");
  }

  /** Lists the files below some folders. */
  private static final class Sources {

    final SortedSet<String> times = new TreeSet<>();
    final SortedSet<String> sums = new TreeSet<>();
    final Map<Path, InputList.Source> listed = new LinkedHashMap<>();
    boolean isComplete = true;
    Optional<Fingerprint.Change> lastChange = Optional.empty();

    /** For each folder that was entered, when the latest of its entries changed. */
    private final Map<Path, Instant> newestEntries = new HashMap<>();

    /** The files to which the shell has redirected the output of this call. */
    private final Set<Object> ownOutput = new HashSet<>();

    private final Path runs;
    private final Path accepted;
    private Path root;
    private int visits;
    private long bytes;

    Sources(Path runs, Path accepted) {
      this.runs = runs;
      this.accepted = accepted;
      for (String stream : List.of("/dev/stdout", "/dev/stderr")) {
        try {
          ownOutput.add(Files.readAttributes(Path.of(stream), BasicFileAttributes.class).fileKey());
        } catch (IOException e) {
          // It is closed.
        }
      }
    }

    void read(Path folder) throws IOException {
      root = folder;
      visits = 0;
      newestEntries.clear();
      FileStamps.walk(root, this::enters, this::visit);
      isComplete &= visits < FileStamps.MAX_FILES;
      // A folder that is newer than all its entries has lost one.
      newestEntries.forEach((each, newest) -> {
        Instant changed = Instant.ofEpochMilli(each.toFile().lastModified());
        if (changed.isAfter(newest)) {
          noteChange(each, changed);
        }
      });
    }

    private void sum(Path file, long size) {
      bytes += size;
      isComplete &= bytes <= MAX_BYTES;
      if (isComplete) {
        try (CheckedInputStream in =
            new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
          in.transferTo(OutputStream.nullOutputStream());
          sums.add(portable(file.toString()) + " " + size + " " + in.getChecksum().getValue());
        } catch (IOException e) {
          isComplete = false;
        }
      }
    }

    /** What this call has written, such as its JUnit file, is no change of the application. */
    private void noteChange(Path file, Instant time) {
      if (time.isBefore(STARTED) && lastChange.filter(it -> it.time().isAfter(time)).isEmpty()) {
        lastChange = Optional.of(new Fingerprint.Change(file, time));
      }
    }

    /** Returns when an entry was written or moved here, which keeps its time of modification. */
    private Instant visitEntry(Path entry) {
      Instant time;
      try {
        time = ((FileTime) Files.getAttribute(entry, "unix:ctime")).toInstant();
      } catch (IOException e) {
        time = Instant.EPOCH; // It is gone, or a link to nothing.
      }
      if (newestEntries.getOrDefault(entry.getParent(), Instant.MAX).isBefore(time)) {
        newestEntries.put(entry.getParent(), time);
      }
      return time;
    }

    private boolean enters(Path folder) {
      String name = String.valueOf(folder.getFileName());
      boolean isOutput =
          folder.equals(runs)
              || name.startsWith(".")
              || GENERATED.contains(name)
              || Files.exists(folder.resolve(SearchFolder.STATE))
              || Files.exists(folder.resolve("history.jsonl"));
      var _ = visitEntry(folder);
      if (isOutput && !folder.equals(root)) {
        return false;
      }
      newestEntries.put(folder, Instant.EPOCH);
      return true;
    }

    private boolean visit(Path file, BasicFileAttributes attributes) {
      if (AcceptedFindings.isFileOfEntries(file, accepted)
          || ownOutput.contains(attributes.fileKey())) {
        var _ = visitEntry(file);
        return true;
      }
      boolean isSource =
          file.equals(root)
              || SOURCE.matcher(file.getFileName().toString()).matches()
              || (attributes.isRegularFile() && Files.isExecutable(file));
      if (isSource) {
        times.add(file + " " + FileStamps.of(attributes));
      }
      Instant changed = visitEntry(file);
      if (Files.isRegularFile(file)
          && (isSource || !OUTPUT.matcher(file.getFileName().toString()).matches())) {
        long size = file.toFile().length();
        String name = portable(file.toString()).replaceFirst("^[.]/", "");
        long millis = attributes.lastModifiedTime().toMillis();
        // Mounts and build contexts mostly lie in the current folder, and are read only once.
        if (listed.put(file, new InputList.Source(name, size, millis)) == null) {
          sum(file, size);
        }
        if (size > 0) { // tee empties the file to which it copies the output of this call.
          noteChange(file, changed);
        }
      }
      if (++visits == FileStamps.MAX_FILES) {
        newestEntries.keySet().removeIf(file::startsWith); // Their other entries are not seen.
      }
      return visits < FileStamps.MAX_FILES;
    }
  }
}
