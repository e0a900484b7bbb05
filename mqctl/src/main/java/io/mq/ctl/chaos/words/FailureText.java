package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.Failure;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import java.util.Optional;

/** The words for what a system has done wrong. */
record FailureText(Facts facts, Wording wording) {

  /** Returns words that can continue a sentence such as "After db was killed, ". */
  String clause(Failure failure) {
    return core(failure) + ending(failure).map(it -> ": " + it).orElse("");
  }

  String core(Failure failure) {
    return switch (failure) {
      case Failure.WrongAnswer it ->
          it.isLostWrite()
              ? "an acknowledged write was lost: no node returns it any more"
              : wrongAnswer(it.violation());
      case Failure.BrokenRule it -> wording.of(RaftText.finding(it.breach()));
      case Failure.Breached it -> wording.of(it.breach().sentence());
      case Failure.LoggedBug it ->
          wording.name(it.bug().node()) + " logged a line that matches fail_on_log";
      case Failure.Exited it -> wording.exit(it.exit());
      case Failure.Stalled it -> stalled(it);
      case Failure.NoProgress it -> new StandstillText(it.standstill(), wording).failure();
      case Failure.NoNodeStarts _ ->
          "no node starts again after a power loss, so acknowledged data can no longer be read";
      case Failure.NotReady it ->
          wording.name(it.node().node())
              + (it.node().hasExited()
                  ? " was still down"
                  : " was running, but still failed mqctl's status check")
              + it.limit().map(limit -> " after " + limit).orElse("");
      case Failure.NotBack it ->
          "the system did not recover" + it.limit().map(limit -> " within " + limit).orElse("");
      case Failure.OfTest it when isExplained(it) -> wording.of(it.violation().sentence());
      case Failure.OfTest it ->
          new StoryText(wording).operation(it.test())
              + (it.keepsFailing() ? " and did not pass again within " + it.limit().get() : "");
    };
  }

  private String wrongAnswer(Violation worst) {
    String lacking = worst.operations().getLast().node();
    if (worst.kind().name().equals("MISSING") && lacking != null) {
      return "values that other nodes have are missing on " + wording.name(lacking);
    }
    // The checker may accuse a read that looked right when it came, and so missed no write.
    long accused = worst.operations().stream().mapToLong(Operation::returnIndex).max().orElse(0);
    return worst.kind() == Violation.Kind.STALE_READ
            && worst.subHistory().stream().anyMatch(it -> it.callIndex() > accused)
        ? "later answers contradicted a read"
        : worst.kind().headline();
  }

  /** Returns the same as a sentence of its own. The name of a node keeps its spelling. */
  String sentence(Failure failure) {
    boolean beginsWithName =
        switch (failure) {
          case Failure.LoggedBug _, Failure.Exited _, Failure.NotReady _, Failure.NoProgress _ ->
              true;
          case Failure.BrokenRule it -> beginsWithName(RaftText.finding(it.breach()));
          case Failure.Breached it -> beginsWithName(it.breach().sentence());
          case Failure.OfTest it -> isExplained(it) && beginsWithName(it.violation().sentence());
          case Failure.WrongAnswer _,
              Failure.Stalled _,
              Failure.NoNodeStarts _,
              Failure.NotBack _ ->
              false;
        };
    return beginsWithName ? core(failure) : Wording.capital(core(failure));
  }

  private static boolean beginsWithName(Sentence sentence) {
    return sentence.parts().stream().limit(1).allMatch(it -> it.kind() != Sentence.Kind.WORDS);
  }

  /** Returns what follows a colon in a line, and is too long for the title of a page. */
  Optional<String> ending(Failure failure) {
    return switch (failure) {
      case Failure.Exited it -> it.exit().cause().map(Wording::quoted);
      case Failure.LoggedBug it -> Optional.of(Wording.quoted(it.bug().line()));
      case Failure.NotBack it -> Optional.of(obstacle(it.recovery()));
      case Failure.OfTest it when it.kind() == Symptom.Kind.LOST_WORK ->
          Optional.of(
              "%s last GET still got that answer after %s, although newer work was done"
                  .formatted(
                      it.quote().map(line -> Wording.quoted(line) + ". Its").orElse("its"),
                      it.limit().orElseThrow()));
      case Failure.OfTest it when !isExplained(it) && it.kind() != Symptom.Kind.HANG ->
          it.quote().map(Wording::quoted);
      case Failure.OfTest _,
          Failure.WrongAnswer _,
          Failure.Breached _,
          Failure.BrokenRule _,
          Failure.Stalled _,
          Failure.NoProgress _,
          Failure.NoNodeStarts _,
          Failure.NotReady _ ->
          Optional.empty();
    };
  }

  /** Returns true if the checker's own sentence says how a test has failed. */
  static boolean isExplained(Failure.OfTest failure) {
    return failure.limit().isEmpty()
        || failure.kind() == Symptom.Kind.ASSERTION
        || failure.kind() == Symptom.Kind.UNAVAILABLE;
  }

  private String stalled(Failure.Stalled stall) {
    return "the system stalled: "
        + partialService().orElse("nothing was acknowledged since " + wording.clock(stall.nanos()))
        + (facts.plan().faults().isEmpty()
            ? ""
            : ", although all faults were cleared at " + wording.clock(stall.healed().time()))
        + (facts.areAllUp() ? "" : "; " + obstacle(stall.healed().recovery()));
  }

  /** Returns a text such as {@code add is acknowledged, but no read}. */
  private Optional<String> partialService() {
    return facts
        .partialService()
        .map(it ->
            String.join(" and ", it.served())
                + (it.served().size() == 1 ? " is" : " are")
                + " acknowledged, but "
                + (it.unserved().isEmpty()
                    ? "no client gets all the answers that it needs"
                    : "no " + String.join(" or ", it.unserved())));
  }

  /** Returns why a system has not recovered; empty if it has. */
  String obstacle(Recovery recovery) {
    String seen = recovery.obstacle().map(it -> wording.of(it.sentence())).orElse("");
    return recovery.hasStalled() && facts.areAllUp() ? partialService().orElse(seen) : seen;
  }

  /** Returns what the first node logged that refuses to start, after a semicolon; or nothing. */
  String refusal() {
    return facts.disks().refusing().entrySet().stream()
        .filter(it -> !it.getValue().isEmpty())
        .map(it -> "; " + wording.name(it.getKey()) + " logged " + Wording.quoted(it.getValue()))
        .findFirst()
        .orElse("");
  }
}
