package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Exit;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The rules about nodes that have ended by themselves. */
final class ExitRules {
  /** SIGHUP, SIGINT, SIGKILL and SIGTERM, which another process or the kernel has sent. */
  private static final Set<Integer> FROM_OUTSIDE = Set.of(129, 130, 137, 143);

  private static final long START_NANOS = TimeUnit.SECONDS.toNanos(5);

  private ExitRules() {}

  /** What fails after such an end is not the system's doing. */
  static Stream<Doubt> foreignEnd(Facts facts) {
    return Stream.concat(
            facts.evidence().all(Exit.class).stream().filter(Exit::holdsTests),
            facts.lastingExits().stream().filter(exit -> FROM_OUTSIDE.contains(exit.code())))
        .map(Doubt.ForeignEnd::new);
  }

  /**
   * A node that refuses the files that a fault has left it is a matter for {@link ComebackRules}.
   */
  static Stream<Objection> stayedDown(Facts facts) {
    return facts.lastingExits().stream()
        .filter(exit -> !facts.disks().refusing().containsKey(exit.node()))
        .map(exit -> {
          boolean isBeforeFaults = facts.spansUntil(exit.time()).isEmpty();
          return isBeforeFaults || exit.code() == 0 || facts.hasEscape()
              ? new Doubt.StayedDown(exit, isBeforeFaults)
              : first(facts).orElseThrow();
        });
  }

  /** Returns the first exit after which a node stayed down, which may have caused the others. */
  static Optional<Failure> first(Facts facts) {
    return facts.evidence().all(Exit.class).stream()
        .filter(exit -> !exit.isRestarted())
        .min(Comparator.comparingLong(Exit::time))
        .map(exit -> new Failure.Exited(exit, isAtStart(facts, exit)));
  }

  private static boolean isAtStart(Facts facts, Exit exit) {
    return facts.spans().stream()
        .filter(fault -> facts.disks().hasRestarted(fault) && fault.victims().contains(exit.node()))
        .anyMatch(fault -> fault.overlaps(exit.time() - START_NANOS, exit.time()));
  }
}
