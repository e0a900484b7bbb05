package io.mq.ctl.chaos.search.loop;

import io.mq.ctl.os.point.Point;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a search can do to a service. This file is all that the search knows about an outage: its
 * column in the table, its name in options, its faults, its words, and the points at which it fits.
 */
@SuppressWarnings("ImmutableEnumChecker") // Set.of and List.of are immutable
public enum Outage {
  KILL("was killed", Set.of(Trait.STOPS_NODE), new Fault("kill")) {
    @Override
    boolean fits(Point point) {
      return true;
    }
  },
  RESTART("was restarted", Set.of(Trait.STOPS_NODE), new Fault("terminate")),
  PAUSE("was paused", Set.of(), new Fault("pause")) {
    @Override
    boolean fits(Point point) {
      return true;
    }
  },
  /** The links between the nodes and those to the clients have faults of their own. */
  CUT_OFF("was cut off", Set.of(), new Fault("isolate"), new Fault("client-cut")),
  /** Requests still arrive, so that those who wait for their effects get a packet, and a reset. */
  RESET(
      "had its connections reset",
      Set.of(),
      new Fault("reset", Map.of("direction", "out")),
      new Fault("lost-reply")) {
    @Override
    boolean fits(Point point) {
      return point.kind() == Point.Kind.MESSAGE;
    }

    @Override
    public String phraseAtPoint() {
      return "had one connection reset";
    }
  },
  SLOW(
      "was slow",
      Set.of(),
      new Fault("delay", Map.of("delayMillis", "300")),
      new Fault("client-delay", Map.of("delayMillis", "300"))),
  POWER_LOSS(
      "lost power",
      Set.of(Trait.STOPS_NODE, Trait.NEEDS_DISK, Trait.SLOW_TO_END),
      new Fault("power-loss")) {
    @Override
    boolean fits(Point point) {
      return point.unsyncedBytes() > 0;
    }

    // These losses are about the files. Dead connections would only make each of them slow.
    @Override
    public Map<String, String> settingsBeyondTable() {
      return Map.of("tells", "all");
    }
  },
  /** The tests are told, since a test that waits for ever is no fault of the system. */
  VANISH(
      "vanished",
      Set.of(Trait.STOPS_NODE, Trait.NEEDS_CALLERS, Trait.SLOW_TO_END),
      new Fault("vanish", Map.of("tells", "clients"))),
  NEW_ADDRESS(
      "came back at a new address",
      Set.of(Trait.STOPS_NODE, Trait.NEEDS_CALLERS, Trait.SLOW_TO_END),
      new Fault("new-address")),
  LATE_START(
      "was down while the services that use it started",
      Set.of(Trait.STOPS_NODE, Trait.NEEDS_CALLERS),
      new Fault("late-start")) {
    @Override
    long beginMillis() {
      return 30_000;
    }
  },
  RECREATE("was recreated", Set.of(Trait.STOPS_NODE), new Fault("recreate")),
  LONG_STOP(
      "was down for long",
      Set.of(Trait.STOPS_NODE, Trait.NEEDS_CALLERS, Trait.SLOW_TO_END, Trait.LONG),
      new Fault("kill")),
  /** A client that has not noticed an outage spends no retries, so silence is no long refusal. */
  LONG_CUT(
      "was cut off for long",
      Set.of(Trait.NEEDS_CALLERS, Trait.SLOW_TO_END, Trait.LONG),
      new Fault("isolate"),
      new Fault("client-cut")),
  DISK_FAIL("had one sync fail", Trait.OF_DISK_ERRORS, new Fault("disk-fail")) {
    @Override
    boolean fits(Point point) {
      return point.syncs();
    }
  },
  DISK_FULL("found its disk full", Trait.OF_DISK_ERRORS, new Fault("disk-full")) {
    @Override
    boolean fits(Point point) {
      return point.grows();
    }
  };

  /** A kind of fault of a schedule, with its settings. */
  public record Fault(String kind, Map<String, String> settings) {
    Fault(String kind) {
      this(kind, Map.of());
    }
  }

  /** What follows from an outage for the cluster on which it is tried. */
  public enum Trait {
    STOPS_NODE,
    /** It tests the services that connect to the node, so there must be some. */
    NEEDS_CALLERS,
    /**
     * A sound client may need minutes to get over it: to notice a dead connection, to forget an
     * address, or to end the pause between two attempts.
     */
    SLOW_TO_END,
    /** It outlasts the retries of most clients. */
    LONG,
    /** It needs data in a volume, and a cluster under supervisors. */
    NEEDS_DISK,
    /** It fails a call, so it has no column. The program is then restarted; see {@link Manner}. */
    FAILS_CALL;

    private static final Set<Trait> OF_DISK_ERRORS = Set.of(STOPS_NODE, NEEDS_DISK, FAILS_CALL);
  }

  private final String word = name().toLowerCase(Locale.ROOT).replace('_', '-');
  private final String phrase;
  private final Set<Trait> traits;
  private final List<Fault> faults;

  Outage(String phrase, Set<Trait> traits, Fault... faults) {
    this.phrase = phrase;
    this.traits = traits;
    this.faults = List.of(faults);
  }

  /** Returns the outages that have a column in the table. */
  public static List<Outage> columns() {
    return Stream.of(values()).filter(each -> !each.has(Trait.FAILS_CALL)).toList();
  }

  /** Returns the columns, beginning with those that trigger the most bugs in public reports. */
  static List<Outage> likeliestFirst() {
    List<Outage> first = List.of(KILL, VANISH, LATE_START, NEW_ADDRESS, RESET, LONG_STOP, LONG_CUT);
    return Stream.concat(first.stream(), columns().stream()).distinct().toList();
  }

  /** Returns the settings of its first fault in a move that is no cell. */
  public Map<String, String> settingsBeyondTable() {
    return Map.of();
  }

  /** Returns the longest time that its fault may need to take effect. */
  long beginMillis() {
    return 0;
  }

  /** Returns the outages that fit a point, with the pause last, because it fits them all. */
  public static List<Outage> at(Point point) {
    return Stream.of(values())
        .filter(each -> each.fits(point))
        .sorted(Comparator.comparing(PAUSE::equals))
        .toList();
  }

  /** Returns true if it can strike at a point. */
  boolean fits(Point point) {
    return false;
  }

  /** Returns its name in options and results. */
  public String word() {
    return word;
  }

  /** Returns what it does, for a sentence about a node. */
  public String phrase() {
    return phrase;
  }

  public String phraseAtPoint() {
    return phrase;
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  /** Returns its faults. A cell gets all that fit the system, and any other move the first. */
  public List<Fault> faults() {
    return faults;
  }

  /** Returns the column that does the same to a node at no particular point. */
  Outage column() {
    return has(Trait.FAILS_CALL) ? KILL : this;
  }
}
