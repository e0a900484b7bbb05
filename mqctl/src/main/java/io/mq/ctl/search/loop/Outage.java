package io.mq.ctl.search.loop;

import io.mq.ctl.point.Point;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a search can do to a service. This file is all that the search knows about an outage: its
 * column in the table, its name in options, its faults, its words, and the points at which it fits.
 */
@SuppressWarnings("ImmutableEnumChecker") // Set.of and List.of are immutable
public enum Outage {
  KILL("was killed", Set.of(Trait.STOPS_NODE), new Fault("kill")) {
    // A kill before a sync leaves the same files as one after it.
    @Override
    OptionalInt rankAt(Point point) {
      return OptionalInt.of(point.syncs() ? 9 : 0);
    }
  },
  RESTART("was restarted", Set.of(Trait.STOPS_NODE), new Fault("terminate")),
  PAUSE("was paused", Set.of(), new Fault("pause")) {
    @Override
    OptionalInt rankAt(Point point) {
      return OptionalInt.of(5);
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
    OptionalInt rankAt(Point point) {
      return rankIf(point.kind() == Point.Kind.MESSAGE, 4);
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
  POWER_LOSS("lost power", Set.of(Trait.STOPS_NODE, Trait.NEEDS_DISK), new Fault("power-loss")) {
    @Override
    OptionalInt rankAt(Point point) {
      return rankIf(point.unsyncedBytes() > 0, 1);
    }
  },
  DISK_FAIL("had one sync fail", Trait.OF_DISK_ERRORS, new Fault("disk-fail")) {
    @Override
    OptionalInt rankAt(Point point) {
      return rankIf(point.syncs(), 2);
    }
  },
  DISK_FULL("found its disk full", Trait.OF_DISK_ERRORS, new Fault("disk-full")) {
    @Override
    OptionalInt rankAt(Point point) {
      return rankIf(point.grows(), 3);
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
    /** It needs data in a volume, and a cluster under supervisors. */
    NEEDS_DISK,
    /** It fails one call, so it has no column. The program runs on for a moment, and is killed. */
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

  /** Returns the outages that fit a point, the likeliest to find something first. */
  public static List<Outage> at(Point point) {
    return Stream.of(values())
        .filter(each -> each.rankAt(point).isPresent())
        .sorted(Comparator.comparingInt(each -> each.rankAt(point).orElseThrow()))
        .toList();
  }

  /** Returns its place among the outages at a point; empty if it does not fit there. */
  OptionalInt rankAt(Point point) {
    return OptionalInt.empty();
  }

  private static OptionalInt rankIf(boolean fits, int rank) {
    return fits ? OptionalInt.of(rank) : OptionalInt.empty();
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
