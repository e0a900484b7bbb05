package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.faults.OutagePart.Lasts;
import io.mq.ctl.chaos.faults.OutagePart.Meets;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.faults.OutagePart.Returns;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Four answers, whether or not an outage has them. */
public record Combination(Open open, Meets meets, Lasts lasts, Returns returns) {
  /**
   * Returns the pairs of answers of all combinations that can happen, and show something of their
   * own.
   */
  public static List<List<OutagePart>> pairs() {
    Set<List<OutagePart>> pairs = new LinkedHashSet<>();
    for (Open open : Open.values()) {
      for (Meets meets : Meets.values()) {
        for (Lasts lasts : Lasts.values()) {
          Stream.of(Returns.values())
              .map(returns -> new Combination(open, meets, lasts, returns))
              .filter(it -> it.isPossible() && !it.isMasked())
              .forEach(it -> it.addPairs(pairs));
        }
      }
    }
    return List.copyOf(pairs);
  }

  private void addPairs(Set<List<OutagePart>> pairs) {
    List<OutagePart> parts = List.of(open, meets, lasts, returns);
    for (int i = 0; i < parts.size(); i++) {
      for (OutagePart other : parts.subList(0, i)) {
        pairs.add(List.of(other, parts.get(i)));
      }
    }
  }

  private boolean isPossible() {
    boolean lives = returns == Returns.AS_IT_WAS;
    return switch (open) {
      case CLOSED, DRAINED -> !lives && (meets == Meets.REFUSAL || meets == Meets.SILENCE);
      case SILENT -> meets == Meets.SILENCE;
      case FROZEN -> meets == Meets.THE_SAME;
      case RESET, SLOW -> lives && meets == Meets.THE_SAME;
      // Clients count both statuses as one failure of a request, so each has its usual length.
      case KEPT -> lives && meets == (lasts == Lasts.SECONDS ? Meets.HTTP_429 : Meets.HTTP_503);
    };
  }

  private boolean isMasked() {
    boolean isPlain = lasts == Lasts.SECONDS && returns != Returns.AT_NEW_ADDRESS;
    // A client that has just started has no connection, and no address to forget.
    boolean lacksState =
        lasts == Lasts.FROM_THE_START
            && (returns == Returns.AT_NEW_ADDRESS || (open != Open.CLOSED && open != Open.KEPT));
    // A client that only waits spends no retries and uses no address. Its timeout makes that
    // silence.
    boolean onlyWaits = (open == Open.FROZEN || open == Open.SLOW) && !isPlain;
    // After its goodbye, a drained service is like a killed one.
    boolean isLikeKill = open == Open.DRAINED && !(isPlain && meets == Meets.REFUSAL);
    // Lost files hide whatever else went wrong, so they go only with their usual cause.
    boolean hidesTheRest =
        (returns == Returns.WITH_ONLY_VOLUMES && open != Open.DRAINED)
            || (returns == Returns.WITH_ONLY_SYNCED && !(isPlain && open == Open.SILENT));
    return lacksState || onlyWaits || isLikeKill || hidesTheRest;
  }
}
