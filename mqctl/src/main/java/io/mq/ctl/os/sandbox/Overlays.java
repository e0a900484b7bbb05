package io.mq.ctl.os.sandbox;

import io.mq.shared.json.Json;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Where a machine has overlays. It is saved at each boot, so that mqctl can tell what a node has
 * changed of the user's files from what lies in folders that were its own from the start.
 *
 * @param folders those of this machine whose changes go to the machine's own files
 * @param entries all paths of its layout, at which an overlay ends
 */
public record Overlays(List<String> folders, List<String> entries) {

  private static final String FILE = "overlays.json";
  private static final int MAX_VISITS = 100_000;

  /** Every node writes its own of these, and none relies on those of another. */
  private static final String CACHE = "\\..*|__pycache__";

  private static final String LOG = "(?s).*\\.(log|out)";

  void write(Path machine) throws IOException {
    Files.writeString(machine.resolve(FILE), Json.write(Json.fields(this)));
  }

  /** Returns the files of this machine that a node has written, except for caches and logs. */
  public static SortedSet<Path> changedFiles(Path machine) throws IOException {
    if (!Files.exists(machine.resolve(FILE))) {
      return new TreeSet<>();
    }
    Overlays saved = Json.parse(Files.readString(machine.resolve(FILE))).as(Overlays.class);
    Search search = new Search(machine.resolve(Entrance.ROOT), Set.copyOf(saved.entries));
    saved.folders.forEach(folder -> search.visit(Path.of(folder)));
    return search.found;
  }

  private static final class Search {
    private final Path store;
    private final Set<String> ends;
    private final SortedSet<Path> found = new TreeSet<>();
    private int visits;

    Search(Path store, Set<String> ends) {
      this.store = store;
      this.ends = ends;
    }

    void visit(Path path) {
      Path own = Path.of(store + File.separator + path);
      String name = path.getFileName().toString();
      if (Files.isRegularFile(own, LinkOption.NOFOLLOW_LINKS) && !name.matches(LOG)) {
        found.add(path);
      } else if (Files.isDirectory(own, LinkOption.NOFOLLOW_LINKS) && !name.matches(CACHE)) {
        String[] names = own.toFile().list();
        for (String each : names == null ? new String[0] : names) {
          if (++visits <= MAX_VISITS && !ends.contains(path.resolve(each).toString())) {
            visit(path.resolve(each));
          }
        }
      }
    }
  }
}
