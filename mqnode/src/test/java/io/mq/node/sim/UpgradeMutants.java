package io.mq.node.sim;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Feature;
import io.mq.node.raft.Configuration;
import io.mq.node.replica.Build;
import io.mq.node.sim.cluster.Invariants;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Profile;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.SortedSet;
import java.util.function.UnaryOperator;

/** Bugs in upgrades, which reach nodes that still run the older version. */
final class UpgradeMutants {

  private static final String LESSON = "a format is used when all members support it";

  private UpgradeMutants() {}

  static List<Mutant> all() {
    return List.of(
        builds("changes the format when a majority supports it", Profile.CRASH, ByMajority::new),
        builds("changes the format without asking learners", Profile.CHURN, WithoutLearners::new),
        builds("uses new commands before the format has changed", Profile.CRASH, TooSoon::new));
  }

  private static Mutant builds(String name, Profile profile, UnaryOperator<Build> change) {
    return new Mutant(
        name,
        LESSON,
        profile,
        () ->
            new Assembly() {
              @Override
              public Build build(Build sound) {
                return change.apply(sound);
              }
            });
  }

  /** A build that does everything right. */
  private static class Copy extends Build {
    private final Build sound;

    Copy(Build sound) {
      this.sound = sound;
    }

    @Override
    public int newestFormat() {
      return sound.newestFormat();
    }

    @Override
    public Feature feature(Command command) {
      return sound.feature(command);
    }
  }

  private static final class ByMajority extends Copy {
    ByMajority(Build sound) {
      super(sound);
    }

    @Override
    public boolean mayUpgrade(Configuration cluster, SortedSet<NodeId> supporting) {
      return Invariants.isMajority(cluster, supporting);
    }
  }

  private static final class WithoutLearners extends Copy {
    WithoutLearners(Build sound) {
      super(sound);
    }

    @Override
    public boolean mayUpgrade(Configuration cluster, SortedSet<NodeId> supporting) {
      return supporting.containsAll(cluster.voters());
    }
  }

  private static final class TooSoon extends Copy {
    TooSoon(Build sound) {
      super(sound);
    }

    @Override
    public Feature feature(Command command) {
      Feature feature = super.feature(command);
      boolean isOwn =
          feature.format() <= newestFormat() && !(command instanceof Command.ChangeFormat);
      return isOwn ? Feature.BASE : feature;
    }
  }
}
