package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.TestCase.Status;
import io.mq.ctl.chaos.events.tests.TestCase.Window;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.events.tests.Traffic.View;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.os.sidecar.Contact;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells from the connections of one run of a command whether a failed case got a wrong answer
 * ({@code FAILED}) or none ({@code UNREACHABLE}). The first convicts a system and the second may
 * acquit it, so what the evidence leaves open is {@code UNCLEAR}.
 */
final class FailureJudge {

  /**
   * A time at which the command was left without an answer.
   *
   * @param isCertain false if a fault has only hit a node with which it may have been talking
   */
  private record Loss(long fromMillis, long toMillis, boolean isCertain) {

    boolean isIn(Window window) {
      return fromMillis <= window.toMillis() && toMillis >= window.fromMillis();
    }
  }

  private final Traffic traffic;
  private final List<TestCase> cases;
  private final Window whole;
  private final boolean hasMetFault;
  private final boolean hasAllAnswers;
  private final List<Loss> losses = new ArrayList<>();

  /** The loss that explains each case which has failed with an error. No two share one. */
  private final Map<Integer, Loss> claims = new HashMap<>();

  /**
   * Takes the evidence of one run.
   *
   * @param cases those that ran, in their order; a command without a report is one case
   * @param hasAllAnswers whether it has got the answers of a pass in spite of its losses
   */
  FailureJudge(CommandRun run, List<TestCase> cases, Traffic traffic, boolean hasAllAnswers) {
    List<Outage> outages = run.outages();
    this.cases = cases;
    this.hasAllAnswers = hasAllAnswers;
    this.traffic = traffic;
    this.whole = new Window(run.fromMillis(), run.fromMillis(), run.toMillis());
    this.hasMetFault = outages.stream().anyMatch(outage -> outage.fromMillis() <= run.toMillis());
    traffic.contacts().forEach(contact -> lossOf(contact, outages).ifPresent(losses::add));
    boolean isBlind = traffic.contacts().isEmpty() && traffic.view() == View.NONE;
    outages.stream()
        .filter(it -> isBlind && it.cutsClients() && it.overlaps(run.fromMillis(), run.toMillis()))
        .forEach(outage -> losses.add(new Loss(outage.fromMillis(), run.toMillis(), false)));
    losses.sort(Comparator.comparingLong(Loss::toMillis));
    List<Loss> free = new ArrayList<>(losses);
    for (int i = cases.size() - 1; i >= 0; i--) {
      Window window = window(i);
      Optional<Loss> own =
          cases.get(i).status() == Status.FAILED
              ? free.reversed().stream().filter(loss -> loss.isIn(window)).findFirst()
              : Optional.empty();
      if (own.isPresent()) {
        free.remove(own.get());
        claims.put(i, own.get());
      }
    }
  }

  private Optional<Loss> lossOf(Contact contact, List<Outage> outages) {
    long end = contact.endedMillis();
    if (contact.end() == Contact.End.UNSEEN) {
      // When the test tried is not known. An answer of any node after that may be its retry.
      return Optional.of(
          new Loss(
              contact.openedMillis(), Math.max(whole.fromMillis(), contact.openedMillis()), false));
    }
    Optional<Outage> hit =
        outages.stream()
            .filter(outage -> outage.touches(contact))
            .max(Comparator.comparingLong(Outage::fromMillis));
    boolean isEndedByNode = contact.isEndedByNode();
    long asked = Math.max(contact.openedMillis(), contact.askedMillis());
    if (contact.isLost() || (hit.isPresent() && isEndedByNode && contact.askedMillis() != 0)) {
      return Optional.of(new Loss(asked, end, true));
    }
    if (contact.end() == Contact.End.BROKEN || (hit.isPresent() && isEndedByNode)) {
      return Optional.of(new Loss(end, end, false));
    }
    return hit.map(outage -> Math.max(outage.fromMillis(), contact.openedMillis()))
        .map(time -> new Loss(time, time, false));
  }

  Window window(int index) {
    Window known = cases.get(index).window().orElse(whole);
    // Nothing after the last case can be mistaken for a part of it.
    return index == cases.size() - 1
        ? new Window(known.fromMillis(), whole.toMillis(), whole.toMillis())
        : known;
  }

  private boolean wasAnswered(long afterMillis, long untilMillis) {
    return traffic.contacts().stream()
        .anyMatch(contact ->
            contact.lastAnswerMillis() != 0
                && contact.lastAnswerMillis() > afterMillis
                && contact.firstAnswerMillis() <= untilMillis);
  }

