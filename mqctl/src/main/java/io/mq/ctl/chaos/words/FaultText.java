package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.judge.Occasion;
import io.mq.ctl.chaos.judge.Story;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The words for faults, in the past tense. */
public record FaultText(Wording wording) {
  /** Clients give up in an outage of this length, so a sentence mentions it. */
  private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Returns the words with which a sentence begins, such as {@code "After db was killed, "}. */
  public String opening(Occasion occasion) {
    return switch (occasion) {
      case Occasion.Plain.NO_FAULT -> "No fault needed: ";
      case Occasion.Plain.EARLIER_TRIALS ->
          "After the faults of earlier trials on the same cluster, ";
      case Occasion.Plain.BEFORE_FIRST_TEST -> "Before the first test, ";
      case Occasion.Plain.UNKNOWN -> "";
      case Occasion.Preceded it -> "After " + sequence(it.faults()) + ", ";
      case Occasion.Needed it -> "After " + sequence(it.faults()) + ", ";
      case Occasion.Storm it ->
          (it.hasEnded() ? "After the " : "In the ")
              + (it.situation() == Situation.RANDOM ? "random storm" : it.situation().storm())
              + ", ";
    };
  }

  /** Returns a text such as {@code db was killed 3 times, and then api was paused}. */
  String sequence(List<FaultSpan> faults) {
    List<List<FaultSpan>> series = FaultSpan.series(faults);
    if (series.size() <= Story.MAX_NAMED_FAULTS) {
      return series.stream().map(this::repeated).collect(Collectors.joining(", and then "));
    }

    return "%d faults had been injected (%s)"
        .formatted(
            faults.size(),
            String.join(", ", faults.stream().map(FaultSpan::kind).distinct().toList()));
  }

  private String repeated(List<FaultSpan> alike) {
    FaultSpan fault = alike.getFirst();
    long nanos = fault.toNanos() == Long.MAX_VALUE ? 0 : fault.toNanos() - fault.fromNanos();
    return clause(fault)
        + (nanos < LONG_NANOS ? "" : " (for " + Wording.seconds(nanos) + ")")
        + (alike.size() == 1 ? "" : alike.size() == 2 ? " twice" : " " + alike.size() + " times");
  }

  /** Returns what a fault did when it began, with its settings. */
  public String begin(FaultSpan fault) {
    return switch (fault.catalogName()) {
      case "new-address", "reschedule", "failover" -> nodes(fault) + " went down" + point(fault);
      case "terminate", "restart" ->
          nodes(fault) + was(fault) + "stopped with SIGTERM" + point(fault);
      case "slow", "delay", "client-delay", "drop", "client-drop" ->
          clause(fault) + " (" + detail(fault) + ")";
      default -> clause(fault);
    };
  }

  /** Returns what happened when a fault ended. */
  public String end(FaultSpan fault) {
    String nodes = nodes(fault);
    String restarted = nodes + was(fault) + "started again";
    return switch (fault.catalogName()) {
      case "pause" -> nodes + was(fault) + "resumed";
      case "partition", "isolate", "one-way", "cut-off", "long-cut" ->
          "the cut of " + nodes + " was healed";
      case "new-address", "reschedule", "failover" -> restarted + ", at a new address";
      default ->
          fault.has(Impact.RESTARTS)
              ? restarted
              : "the fault " + fault.kind() + (hasNodes(fault) ? " of " + nodes : "") + " ended";
    };
  }

  private String clause(FaultSpan fault) {
    if (!hasNodes(fault)) {
      return "the fault " + fault.kind() + " was injected";
    }
    return nodes(fault) + predicate(fault) + point(fault);
  }

  private String predicate(FaultSpan fault) {
    String was = was(fault);
    List<String> started = fault.details().callers();
    String callers =
        " while "
            + (started.isEmpty() ? its(fault) + " callers" : wording.names(started))
            + " started";
    return switch (fault.catalogName()) {
      case "kill", "long-stop" -> was + "killed";
      case "terminate", "restart" -> was + "restarted";
      case "pause" -> was + "paused";
      case "power-loss" -> " lost power";
      case "vanish" -> " vanished";
      case "new-address" -> " came back at a new address";
      case "reschedule" -> was + "gone and came back at a new address";
      case "failover" -> " vanished and came back at a new address";
      case "late-start" -> was + "down" + callers;
      case "late-boot" -> was + "silent" + callers;
      case "recreate" -> was + "recreated";
      case "reboot" -> was + "rebooted";
      case "hang" -> " hung and died without answering";
      case "overloaded" -> " answered 429 for a while";
      case "maintenance" -> " answered 503";
      case "warming-up" -> " answered 503" + callers;
      case "disk-fail" -> fault.point().isEmpty() ? " had syncs fail" : " had one sync fail";
      case "disk-full" -> " found " + its(fault) + " disk full";
      case "wipe" -> " lost " + its(fault) + " disk";
      case "transfer" -> " took over as leader";
      case "election" -> " started an election";
      case "partition", "isolate", "cut-off", "long-cut" -> was + cut(fault);
      case "one-way" -> was + "cut off in one direction (" + detail(fault) + ")";
      case "bridge" -> " became the only link between two halves of the cluster";
      case "client-cut" -> was + "cut off from the clients";
      case "slow", "delay", "client-delay" -> was + "slow";
      case "drop", "client-drop" -> " lost some traffic";
      case "reset", "long-reset", "link-reset", "lost-reply" ->
          fault.point().isEmpty()
              ? " had " + its(fault) + " connections reset"
              : " had one connection reset";
      default ->
          " had the fault "
              + (detail(fault).startsWith(fault.kind())
                  ? detail(fault)
                  : fault.kind() + (detail(fault).isEmpty() ? "" : " (" + detail(fault) + ")"));
    };
  }

  private String cut(FaultSpan fault) {
    List<List<String>> groups = fault.details().groups();
    if (fault.details().port() != 0 || groups.size() > 2) {
      return detail(fault);
    }
    if (groups.size() == 2) {
      return "cut off from " + wording.names(groups.getLast());
    }
    boolean areApart = !fault.catalogName().equals("partition") && fault.victims().size() > 1;
    return areApart ? "cut off from each other and the rest" : "cut off";
  }

  private static boolean hasNodes(FaultSpan fault) {
    return !fault.has(Impact.CLIENTS) && !fault.victims().isEmpty();
  }

  private String nodes(FaultSpan fault) {
    return wording.names(fault.victims());
  }

  private static String was(FaultSpan fault) {
    return fault.victims().size() == 1 ? " was " : " were ";
  }

  private static String its(FaultSpan fault) {
    return fault.victims().size() == 1 ? "its" : "their";
  }

  private String detail(FaultSpan fault) {
    return fault.details().describe(wording::name);
  }

  private String point(FaultSpan fault) {
    return fault.point().isEmpty() ? "" : " before \"" + wording.point(fault.point()) + '"';
  }
}
