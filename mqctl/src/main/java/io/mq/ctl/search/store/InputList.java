package io.mq.ctl.search.store;

import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The {@link Inputs} of a search one by one, so that a later call can say which has changed. It has
 * nothing from which the value of a variable or the contents of a file could be guessed.
 *
 * @param folder the current one
 * @param settings the command, the options and the images
 * @param variables the names of those that are set, and that the programs mention
 */
public record InputList(
    String folder, List<Setting> settings, List<String> variables, List<Source> files) {

  static final String FILE = "inputs.json";

  /** Begins the name of a setting that is no option. */
  static final String IMAGE = "the image of ";

  private static final int MAX_NAMED = 3;

  /** A name for people, such as {@code --confirm}, and a digest of the value. */
  public record Setting(String name, String digest) {}

  /** A file, and when it was last modified. */
  public record Source(String path, long bytes, long millis) {}

  /** Returns true if two searches have the same command line, whatever else differs. */
  boolean hasOptionsOf(InputList other) {
    return settings.stream()
        .allMatch(it -> it.name().startsWith(IMAGE) || other.settings.contains(it));
  }

  void write(Path search) throws IOException {
    LocalFiles.writeResult(search.resolve(FILE), Json.write(Json.fields(this)));
  }

  /** Returns that of a search; empty if it is damaged or missing. */
  static Optional<InputList> read(Path search) {
    try {
      return Optional.of(Json.parse(Files.readString(search.resolve(FILE))).as(InputList.class));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns a clause that says how an earlier search differs; empty if these lists do not show it.
   *
   * @param hasSameCommand whether the digests of the options, the folder and the variables match
   */
  Optional<String> describeChange(InputList old, boolean hasSameCommand) {
    List<String> changes =
        settings.stream()
            .distinct()
            .filter(it -> !old.settings.contains(it))
            .map(it -> it.name() + (old.hasSetting(it.name()) ? " has changed" : " is new"))
            .toList();
    if (changes.isEmpty() && !hasSameCommand && folder.equals(old.folder) && !variables.isEmpty()) {
      // A hash of each single value would tell which, but make it easier to guess.
      String which = variables.size() == 1 ? "the variable " : "one of the variables ";
      return Optional.of(which + String.join(", ", variables) + " is new or has another value");
    }
    List<String> all = changes.isEmpty() ? filesChangedSince(old) : changes;
    return all.isEmpty() ? Optional.empty() : Optional.of(Excerpt.some(all, MAX_NAMED));
  }

  private boolean hasSetting(String name) {
    return settings.stream().anyMatch(it -> it.name().equals(name));
  }

  /** Returns a clause for each file that is seen to differ, the latest first. */
  private List<String> filesChangedSince(InputList old) {
    Map<String, Source> before = old.byPath();
    // In a new checkout, all times differ.
    boolean timesTell = files.stream().anyMatch(it -> it.equals(before.get(it.path())));
    List<String> changes = new ArrayList<>();
    for (Source file :
        files.stream().sorted(Comparator.comparingLong(Source::millis).reversed()).toList()) {
      Source was = before.get(file.path());
      if (was == null) {
        changes.add(file.path() + " is new");
      } else if (was.bytes() != file.bytes() || (timesTell && was.millis() != file.millis())) {
        changes.add(file.path() + " has changed");
      }
    }
    goneSince(old).forEach(path -> changes.add(path + " is gone"));
    return changes;
  }

  /** Returns the paths of an earlier list that this one lacks. */
  List<String> goneSince(InputList old) {
    Map<String, Source> now = byPath();
    // Older releases listed harmless files too, and gave absolute paths outside the folder.
    return old.files.stream()
        .map(Source::path)
        .filter(path -> !now.containsKey(path) && !Inputs.HARMLESS.matcher(path).matches())
        .filter(path -> !(path.startsWith("/") && Files.exists(Path.of(path))))
        .toList();
  }

  private Map<String, Source> byPath() {
    return files.stream().collect(Collectors.toMap(Source::path, Function.identity(), (a, _) -> a));
  }
}
