package io.mq.ctl.chaos.faults;

import static io.mq.ctl.chaos.faults.OutagePart.Lasts.FROM_THE_START;
import static io.mq.ctl.chaos.faults.OutagePart.Lasts.OVER_A_MINUTE;
import static io.mq.ctl.chaos.faults.OutagePart.Lasts.SECONDS;
import static io.mq.ctl.chaos.faults.OutagePart.Meets.HTTP_429;
import static io.mq.ctl.chaos.faults.OutagePart.Meets.HTTP_503;
import static io.mq.ctl.chaos.faults.OutagePart.Meets.REFUSAL;
import static io.mq.ctl.chaos.faults.OutagePart.Meets.SILENCE;
import static io.mq.ctl.chaos.faults.OutagePart.Meets.THE_SAME;
import static io.mq.ctl.chaos.faults.OutagePart.Returns.AS_IT_WAS;
import static io.mq.ctl.chaos.faults.OutagePart.Returns.AT_NEW_ADDRESS;
import static io.mq.ctl.chaos.faults.OutagePart.Returns.RESTARTED;
import static io.mq.ctl.chaos.faults.OutagePart.Returns.WITH_ONLY_SYNCED;
import static io.mq.ctl.chaos.faults.OutagePart.Returns.WITH_ONLY_VOLUMES;

