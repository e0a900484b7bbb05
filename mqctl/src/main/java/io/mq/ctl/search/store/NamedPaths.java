package io.mq.ctl.search.store;

import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the files and folders that the commands of a trial name, wherever they lie. A script brings
 * its source tree along, because it may import anything from there.
 */
final class NamedPaths {

  private static final int MAX_PATHS = 1_000;
  private static final long MAX_SCRIPT_BYTES = 1 << 20;

  private static final Pattern WORD = Pattern.compile("[^\\s\"'`;|&<>()\\[\\]=:,]+");

  /** A script mostly puts its own folder before such a path, in a form that only a shell knows. */
  private static final Pattern UPWARDS =
      Pattern.compile("(?<![.\\w])\\.\\.(/[\\w./-]*|(?![.\\w]))");

  private static final Pattern SCRIPT =
      Pattern.compile(".*[.](py|[cm]?[jt]sx?|go|java|kts|clj|rb|ru|php|exs|lua|pl|sh|bash)");

  /** These belong to the machine, unless the project itself lies in one of them. */
  private static final Pattern OF_MACHINE =
      Pattern.compile("/(usr|s?bin|lib\\w*|etc|var|run|nix|snap)(/.*)?");

  /** The contents of these change all the time. */
  private static final Pattern VOLATILE =
      Pattern.compile("/|/(proc|sys|dev)(/.*)?|/tmp|/var(/tmp)?|/usr|/root|/(home|Users)(/[^/]+)?");

  private final Path here;

  /** The folders from which a relative path may start. */
  private final List<Path> bases = new ArrayList<>();

  private final Set<Path> found = new LinkedHashSet<>();

  private NamedPaths(Path here) {
    this.here = here;
  }

  /** Returns those that exist, in the order in which the commands name them. */
  static List<Path> of(Trial trial, Path here) {
    NamedPaths paths = new NamedPaths(here);
    List<String> texts = new ArrayList<>();
    for (TestPlan tests : trial.driver().tests().stream().toList()) {
      paths.bases.add(tests.directory());
      texts.addAll(tests.command());
      tests.template().map(it -> tests.directory().resolve(it).toString()).ifPresent(texts::add);
    }
    // The commands of containers name the files of their images.
    if (trial.system() instanceof Subject.FromFile from
        && from.file().description().get(Fields.CONTAINERS).isEmpty()) {
      paths.bases.add(here.resolve(from.path()).getParent());
      for (OtherProgram program : from.file().program().stream().toList()) {
        program.cwd().map(Path::of).ifPresent(paths.bases::add);
        texts.addAll(texts(program));
      }
    }
    texts.forEach(paths::scan);
    return List.copyOf(paths.found);
  }

  private static List<String> texts(OtherProgram program) {
    Description fields = program.description();
    List<String> texts = new ArrayList<>(program.texts());
    program.cwd().ifPresent(texts::add);
    texts.addAll(program.env().values());
    fields.find(Fields.READY).ifPresent(texts::addAll);
    fields.get(Fields.PER_NODE).values().forEach(node -> texts.addAll(node.ready()));
    texts.addAll(fields.get(Fields.LEADER));
    fields
        .find(Fields.MEMBERS)
        .ifPresent(members -> Stream.of(members.add(), members.remove()).forEach(texts::addAll));
    return texts;
  }

  private void scan(String text) {
    // The whole text may be a path with blanks. A bare name is more often a command than a folder.
    Stream.concat(Stream.of(text), WORD.matcher(text).results().map(MatchResult::group))
        .filter(word -> word.contains("/") || word.equals("..") || word.matches(".+[.]\\w+"))
        .map(word -> word.replaceFirst("/[^/]*\\*.*", "/"))
        .forEach(word -> bases.forEach(base -> add(base, word)));
  }

  private void add(Path base, String word) {
    Path path;
    try {
      path = base.resolve(word).normalize();
    } catch (InvalidPathException e) {
      return; // It is some other text.
    }
    if (found.size() >= MAX_PATHS || VOLATILE.matcher(path.toString()).matches()) {
      return;
    }
    if (Files.isDirectory(path)) {
      addFolder(path);
    } else if (Files.isRegularFile(path) && found.add(path)) {
      if (SCRIPT.matcher(path.toString()).matches()) {
        addFolder(sourceTree(path));
      }
      if (path.toString().endsWith("sh") && isOfUser(path, here)) {
        follow(path);
      }
    }
  }

  private void addFolder(Path folder) {
    if (isOfUser(folder, here)) {
      found.add(folder);
    }
  }

  /** Returns false for a place that holds installed programs, or the files of many projects. */
  static boolean isOfUser(Path path, Path here) {
    boolean isInstalled =
        OF_MACHINE.matcher(path.toString()).matches() && shared(path, here).getNameCount() < 2;
    return !isInstalled && !VOLATILE.matcher(path.toString()).matches();
  }

  /** Returns {@code ../src} for {@code ../src/shop/app.py}, or else the folder of a script. */
  private Path sourceTree(Path script) {
    Path folder = script.getParent();
    Path shared = shared(folder, here);
    if (shared.equals(folder) || shared.getNameCount() == 0) {
      return folder;
    }
    Path branch = shared.resolve(folder.getName(shared.getNameCount()));
    boolean isOfTool = branch.getFileName().toString().matches("[.].*|node_modules|venv");
    return isOfTool ? folder : branch;
  }

  private static Path shared(Path path, Path here) {
    Path shared = here;
    while (!path.startsWith(shared)) {
      shared = shared.getParent();
    }
    return shared;
  }

  /** A script also names the files that it writes, so only programs count. */
  private void addProgram(Path folder, String word) {
    for (Path base : Stream.concat(Stream.of(folder), bases.stream()).toList()) {
      File file = word.startsWith("/") ? new File(word) : new File(base.toFile(), word);
      boolean isProgram =
          file.canExecute() || word.endsWith(".jar") || SCRIPT.matcher(word).matches();
      if (file.isFile() && isProgram && isOfUser(file.toPath().normalize(), here)) {
        add(base, word);
      }
    }
  }

  /** Adds the programs that a shell script starts, and what it names above its folder. */
  private void follow(Path script) {
    try {
      if (Files.size(script) <= MAX_SCRIPT_BYTES) {
        String text = Files.readString(script, StandardCharsets.ISO_8859_1);
        UPWARDS.matcher(text).results().forEach(it -> add(script.getParent(), it.group()));
        WORD.matcher(text)
            .results()
            // What follows a variable, as in $DIR/build/server, is taken to lie beside the script.
            .map(it -> it.group().replaceFirst("^[$][^/]*/", ""))
            .flatMap(word -> word.startsWith("/") ? Stream.of(word, "." + word) : Stream.of(word))
            .filter(word -> word.contains("/"))
            .forEach(word -> addProgram(script.getParent(), word));
      }
    } catch (IOException e) {
      // Whoever sums its contents notices that, too.
    }
  }
}
