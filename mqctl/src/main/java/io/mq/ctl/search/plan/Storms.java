package io.mq.ctl.search.plan;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.faults.DiskFaults;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.PartitionFaults;
import io.mq.ctl.chaos.faults.ProcessFaults;
import io.mq.ctl.chaos.faults.Sight;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Place;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Plans what breaks consensus: each situation briefly, and then in longer passes with other
 * choices.
 */
record Storms(Knowledge known) {

  private static final List<Long> PASS_MILLIS = List.of(6_000L, 15_000L, 30_000L);

  /** Only some tries win a race, and each takes several elections. */
  private static final long RACE_MILLIS = 24_000;

  /** This is shorter than a repeat, so that the repeat gets to all tries of the first trial. */
  private static final long RANDOM_MILLIS = 20_000;

  /**
   * After the first pass, a new variant of the random storm comes before every so many situations.
   */
  private static final int SCRIPTS_PER_RANDOM = 2;

  /**
   * The first pass has shown which situations are rare, and so many more variants then aim at them.
   */
  private static final int EARLY_RANDOMS = 2;

  /** About as many as a random storm has the time for. */
  private static final int MAX_AIMS = 3;

  List<Attempt> attempts() {
    List<Attempt> attempts = new ArrayList<>();
    int randoms = 0;
    for (int pass = 0; pass < PASS_MILLIS.size() && known.baseline.hasRoles(); pass++) {
      List<Situation> situations = known.layout.situations();
      for (int i = 0; pass == 1 && i < EARLY_RANDOMS; i++) {
        attempts.add(random(pass, ++randoms));
      }
      for (int i = 0; i < situations.size(); i++) {
        boolean isRandom = situations.get(i) == Situation.RANDOM;
        if (pass == 0 ? isRandom : i % SCRIPTS_PER_RANDOM == 0) {
          attempts.add(random(pass, ++randoms));
        }
        if (!isRandom) {
          attempts.add(scripted(situations.get(i), pass));
        }
      }
    }
    attempts.removeIf(it -> !isWanted(it.situation()));
    // Each further storm would wait a minute for a primary that nothing ever replaces.
    List<Cued.Stormed> cuts =
        known
            .storms()
            .filter(it -> it.situation() == Situation.CUT_LEADER && it.tries() > 0)
            .toList();
    if (!cuts.isEmpty() && cuts.stream().allMatch(it -> it.elections() == 0)) {
      attempts.removeIf(it ->
          known.ledger.runs(it.key()) == 0
              && it.situation().outages().containsAll(Situation.CUT_LEADER.outages()));
    }
    return attempts;
  }

  private Attempt scripted(Situation situation, int pass) {
    long millis = Math.max(PASS_MILLIS.get(pass), situation.isRace() ? RACE_MILLIS : 0);
    return attempt(new Move.Storm(situation, pass + 1L), pass, millis);
  }

  private Attempt random(int pass, int variant) {
    // Power losses need supervisors, which slow the nodes down, so only some variants have them.
    boolean losesPower = variant % 3 == 0 && known.layout.situations().contains(Situation.BLACKOUT);
    List<String> steps =
        StormFault.STEP_KINDS.stream()
            .filter(it -> !StormFault.losesPower(it) || losesPower)
            .filter(it -> !it.equals(ProcessFaults.KILL) || known.layout.keepsData())
            .filter(it -> it.equals(PartitionFaults.PARTITION) || isAllowed(StormFault.outage(it)))
            .map(FaultKind::name)
            .toList();
    return attempt(
        new Move.Storm(Situation.RANDOM, variant, Optional.of(steps), aims(variant, steps)),
        pass,
        RANDOM_MILLIS);
  }

  /**
   * Returns the possible situations that the storms have reached least. The schedule of a trial
   * names them, so its repeats aim at the same ones. Variants that run side by side begin at
   * different ones.
   */
  private List<Sight> aims(int variant, List<String> steps) {
    List<Sight> rarest =
        Cued.Stormed.sum(known.storms().toList()).stream()
            .filter(it ->
                it.sight() == Sight.TORN_WRITE
                    ? steps.contains(DiskFaults.TORN_TAIL.name())
                    : it.isPossible())
            .sorted(Comparator.comparingInt(Sight.Count::times))
            .limit(MAX_AIMS)
            .map(Sight.Count::sight)
            .collect(Collectors.toCollection(ArrayList::new));
    Collections.rotate(rarest, 1 - variant);
    return List.copyOf(rarest);
  }

  private Attempt attempt(Move.Storm storm, int pass, long millis) {

    return new Attempt(
        AttemptId.of(new Place.Storm(storm.situation())).inPass((int) storm.variant()),
        pass < PASS_MILLIS.size() - 1 ? Attempt.Share.STORMS : Attempt.Share.LONG_STORMS,
        List.of(Move.of(storm, millis)),
        known.targets());
  }

  private boolean isWanted(Situation situation) {
    return known.layout.situations().contains(situation)
        && known.options.selection().includes(situation)
        && situation.outages().stream().allMatch(this::isAllowed);
  }

  /** A storm may hit any node, so a fault that is skipped for one rules it out. */
  private boolean isAllowed(Outage outage) {
    return (known.baseline.canSupervise() || !outage.needsDisk())
        && known.layout.targets().stream()
            .noneMatch(it -> known.options.selection().skips(it, outage));
  }
}
