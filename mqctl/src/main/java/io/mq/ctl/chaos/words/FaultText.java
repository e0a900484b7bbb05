package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.judge.Occasion;
import io.mq.ctl.chaos.judge.Story;
import java.util.List;
import java.util.Optional;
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
    List<FaultSpan> all = FaultSpan.withoutTwins(faults);
    return "%d faults had been injected (%s)"
        .formatted(
            all.size(), String.join(", ", all.stream().map(FaultSpan::kind).distinct().toList()));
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
      case "isolate" -> clause(fault) + (isLoneCut(fault) ? " from the other nodes" : "");
      case "terminate" -> nodes(fault) + was(fault) + "stopped with SIGTERM" + point(fault);
      case "delay", "client-delay", "drop", "client-drop" ->
          clause(fault) + " (" + detail(fault) + ")";
      default -> clause(fault);
    };
  }

  /** Returns what happened when a fault ended; empty for one that is over at once. */
  public Optional<String> end(FaultSpan fault) {
    String nodes = nodes(fault);
    String restarted = nodes + was(fault) + "started again";
    String text =
        switch (fault.catalogName()) {
          case "pause" -> nodes + was(fault) + "resumed";
          case "partition", "isolate", "one-way" -> "the cut of " + nodes + " was healed";
          case "delay" -> "the delay of " + nodes + " ended";
          case "reset" -> "the resets of " + nodes + " ended";
          case "new-address", "reschedule", "failover" -> restarted + ", at a new address";
          case "overloaded", "maintenance", "warming-up" -> "requests reached " + nodes + " again";
          case "membership" -> "the change of members ended";
          default ->
              fault.has(Impact.RESTARTS)
                  ? restarted
                  : "the fault "
                      + fault.kind()
                      + (hasNodes(fault) ? " of " + nodes : "")
                      + " ended";
        };
    return fault.isOverAtOnce() ? Optional.empty() : Optional.of(text);
  }

  private String clause(FaultSpan fault) {
    if (!hasNodes(fault)) {
      return "the fault " + fault.kind() + " was injected";
    }
    return nodes(fault)
        + ofProcess(fault)
            .or(() -> ofNetwork(fault))
            .orElseGet(
                () ->
                    " had the fault "
                        + (detail(fault).startsWith(fault.kind())
                            ? detail(fault)
                            : fault.kind()
                                + (detail(fault).isEmpty() ? "" : " (" + detail(fault) + ")")))
        + point(fault);
  }

  private Optional<String> ofProcess(FaultSpan fault) {
    String was = was(fault);
    List<String> started = fault.details().callers();
    String callers =
        " while "
            + (started.isEmpty() ? its(fault) + " callers" : wording.names(started))
            + " started";
    return Optional.ofNullable(
        switch (fault.catalogName()) {
          case "kill", "restart" -> was + "killed";
          case "terminate" -> was + "restarted";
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
          default -> null;
        });
  }

  /** Returns true if a cut concerns all ports, and leaves at most two groups. */
  private static boolean isPlain(FaultSpan cut) {
    return cut.details().port() == 0 && cut.details().groups().size() <= 2;
  }

  private boolean isLoneCut(FaultSpan cut) {
    return hasNodes(cut) && isPlain(cut) && cut.victims().size() == 1 && cut.point().isEmpty();
  }

  private Optional<String> ofNetwork(FaultSpan fault) {
    String was = was(fault);
    List<List<String>> groups = fault.details().groups();
    boolean isPlain = isPlain(fault);
    List<String> others = groups.stream().skip(1).flatMap(List::stream).toList();
    String cut = was + "cut off";
    return Optional.ofNullable(
        switch (fault.catalogName()) {
          case "partition" ->
              isPlain
                  ? cut + (others.isEmpty() ? "" : " from " + wording.names(others))
                  : was + detail(fault);
          case "isolate" ->
              isPlain
                  ? cut + (fault.victims().size() == 1 ? "" : " from each other and the rest")
                  : was + detail(fault);
          case "one-way" -> cut + " in one direction (" + detail(fault) + ")";
          case "bridge" -> " became the only link between two halves of the cluster";
          case "client-cut" -> cut + " from the clients";
          case "delay", "client-delay" -> was + "slow";
          case "drop", "client-drop" -> " lost some traffic";
          case "reset", "lost-reply" ->
              fault.point().isEmpty()
                  ? " had " + its(fault) + " connections reset"
                  : " had one connection reset";
          default -> null;
        });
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
