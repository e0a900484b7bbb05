package io.mq.ctl.search.plan;

import io.mq.ctl.chaos.evidence.Cued;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Move;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans what breaks consensus: each situation briefly, and then in longer passes with other
 * choices.
 */
record Storms(Knowledge known) {

  private static final List<Long> PASS_MILLIS = List.of(6_000L, 15_000L, 30_000L);

  /** Only some tries win a race, and each takes several elections. */
  private static final long RACE_MILLIS = 24_000;

  List<Attempt> attempts() {
    List<Attempt> attempts = new ArrayList<>();
    for (int pass = 0; pass < PASS_MILLIS.size() && known.baseline.hasRoles(); pass++) {
      for (Situation situation : known.layout.situations()) {
        String name = situation.storm();
        if (isWanted(situation)) {
          attempts.add(
              new Attempt(
                  name + Attempt.SECOND.repeat(pass),
                  "",
                  pass < PASS_MILLIS.size() - 1 ? Attempt.Share.STORMS : Attempt.Share.LONG_STORMS,
                  List.of(
                      Move.of(
                          new Move.Storm(situation, pass + 1L),
                          Math.max(PASS_MILLIS.get(pass), situation.isRace() ? RACE_MILLIS : 0))),
                  known.targets(),
                  pass == 0 ? "" : name));
        }
      }
    }
    // Each further storm would wait a minute for a primary that nothing ever replaces.
    List<Cued.Stormed> cuts =
        known
            .storms()
            .filter(it -> it.situation() == Situation.CUT_LEADER && it.tries() > 0)
            .toList();
    if (!cuts.isEmpty() && cuts.stream().allMatch(it -> it.elections() == 0)) {
      attempts.removeIf(
          it ->
              known.ledger.runs(it.key()) == 0
                  && it.situation().outages().containsAll(Situation.CUT_LEADER.outages()));
    }
    return attempts;
  }

  /** A storm may hit any node, so a fault that is skipped for one rules it out. */
  private boolean isWanted(Situation situation) {
    return known.options.selection().includes(situation)
        && situation.outages().stream()
            .allMatch(
                outage ->
                    (known.baseline.canSupervise() || !outage.needsDisk())
                        && known.layout.targets().stream()
                            .noneMatch(it -> known.options.selection().skips(it, outage)));
  }
}
