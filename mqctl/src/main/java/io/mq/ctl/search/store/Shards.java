package io.mq.ctl.search.store;

import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.loop.Replay;
import io.mq.ctl.search.model.Shard;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The folders of the shards of one search, from which a whole search is made. */
public final class Shards {

  /** A shard, and its latest call. */
  private record Part(Path path, SearchHead head, Entry.Call call) {}

  private final List<Part> parts;

  private Shards(List<Part> parts) {
    this.parts = parts;
  }

  /** Returns true if a folder is that of a search, whatever it lacks. */
  public static boolean isSearch(Path folder) {
    return hasAny(folder, SearchFolder.STATE, SearchFolder.RESULT, SearchFolder.TRIALS);
  }

  private static boolean hasAny(Path folder, String... files) {
    return Stream.of(files).anyMatch(name -> Files.isRegularFile(folder.resolve(name)));
  }

  /**
   * Opens the shards among some folders. A pattern such as {@code runs/*} matches other folders
   * too, so this skips the link {@code latest}, the output of an earlier check, searches without
   * results, and the older folder of a shard that ran again after its inputs changed.
   *
   * @throws ClusterException unless the others are shards of one search
   */
  public static Shards open(List<Path> folders) throws IOException {
    // The name of a folder begins with its time.
    Map<Path, Path> distinct =
        new TreeMap<>(
            Comparator.comparing(Path::getFileName).thenComparing(Comparator.naturalOrder()));
    for (Path folder : folders) {
      if (hasAny(folder, SearchFolder.STATE, SearchFolder.RESULT)) {
        distinct.putIfAbsent(folder.toRealPath(), folder);
      }
    }
    List<Part> parts = new ArrayList<>();
    for (Path folder : distinct.values()) {
      SearchHead head = head(folder);
      if (!head.isMerged() || distinct.size() == 1) {
        parts.removeIf(older -> isReplaced(older.head(), head));
        parts.add(new Part(folder, head, lastCall(folder, head)));
      }
    }
    if (parts.isEmpty()) {
      throw ClusterException.usage(
          "none of these folders is that of a shard with results; name those.");
    }
    parts.sort(Comparator.comparingInt(it -> it.head().shard().number()));
    for (Part other : parts.subList(1, parts.size())) {
      requireOneSearch(parts.getFirst(), other);
    }
    return new Shards(parts);
  }

  /** With the same inputs, both count, because the older one may have a finding. */
  private static boolean isReplaced(SearchHead older, SearchHead newer) {
    return !older.shard().isWhole()
        && older.shard().equals(newer.shard())
        && !older.inputs().contents().equals(newer.inputs().contents());
  }

  private static SearchHead head(Path folder) {
    SearchHead head =
        SearchHead.read(folder)
            .orElseThrow(() ->
                ClusterException.usage(
                    "%s is missing or damaged; copy the whole folder of each shard."
                        .formatted(folder.resolve(SearchFolder.STATE))));
    if (head.isOld()) {
      throw ClusterException.usage(
          "%s is from a release that saved no trials; its verdict is in %s."
              .formatted(folder, SearchFolder.RESULT));
    }
    return head;
  }

  private static Entry.Call lastCall(Path folder, SearchHead head) throws IOException {
    List<Entry.Call> last = new ArrayList<>(1);
    try {
      head.log(folder)
          .read(
              "",
              entry -> {
                if (entry instanceof Entry.Call call) {
                  last.clear();
                  last.add(call);
                }
              });
    } catch (IOException e) {
      throw ClusterException.usage("cannot check " + folder + ": " + e.getMessage() + ".");
    }
    if (last.isEmpty()) {
      throw ClusterException.usage("cannot check " + folder + ": its search has not begun.");
    }
    return last.getFirst();
  }

  private static void requireOneSearch(Part one, Part other) {
    difference(one, other)
        .ifPresent(what -> {
          throw ClusterException.usage(
              "%s and %s are not shards of one search: %s."
                  .formatted(one.path(), other.path(), what));
        });
  }

  private static Optional<String> difference(Part one, Part other) {
    Shard own = one.head().shard();
    if (own.isWhole() || own.count() != other.head().shard().count()) {
      return Optional.of("one is %s, and the other %s".formatted(describe(one), describe(other)));
    }
    Optional<String> contents = one.head().inputs().contents();
    if (contents.isEmpty() || !contents.equals(other.head().inputs().contents())) {
      Optional<String> change =
          InputList.read(one.path())
              .flatMap(old ->
                  InputList.read(other.path()).flatMap(now -> now.describeChange(old, true)));
      return Optional.of(
          change.orElse("an option, a variable, a file or an image differs")
              + "; run each shard with the same command, in a clean checkout of the same commit");
    }
    if (!one.call().options().in(own).equals(other.call().options().in(own))) {
      return Optional.of("their options differ; give each shard the same ones");
    }
    return one.call().layout().equals(other.call().layout())
        ? Optional.empty()
        : Optional.of("their machines allow different faults; run all shards on one kind");
  }

  private static String describe(Part part) {
    Shard shard = part.head().shard();
    return shard.isWhole() ? "a whole search" : "shard " + shard;
  }

  /** Returns the call of a whole search with the options of these. */
  public Entry.Call call() {
    Entry.Call own = parts.getFirst().call();
    return new Entry.Call(own.layout(), own.options().in(Shard.WHOLE), own.accepted());
  }

  /** Returns the shards that no folder was named for. */
  public List<Shard> missing() {
    int count = parts.getFirst().head().shard().count();
    return IntStream.rangeClosed(1, count)
        .mapToObj(number -> new Shard(number, count))
        .filter(shard -> parts.stream().noneMatch(it -> it.head().shard().equals(shard)))
        .toList();
  }

  /**
   * Makes a whole search beside the first shard, which the command without {@code --shard} can
   * continue. It refers to the runs in the shards' folders, and changes nothing there.
   *
   * @param replay gets each of its entries
   */
  public SearchFolder merge(Replay replay) throws IOException {
    Part first = parts.getFirst();
    Path here = Path.of("").toRealPath();
    Path parent = first.path().toRealPath().getParent();
    Path runs = parent.startsWith(here) && !parent.equals(here) ? here.relativize(parent) : parent;
    // Only the contents of the inputs hold on another machine.
    Inputs inputs = new Inputs("", "", first.head().inputs().contents());
    SearchFolder whole = SearchFolder.ofShards(runs, inputs, first.head().salt().orElseThrow());
    Optional<InputList> list = InputList.read(first.path());
    if (list.isPresent()) {
      list.get().write(whole.path());
    }
    for (Part part : parts) {
      List<Entry> entries = new ArrayList<>();
      Path relative = whole.path().toRealPath().relativize(part.path().toRealPath());
      part.head().log(part.path()).read(relative + "/", entries::add);
      Entry shard = new Entry.OfShard(entries);
      whole.append(List.of(shard));
      replay.add(shard);
    }
    return whole;
  }
}
