package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.events.tests.Printable;
import io.mq.ctl.support.ClusterException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The commands that one run takes from a test template. A run is one timeline of Antithesis: it has
 * one template, at most one {@code first_}, either one {@code singleton_driver_} or all other
 * drivers, and at most one {@code eventually_} or {@code finally_}, because those may destroy what
 * another would check. Consecutive seeds go through all combinations.
 *
 * @param skipped the names of the commands that other seeds run
 */
record Template(
    Optional<Command> first,
    List<Command> drivers,
    List<Command> anytime,
    Optional<Command> last,
    List<String> skipped) {

  static final int MAX_COMMANDS = 1_000;

  /** The exit code of the {@link #listing} if there is no such folder. */
  static final int NO_FOLDER = 66;

  /** Has no commands. */
  static final Template NONE =
      new Template(Optional.empty(), List.of(), List.of(), Optional.empty(), List.of());

  /**
   * Prints each file in a folder and its subfolders whose name has a prefix, after an x if it is
   * executable. A shell does that, because the folder may be in a container.
   */
  private static final String LIST =
      """
      [ -d "$1" ] || exit 66
      CDPATH= cd -- "$1" || exit
      for f in * */*; do
        case ${f##*/} in first_*|*_driver_*|anytime_*|eventually_*|finally_*)
          if [ ! -d "$f" ] && [ -x "$f" ]; then printf 'x%s\\0' "$f"
          elif [ ! -d "$f" ]; then printf ' %s\\0' "$f"; fi
        esac
      done
      """;

  /** What the prefix of a file name says about a command. */
  enum Kind {
    FIRST,
    PARALLEL_DRIVER,
    SERIAL_DRIVER,
    SINGLETON_DRIVER,
    ANYTIME,
    EVENTUALLY,
    FINALLY;

    private static Optional<Kind> of(String file) {
      return Arrays.stream(values())
          .filter(kind -> file.startsWith(kind.name().toLowerCase(Locale.ROOT) + "_"))
          .findFirst();
    }
  }

  /** A command and its name in the history. */
  record Command(Kind kind, String name, List<String> words) {}

  /** Returns the template of a single command, which runs before, during and after the faults. */
  static Template of(List<String> words) {
    Command command =
        new Command(Kind.PARALLEL_DRIVER, Printable.name(String.join(" ", words)), words);
    return new Template(
        Optional.of(command), List.of(command), List.of(), Optional.of(command), List.of());
  }

  /** Returns the command whose output {@link #choose} reads. */
  static List<String> listing(String folder) {
    return List.of("/bin/sh", "-c", LIST, "sh", folder);
  }

  /**
   * Chooses the commands of a seed from a template, or from a folder of templates.
   *
   * @throws ClusterException if nothing can run, or a command is not executable
   */
  static Template choose(String folder, String listing, long seed) {
    Map<String, List<Command>> templates = parse(folder, listing);
    List<Command> all = templates.values().stream().flatMap(List::stream).toList();
    if (all.size() > MAX_COMMANDS) {
      throw ClusterException.usage(
          "--tests: %s has more than %d commands.".formatted(folder, MAX_COMMANDS));
    }
    List<List<Command>> runnable =
        templates.values().stream().filter(each -> !driverSets(each).isEmpty()).toList();
    if (runnable.isEmpty()) {
      throw ClusterException.usage(
          "--tests: "
              + folder
              + " has no executable whose name begins with parallel_driver_, serial_driver_,"
              + " singleton_driver_ or anytime_; run a single command with -- COMMAND.");
    }
    Odometer choices = new Odometer(seed - 1);
    List<Command> commands = choices.next(runnable).orElseThrow();
    Optional<Command> last = choices.next(only(commands, Kind.EVENTUALLY, Kind.FINALLY));
    List<Command> drivers = choices.next(driverSets(commands)).orElseThrow();
    Optional<Command> first = choices.next(only(commands, Kind.FIRST));
    List<Command> anytime = only(commands, Kind.ANYTIME);
    List<Command> rest = new ArrayList<>(all);
    Stream.of(first.stream().toList(), drivers, anytime, last.stream().toList())
        .forEach(rest::removeAll);
    return new Template(first, drivers, anytime, last, rest.stream().map(Command::name).toList());
  }

  /** Returns the commands by their subfolder. A folder with commands of its own is one template. */
  private static Map<String, List<Command>> parse(String folder, String listing) {
    List<String> entries =
        Arrays.stream(listing.split("\0", -1)).filter(entry -> entry.length() > 1).toList();
    boolean isOne =
        entries.stream()
            .anyMatch(entry -> Kind.of(entry.substring(1)).isPresent() && !entry.contains("/"));
    Map<String, List<Command>> templates = new TreeMap<>();
    for (String entry : entries.stream().sorted().toList()) {
      String path = entry.substring(1);
      int file = path.indexOf('/') + 1;
      Optional<Kind> kind = Kind.of(path.substring(file));
      if (kind.isEmpty() || path.startsWith("helper_") || (isOne && file > 0)) {
        continue;
      }
      String program = (folder.startsWith("/") ? "" : "./") + folder + "/" + path;
      if (!entry.startsWith("x")) {
        throw ClusterException.usage(
            "--tests: %s in %s is not executable; use chmod +x, or rename it."
                .formatted(Printable.name(path), folder));
      }
      templates
          .computeIfAbsent(path.substring(0, file), _ -> new ArrayList<>())
          .add(new Command(kind.get(), Printable.name(path), List.of(program)));
    }
    return templates;
  }

  /** Returns the sets of drivers that may share a run. */
  private static List<List<Command>> driverSets(List<Command> commands) {
    List<List<Command>> sets = new ArrayList<>();
    only(commands, Kind.SINGLETON_DRIVER).forEach(singleton -> sets.add(List.of(singleton)));
    List<Command> others = only(commands, Kind.PARALLEL_DRIVER, Kind.SERIAL_DRIVER);
    if (!others.isEmpty() || (sets.isEmpty() && !only(commands, Kind.ANYTIME).isEmpty())) {
      sets.addFirst(others);
    }
    return sets;
  }

  private static List<Command> only(List<Command> commands, Kind... kinds) {
    return commands.stream().filter(each -> List.of(kinds).contains(each.kind())).toList();
  }

  /** Returns true if the only driver runs once. */
  boolean isSingleton() {
    return !only(drivers, Kind.SINGLETON_DRIVER).isEmpty();
  }

  /** Reads a number as one digit for each choice. */
  private static final class Odometer {

    private long rest;

    Odometer(long number) {
      rest = number;
    }

    <T> Optional<T> next(List<T> options) {
      if (options.isEmpty()) {
        return Optional.empty();
      }
      T chosen = options.get(Math.floorMod(rest, options.size()));
      rest = Math.floorDiv(rest, options.size());
      return Optional.of(chosen);
    }
  }
}
