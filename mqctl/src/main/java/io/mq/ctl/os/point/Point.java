package io.mq.ctl.os.point;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Something that a node is about to do.
 *
 * @param name begins with one of the verbs of its {@link Kind}. Schedules and accepted entries have
 *     it, so its form is fixed
 * @param syncs whether the call syncs a file, and so can fail as a sync does
 * @param grows whether it needs space on the disk
 * @param unsyncedBytes roughly what a power loss would drop now; a changed name counts as one
 * @param syncedBytes how much the call syncs, and so loses if it fails
 */
public record Point(
    String name, boolean syncs, boolean grows, long unsyncedBytes, long syncedBytes) {

  /** Creates a point that syncs no bytes. */
  public Point(String name, boolean syncs, boolean grows, long unsyncedBytes) {
    this(name, syncs, grows, unsyncedBytes, 0);
  }

  /** What a point is about. */
  public enum Kind {
    FILE("create", "write", "resize", "sync", "rename", "link", "unlink", "mkdir", "rmdir"),
    MESSAGE("request", "reply", "continue"),
    LOG("log");

    /** The kind of each packet and each call is looked up. */
    private static final Map<String, Kind> BY_VERB =
        Arrays.stream(values())
            .flatMap(kind -> kind.verbs.stream().map(verb -> Map.entry(verb, kind)))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> verbs;

    Kind(String... verbs) {
      this.verbs = List.of(verbs);
    }

    /** Returns the kind of a name or a pattern, by its first word. */
    public static Optional<Kind> of(String name) {
      return Optional.ofNullable(BY_VERB.get(verbOf(name)));
    }

    static List<String> allVerbs() {
      return Arrays.stream(values()).flatMap(kind -> kind.verbs.stream()).toList();
    }
  }

  /** Returns a point that is no call on the node's data. */
  public static Point named(String name) {
    return new Point(name, false, false, 0);
  }

  /** Returns the first word of its name. */
  public String verb() {
    return verbOf(name);
  }

  private static String verbOf(String name) {
    int blank = name.indexOf(' ');
    return blank < 0 ? name : name.substring(0, blank);
  }

  public Kind kind() {
    return Kind.of(name).orElseThrow();
  }

  /** Returns this point with all that was true at another of its occurrences. */
  public Point merge(Point other) {
    return new Point(
        name,
        syncs || other.syncs,
        grows || other.grows,
        Math.max(unsyncedBytes, other.unsyncedBytes),
        Math.max(syncedBytes, other.syncedBytes));
  }

  /** Returns true for the first call on a kind of file, which comes once for each start. */
  public boolean isOfStart() {
    return name.endsWith(" after start");
  }

  /** Returns the name of this point; if the point is a message, its receiver is renamed. */
  public String withReceiver(UnaryOperator<String> rename) {
    int receiver = name.lastIndexOf(' ') + 1;
    return Kind.of(name).equals(Optional.of(Kind.MESSAGE))
        ? name.substring(0, receiver) + rename.apply(name.substring(receiver))
        : name;
  }

  public boolean isToClient() {
    return name.endsWith(" to client");
  }

  /** Returns the pattern for the same call, whichever call on that file came before it. */
  public String afterAnyCall() {
    return name.replaceFirst(" after \\w+$", " after");
  }

  public Point renamed(String other) {
    return new Point(other, syncs, grows, unsyncedBytes, syncedBytes);
  }
}