import io.mq.ctl.chaos.faults.OutagePart.Lasts;
import io.mq.ctl.chaos.faults.OutagePart.Meets;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.faults.OutagePart.Returns;
import io.mq.ctl.os.disk.DiskError;
import io.mq.ctl.os.point.Point;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What can happen to a service: a name from life for one answer to each of four questions. All else
 * follows from those answers, and each is the {@link #kind} of the catalog that has its name.
 *
 * <p>The list covers each pair of answers that can occur together and do not mask each other, which
 * a test checks. The plainest outages come first.
 */
@SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
public enum Outage {
  KILL(Open.CLOSED, REFUSAL, SECONDS, RESTARTED),
  RESTART(Open.DRAINED, REFUSAL, SECONDS, RESTARTED),
  PAUSE(Open.FROZEN, THE_SAME, SECONDS, AS_IT_WAS),
  CUT_OFF(Open.SILENT, SILENCE, SECONDS, AS_IT_WAS),
  RESET(Open.RESET, THE_SAME, SECONDS, AS_IT_WAS),
  SLOW(Open.SLOW, THE_SAME, SECONDS, AS_IT_WAS),
  POWER_LOSS(Open.SILENT, SILENCE, SECONDS, WITH_ONLY_SYNCED),
  VANISH(Open.SILENT, SILENCE, SECONDS, RESTARTED),
  NEW_ADDRESS(Open.CLOSED, REFUSAL, SECONDS, AT_NEW_ADDRESS),
  LATE_START(Open.CLOSED, REFUSAL, FROM_THE_START, RESTARTED),
  RECREATE(Open.DRAINED, REFUSAL, SECONDS, WITH_ONLY_VOLUMES),
  LONG_STOP(Open.CLOSED, REFUSAL, OVER_A_MINUTE, RESTARTED),
  LONG_CUT(Open.SILENT, SILENCE, OVER_A_MINUTE, AS_IT_WAS),
  LONG_RESET(Open.RESET, THE_SAME, OVER_A_MINUTE, AS_IT_WAS),
  REBOOT(Open.CLOSED, SILENCE, SECONDS, RESTARTED),
  HANG(Open.FROZEN, THE_SAME, SECONDS, RESTARTED),
  LATE_BOOT(Open.CLOSED, SILENCE, FROM_THE_START, RESTARTED),
  RESCHEDULE(Open.CLOSED, SILENCE, OVER_A_MINUTE, AT_NEW_ADDRESS),
  FAILOVER(Open.SILENT, SILENCE, SECONDS, AT_NEW_ADDRESS),
  OVERLOADED(Open.KEPT, HTTP_429, SECONDS, AS_IT_WAS),
  MAINTENANCE(Open.KEPT, HTTP_503, OVER_A_MINUTE, AS_IT_WAS),
  WARMING_UP(Open.KEPT, HTTP_503, FROM_THE_START, AS_IT_WAS),
  DISK_FAIL(DiskError.SYNC_DROPS_BYTES),
  DISK_FULL(DiskError.FULL_ONCE);

  /** How long the long outages last by default. */
  public static final long LONG_MILLIS = 65_000;

  /** The wait for a caller's first attempt. It may connect only when it gets a request. */
  static final long ATTEMPT_MILLIS = 30_000;

  private final String word = name().toLowerCase(Locale.ROOT).replace('_', '-');
  private final List<OutagePart> parts;
  private final Optional<DiskError> error;

  Outage(Open open, Meets meets, Lasts lasts, Returns returns) {
    parts = List.of(open, meets, lasts, returns);
    error = Optional.empty();
  }

  /** A call on a file fails, and the program is then killed and started again. */
  Outage(DiskError error) {
    parts = List.of(Open.CLOSED, REFUSAL, SECONDS, RESTARTED);
    this.error = Optional.of(error);
  }

  /** Returns the outages that need no point, and so are in the table of a search. */
  public static List<Outage> ofTable() {
    return Stream.of(values()).filter(each -> each.error.isEmpty()).toList();
  }

  /** Returns the same, beginning with those that trigger the most bugs in public reports. */
  public static List<Outage> likeliestFirst() {
    Stream<Outage> first =
        Stream.of(KILL, VANISH, LATE_START, NEW_ADDRESS, RESET, OVERLOADED, REBOOT, HANG);
    return Stream.concat(first, ofTable().stream()).distinct().toList();
  }

  /** Returns the outages that are tried at a point, whatever its service is. */
  public static List<Outage> at(Point point) {
    return atAnyPoint().stream().filter(each -> each.fits(point)).toList();
  }

  /** Returns true if a search tries it at some points. It restarts a service only at requests. */
  public boolean isTriedAtPoints() {
    return this == RESTART || atAnyPoint().contains(this);
  }

  private static List<Outage> atAnyPoint() {
    return List.of(KILL, RESET, POWER_LOSS, DISK_FAIL, DISK_FULL, PAUSE);
  }

  /** Returns false if it would have nothing to act on at a point. */
  public boolean fits(Point point) {
    return switch (this) {
      case RESET -> point.kind() == Point.Kind.MESSAGE;
      case POWER_LOSS -> point.unsyncedBytes() > 0;
      case DISK_FAIL -> point.syncs();
      case DISK_FULL -> point.grows();
      default -> true;
    };
  }

  public boolean has(OutagePart part) {
    return parts.contains(part);
  }

  /** Returns its name in options and results. */
  public String word() {
    return word;
  }

  /** Returns the usual form of the error with which it fails a call, if it does. */
  public Optional<DiskError> error() {
    return error;
  }

  /** Returns the status with which a stand-in answers HTTP, if one does. */
  public Optional<Integer> status() {
    return Optional.of(has(HTTP_429) ? 429 : 503).filter(_ -> has(HTTP_429) || has(HTTP_503));
  }

  /** Returns true if the service or its callers are new processes afterwards. */
  public boolean stopsNodes() {
    return !has(AS_IT_WAS) || has(FROM_THE_START);
  }

  /**
   * Returns true if the service ends, and its machine does not tell the callers that it is down.
   */
  public boolean endsInSilence() {
    return !has(AS_IT_WAS) && !has(REFUSAL);
  }

  /** Returns true if the callers keep connections to a process that is gone. */
  public boolean leavesDeadConnections() {
    return endsInSilence() && !has(Open.CLOSED);
  }

  /** Returns true if it needs data in a volume, and a cluster under supervisors. */
  public boolean needsDisk() {
    return has(WITH_ONLY_SYNCED) || error.isPresent();
  }

  /** Returns true if it differs from a plainer outage only for the services that call this one. */
  public boolean needsCallers() {
    return has(OVER_A_MINUTE) || (isOwnFault() && !has(WITH_ONLY_VOLUMES));
  }

  /**
   * Returns true if a sound client may need minutes to get over it: to notice a dead connection, to
   * forget an address, or to end the pause between two attempts.
   */
  public boolean isSlowToEnd() {
    return leavesDeadConnections() || has(AT_NEW_ADDRESS) || has(OVER_A_MINUTE);
  }

  /** Returns true for the outages that each team asks about first. */
  public boolean isEveryday() {
    return List.of(KILL, RESTART, PAUSE, CUT_OFF).contains(this);
  }

  /**
   * Returns true if its callers wait, and it ends before their timeouts do. What they do after a
   * timeout then shows only in a longer form, unless the list has one.
   */
  public boolean endsBeforeTimeouts() {
    return (has(Open.FROZEN) || has(SILENCE))
        && !needsDisk()
        && !has(AT_NEW_ADDRESS)
        && Stream.of(values())
            .filter(it -> it.has(OVER_A_MINUTE))
            .noneMatch(
                it -> it.parts.stream().allMatch(part -> has(part) || part == OVER_A_MINUTE));
  }

  /** Returns the longest time that it may need to take effect. */
  public long beginMillis() {
    return has(FROM_THE_START) ? ATTEMPT_MILLIS : 0;
  }

  /** Returns the outage of the table that does the same to a node at no particular point. */
  public Outage unaimed() {
    return error.isPresent() ? KILL : this;
  }

  /** Returns the outages at points that do to the work in flight what this one does. */
  public List<Outage> aimed() {
    if (!has(AS_IT_WAS)) {
      return needsDisk() || this == RESTART ? List.of(this, KILL) : List.of(KILL);
    }
    return List.of(has(Open.RESET) || has(Open.KEPT) ? RESET : PAUSE);
  }

  /** Returns true if {@link MachineFaults} builds its kind from its parts. */
  boolean isOwnFault() {
    boolean isPlain = has(AS_IT_WAS) ? status().isEmpty() : has(RESTARTED) && has(REFUSAL);
    return has(FROM_THE_START) || !(isPlain || needsDisk());
  }

  public FaultKind kind() {
    return FaultCatalog.find(word).orElseThrow();
  }

  /**
   * Returns the outage that does all that a kind of fault does to a node, and perhaps more. A
   * search that skips {@code cut-off} must not partition the node either.
   */
  public static Optional<Outage> including(String kind) {
    return switch (kind) {
      case "terminate" -> Optional.of(RESTART);
      case "isolate", "block", "partition", "one-way", "client-cut" -> Optional.of(CUT_OFF);
      case "delay", "client-delay" -> Optional.of(SLOW);
      case "link-reset", "lost-reply" -> Optional.of(RESET);
      default -> Stream.of(values()).filter(it -> it.word.equals(kind)).findFirst();
    };
  }
}