  boolean hasLoss(int index) {
    return losses.stream().anyMatch(loss -> loss.isIn(window(index)));
  }

  /** Returns true if a node has answered after the last loss that a case can have met. */
  boolean endsWithAnswer(int index) {
    long endMillis = window(index).toMillis();
    return losses.stream()
        .filter(loss -> loss.fromMillis() <= endMillis)
        .allMatch(loss -> wasAnswered(loss.toMillis(), endMillis));
  }

  /**
   * Judges a case that has failed.
   *
   * @param words what it has printed, without its source
   */
  TestEnd judge(int index, List<String> words) {
    Window window = window(index);
    boolean isCheck = cases.get(index).status() == Status.FAILED_CHECK;
    Clue clue = isCheck ? Clue.WRONG_ANSWER : Clue.last(words);
    List<Loss> earlier = new ArrayList<>(losses);
    earlier.removeIf(loss -> loss.fromMillis() > window.toMillis());
    claims.forEach((other, loss) -> {
      if (other > index && isCheck) {
        earlier.remove(loss);
      }
    });
    if (earlier.isEmpty()) {
      if (hasMetFault && traffic.view() == View.CUT_OFF) {
        return TestEnd.UNCLEAR;
      }
      boolean mayHaveMissedLoss =
          hasMetFault && (traffic.view() == View.PARTIAL || traffic.view() == View.NONE);
      return mayHaveMissedLoss && clue == Clue.NO_ANSWER ? TestEnd.UNCLEAR : TestEnd.FAILED;
    }
    return wasAnswered(earlier.getLast().toMillis(), window.toMillis())
        ? afterAnswer(index, clue, earlier)
        : withoutAnswer(index, clue, words, earlier);
  }

  /**
   * The answer after the last loss may be that to a retry, or belong to a clean-up or a later case.
   */
  private TestEnd afterAnswer(int index, Clue clue, List<Loss> earlier) {
    Window window = window(index);
    List<Loss> own = new ArrayList<>(earlier);
    own.removeIf(loss -> !loss.isIn(window));
    if (hasAllAnswers && (clue != Clue.NO_ANSWER || traffic.view() == View.EXACT)) {
      return TestEnd.FAILED;
    }
    if (clue == Clue.NO_ANSWER) {
      return cases.size() > 1 && claims.containsKey(index) ? TestEnd.UNREACHABLE : TestEnd.UNCLEAR;
    }
    boolean isCheck = cases.get(index).status() == Status.FAILED_CHECK;
    if (isCheck) {
      claims.values().forEach(own::remove);
    }
    // Words that name no lost connection prove nothing, since they may be in any language.
    boolean isAnswerItsOwn =
        own.isEmpty()
            ? isCheck || !isShared()
            : isCheck && wasAnswered(own.getLast().toMillis(), window.earliestEndMillis());
    return isAnswerItsOwn ? TestEnd.FAILED : TestEnd.UNCLEAR;
  }

  /** The case may still have got a wrong answer before the loss, or have shown it only later. */
  private TestEnd withoutAnswer(int index, Clue clue, List<String> words, List<Loss> earlier) {
    boolean isCheck = cases.get(index).status() == Status.FAILED_CHECK;
    boolean isSilent = traffic.view() != View.NONE && !wasAnswered(0, Long.MAX_VALUE);
    if (isSilent
        && (!isCheck
            || (cases.stream().allMatch(TestCase::hasFailed) && losses.size() >= cases.size()))) {
      return claims.containsKey(index) || isCheck || clue == Clue.NO_ANSWER
          ? TestEnd.UNREACHABLE
          : TestEnd.UNCLEAR;
    }
    // Without a report, a check anywhere in the output may be that of another test.
    if (clue == Clue.WRONG_ANSWER
        || (cases.size() == 1 && cases.getFirst().name().isEmpty() && Clue.mentionCheck(words))) {
      return TestEnd.UNCLEAR;
    }
    boolean isProven =
        !isShared()
            && claims.containsKey(index)
            && earlier.stream()
                .anyMatch(loss ->
                    loss.isCertain() && !wasAnswered(loss.toMillis(), window(index).toMillis()));
    return isProven || clue == Clue.NO_ANSWER ? TestEnd.UNREACHABLE : TestEnd.UNCLEAR;
  }

  private boolean isShared() {
    return traffic.view() == View.MIXED;
  }
}
