package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.faults.OutagePart.Returns;
import java.util.Locale;
import java.util.stream.Stream;

/** The faults from which the random storm draws its steps, the mildest first. */
public enum StepFault {
  DELAY,
  ONE_WAY,
  PARTITION,
  PAUSE,
  KILL,
  POWER_LOSS;

  /** Returns the outage by which a search selects it. */
  public Outage outage() {
    return switch (this) {
      case DELAY -> Outage.plainest(Open.SLOW);
      case ONE_WAY, PARTITION -> Outage.plainest(Open.SILENT);
      case PAUSE -> Outage.plainest(Open.FROZEN);
      case KILL -> Outage.plainest(Open.CLOSED);
      case POWER_LOSS -> Outage.plainest(Returns.WITH_ONLY_SYNCED);
    };
  }

  public boolean isOfProcess() {
    return this == PAUSE || outage().stopsNodes();
  }

  static StepFault parse(String word) {
    return Stream.of(values())
        .filter(it -> it.toString().equals(word))
        .findFirst()
        .orElseThrow(IllegalArgumentException::new);
  }

  /** Returns the name of its kind of fault. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
