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
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * Digests of what a search depends on. Cells of an earlier call count only while they match, since
 * the user may have mended or broken the application in between. Only a {@link Fingerprint} of them
 * is saved.
 *
 * @param command of the options, and of the environment variables that the programs mention
 * @param files of the cluster with its images, and of the sizes and times of programs and settings
 * @param contents of the command and of what all files contain; empty if they are too many. It is
 *     the same for each copy of a checkout, wherever and whenever that was made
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

  /** No system depends on these, unless one of its commands names them. */
  static final Pattern HARMLESS =
      Pattern.compile(
          "(.*/)?(((?i:readme)|CHANGELOG|CONTRIBUTING|LICENSE|NOTICE|AUTHORS|CODEOWNERS)"
              + "([.](md|txt|rst|adoc))?|[.](gitignore|gitattributes|editorconfig))");

  private static final Set<String> GENERATED =
      Set.of("node_modules", "__pycache__", "target", "build", "venv");

  public static Fingerprint of(Trial trial, Options options, Path runsFolder, Path acceptedFile)
      throws IOException {
    return of(trial, options, runsFolder, acceptedFile, Path.of("").toAbsolutePath());
  }

  /** Does the same for a call in some folder. */
  static Fingerprint of(Trial trial, Options options, Path runsFolder, Path acceptedFile, Path here)
      throws IOException {
    List<Object> command =
        new ArrayList<>(
            List.of(
                RunSpec.of(trial, List.of(), List.of()).command(""),
                here,
                options.selection(),
                options.outageMillis(),
                options.confirmations()));
    // With the defaults, a search of a release that lacked these settings is still continued.
    if (options.longMillis() != Outage.LONG_MILLIS) {
      command.add(options.longMillis());
    }
    List<Path> named = NamedPaths.of(trial, here);
    Sources sources = new Sources(here, here.resolve(runsFolder).normalize(), acceptedFile, named);
    List<Path> roots = new ArrayList<>();
    List<Setting> images = new ArrayList<>();
    trial.driver().tests().map(TestPlan::directory).ifPresent(roots::add);
    if (trial.system() instanceof Subject.FromFile from) {
      addCluster(from, sources, roots, images);
    }
    sources.readAll(roots.stream().map(it -> here.resolve(it).normalize()).distinct().toList());
    List<Setting> settings =
        new ArrayList<>(
            List.of(
                setting("the command", sources.portable(command.getFirst().toString())),
                setting("--only", options.selection().only()),
                setting("--skip", options.selection().skip()),
                setting("--for", options.outageMillis()),
                setting("--long", options.longMillis()),
                setting("--confirm", options.confirmations())));
    settings.addAll(images);
    Map<String, String> variables = new TreeMap<>();
    ChaosLauncher.usedVariables(trial).forEach(name -> variables.put(name, System.getenv(name)));
    return new Fingerprint(
        variables,
        assignments -> of(assignments, command, sources),
        sources.lastChange,
        new InputList(
            here.toString(),
            settings,
            List.copyOf(variables.keySet()),
            List.copyOf(sources.listed.values())));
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
    sources.sums.add(cluster);
    from.source().files().stream()
        .map(Path::toAbsolutePath)
        .forEach(file -> roots.add(Files.isDirectory(file) ? file : file.getParent()));
    containers.stream()
        .flatMap(container -> container.mounts().stream())
        .filter(mount -> mount.kind() == Container.Mount.Kind.COPY)
        .forEach(mount -> roots.add(Path.of(mount.source())));
  }

  private static Setting setting(String name, Object value) {
    return new Setting(name, FileStamps.digest(value));
  }

  private static Inputs of(String assignments, List<Object> words, Sources sources) {
    List<Object> command = new ArrayList<>(words);
    command.set(0, assignments + words.getFirst());
    List<String> sums = sources.sums.stream().map(sources::portable).sorted().toList();
    return new Inputs(
        FileStamps.digest(command),
        FileStamps.digest(sources.times),
        Optional.of(FileStamps.digest(sources.portable(command.toString()) + sums))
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

    /** The places outside the current folder that were read, in that order. */
    private final List<Path> outside = new ArrayList<>();

    /** The links to folders that are still to be read. A walk finds them in no fixed order. */
    private final NavigableSet<Path> links = new TreeSet<>();

    /** The places that count whatever their names are, such as a file that is mounted. */
    private final Set<Path> mounted = new HashSet<>();

    private final Set<Path> entered = new HashSet<>();
    private final List<Path> named;
    private final Path here;
    private final Path runs;
    private final Path accepted;
    private Path root;
    private Pattern places;
    private int visits;
    private long bytes;

    Sources(Path here, Path runs, Path accepted, List<Path> named) {
      this.here = here;
      this.named = named;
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

    /** Reads some places, then what the commands name, and then the folders behind links. */
    void readAll(List<Path> roots) throws IOException {
      for (Path each : roots) {
        mounted.add(each);
        read(each);
      }
      // A folder comes before the files in it, so that those need no place of their own.
      for (Path each : named.stream().sorted(Comparator.comparing(Files::isRegularFile)).toList()) {
        readIfNew(each);
      }
      while (!links.isEmpty()) {
        Path target = links.removeFirst().toRealPath();
        if (NamedPaths.isOfUser(target, here)) {
          readIfNew(target);
        }
      }
      // The longest path must match, and only as a whole: /app is no part of /srv/app or /app.py.
      places =
          Pattern.compile(
              Stream.concat(Stream.of(here), outside.stream())
                  .map(Path::toString)
                  .sorted(Comparator.comparingInt(String::length).reversed())
                  .map(Pattern::quote)
                  .collect(
                      Collectors.joining(
                          "|", "(?:(?<![\\w./])|(?<=-[A-Za-z]))(?:", ")(?![\\w.-])")));
    }

    /** Returns a text without the places of this checkout, which differ between machines. */
    String portable(String text) {
      return places
          .matcher(text)
          .replaceAll(found -> {
            Path place = Path.of(found.group());
            return place.equals(here) ? "." : "<" + outside.indexOf(place) + ">";
          });
    }

    private void readIfNew(Path place) throws IOException {
      if (!entered.contains(place) && !listed.containsKey(place) && !place.startsWith(runs)) {
        read(place);
      }
    }

    private void read(Path folder) throws IOException {
      if (!folder.startsWith(here)) {
        outside.add(folder);
      }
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
        try {
          sums.add(file + " " + (file.toString().endsWith(".jar") ? sumOfJar(file) : sumOf(file)));
        } catch (IOException e) {
          isComplete = false;
        }
      }
    }

    private static String sumOf(Path file) throws IOException {
      try (CheckedInputStream in =
          new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
        return in.transferTo(OutputStream.nullOutputStream()) + " " + in.getChecksum().getValue();
      }
    }

    /** Each machine builds its own jar, whose entries then differ only in their times and order. */
    private static String sumOfJar(Path file) throws IOException {
      try (ZipFile jar = new ZipFile(file.toFile())) {
        return FileStamps.digest(
            jar.stream()
                .map(it -> it.getName() + " " + it.getSize() + " " + it.getCrc())
                .sorted()
                .toList());
      } catch (ZipException e) {
        return sumOf(file);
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

    private boolean isGenerated(Path folder) {
      String name = String.valueOf(folder.getFileName());
      return folder.equals(runs)
          || name.startsWith(".")
          || GENERATED.contains(name)
          || Files.exists(folder.resolve(SearchFolder.STATE))
          || Files.exists(folder.resolve("history.jsonl"));
    }

    private boolean enters(Path folder) {
      var _ = visitEntry(folder);
      if (isGenerated(folder) && !folder.equals(root)) {
        return false;
      }
      entered.add(folder);
      newestEntries.put(folder, Instant.EPOCH);
      return true;
    }

    private String nameOf(Path file) {
      boolean isNear =
          here.getNameCount() > 0 && file.startsWith(here.getRoot().resolve(here.getName(0)));
      return (isNear ? here.relativize(file) : file).toString();
    }

    private boolean visit(Path file, BasicFileAttributes attributes) {
      boolean isHarmless =
          HARMLESS.matcher(file.getFileName().toString()).matches()
              && !named.contains(file)
              && !mounted.contains(file);
      if (isHarmless
          || AcceptedFindings.isFileOfEntries(file, accepted)
          || ownOutput.contains(attributes.fileKey())) {
        var _ = visitEntry(file);
        return true;
      }
      if (attributes.isSymbolicLink()
          && Files.isDirectory(file)
          && (file.equals(root) || !isGenerated(file))) {
        links.add(file);
      }
      boolean isSource =
          mounted.contains(file)
              || SOURCE.matcher(file.getFileName().toString()).matches()
              || (attributes.isRegularFile() && Files.isExecutable(file));
      if (isSource) {
        times.add(file + " " + FileStamps.of(attributes));
      }
      Instant changed = visitEntry(file);
      if (Files.isRegularFile(file)
          && (isSource || !OUTPUT.matcher(file.getFileName().toString()).matches())) {
        long size = file.toFile().length();
        String name = nameOf(file);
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
