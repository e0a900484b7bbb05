package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.words.Headline.Failure;
import io.mq.ctl.chaos.words.Headline.Occasion;
import io.mq.ctl.chaos.words.Headline.Remark;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.history.Operation;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The words for a {@link Headline}. */
public record HeadlineText(Wording wording) {

  /** Returns the whole line: the title with its counts, and the remarks. */
  public String line(Headline headline) {
    String counts = counts(headline);
    return (sentence(headline)
            + ending(headline.failure()).map(it -> ": " + it).orElse("")
            + (counts.isEmpty() ? "" : " (" + counts + ")")
            + ". "
            + remarks(headline))
        .strip();
  }

  /** Returns a sentence such as {@code After n1 was killed, a read missed an earlier write.} */
  public String title(Headline headline) {
    return sentence(headline) + ".";
  }

  /** Returns what a page shows below the title; may be empty. */
  public String detail(Headline headline) {
    return Stream.of(ending(headline.failure()).orElse(""), counts(headline), remarks(headline))
        .filter(it -> !it.isEmpty())
        .collect(Collectors.joining(". "));
  }

  private static String counts(Headline headline) {
    return headline.failure() instanceof Failure.WrongAnswer it
        ? WrongAnswerText.counts(it.counts())
        : "";
  }

  private String sentence(Headline headline) {
    String text = opening(headline.occasion()) + core(headline.failure());
    return headline.occasion() == Occasion.Plain.UNKNOWN
        ? Character.toUpperCase(text.charAt(0)) + text.substring(1)
        : text;
  }

  /** Returns the words with which a sentence begins, such as {@code "After db was killed, "}. */
  public String opening(Occasion occasion) {
    FaultText faults = new FaultText(wording);
    return switch (occasion) {
      case Occasion.Plain.NO_FAULT -> "No fault needed: ";
      case Occasion.Plain.EARLIER_TRIALS ->
          "After the faults of earlier trials on the same cluster, ";
      case Occasion.Plain.BEFORE_FIRST_TEST -> "Before the first test, ";
      case Occasion.Plain.ALL_RESTARTED -> "After all nodes had been restarted, ";
      case Occasion.Plain.UNKNOWN -> "";
      case Occasion.After it -> "After " + faults.sequence(it.faults(), ", and then ") + ", ";
      case Occasion.During it -> "When " + faults.sequence(it.faults(), " and ") + ", ";
      case Occasion.Storm it ->
          (it.hasEnded() ? "After the " : "In the ")
              + (it.situation() == Situation.RANDOM ? "random storm" : it.situation().storm())
              + ", ";
      case Occasion.RivalLeaders it ->
          wording.names(it.nodes()) + " both led term " + it.term() + ": ";
      case Occasion.StaleLeader it ->
          "The old leader " + wording.name(it.node()) + " never stepped down: ";
    };
  }

  /** Returns the words that continue such an opening, without a full stop. */
  public String clause(Failure failure) {
    return core(failure) + ending(failure).map(it -> ": " + it).orElse("");
  }

  private String core(Failure failure) {
    return switch (failure) {
      case Failure.WrongAnswer it ->
          wording.shortKeys(new WrongAnswerText(wording, it.violation()).pattern());
      case Failure.Broken it -> wording.of(it.explanation());
      case Failure.Exited it -> exit(it.exit());
      case Failure.LoggedBug it ->
          wording.name(it.bug().node()) + " logged a line that matches fail_on_log";
      case Failure.NotReady it ->
          wording.name(it.node())
              + (it.isRunning()
                  ? " was running, but still failed mqctl's status check"
                  : " was still down")
              + it.limit().map(limit -> " after " + limit).orElse("");
      case Failure.NotBack it ->
          "the system did not recover" + it.limit().map(limit -> " within " + limit).orElse("");
      case Failure.TestFailed it -> test(it.test());
      case Failure.TestKeepsFailing it ->
          test(it.test()) + " and did not pass again within " + it.limit();
      case Failure.WorkLost it -> test(it.test());
    };
  }

  /** Returns what follows a colon in a line, and is too long for the title of a page. */
  private Optional<String> ending(Failure failure) {
    return switch (failure) {
      case Failure.WrongAnswer _, Failure.Broken _, Failure.NotReady _ -> Optional.empty();
      case Failure.Exited it -> lastWords(it.exit());
      case Failure.LoggedBug it -> Optional.of(Wording.quoted(it.bug().line()));
      case Failure.NotBack it -> Optional.of(wording.of(it.problem()));
      case Failure.TestFailed it -> it.quote().map(Wording::quoted);
      case Failure.TestKeepsFailing it -> it.quote().map(Wording::quoted);
      case Failure.WorkLost it ->
          Optional.of(
              it.quote().map(line -> Wording.quoted(line) + ". Its").orElse("its")
                  + " last GET still got that answer after "
                  + it.limit()
                  + ", although newer work was done");
    };
  }

  /** Returns a text such as {@code worker exited with 1 and stayed down}. */
  public String exit(Exit exit) {
    return ended(exit)
        + (exit.isRestarted()
            ? " and was started again by its restart policy"
            : " and stayed down");
  }

  String ended(Exit exit) {
    return wording.name(exit.node())
        + (exit.code() == Exit.UNKNOWN ? " ended by itself" : " exited with " + exit.code());
  }

  /** Returns the line that says why a node has ended, in quotes. */
  public static Optional<String> lastWords(Exit exit) {
    return exit.cause().map(Wording::quoted);
  }

  private static String test(Operation test) {
    return "the test \"" + test.topic() + "\" " + TestEnd.describe(test);
  }

  private String remarks(Headline headline) {
    return headline.remarks().stream().map(this::remark).collect(Collectors.joining(" "));
  }

  private String remark(Remark remark) {
    return switch (remark) {
      case Remark.Plain.NO_SINGLE_FAULT -> "The evidence does not single out a fault.";
      case Remark.NoNodeStarts it ->
          "No node starts again after a power loss, so acknowledged data can no longer be read"
              + it.words()
                  .map(
                      words ->
                          "; "
                              + wording.name(words.node())
                              + " logged "
                              + Wording.quoted(words.line()))
                  .orElse("")
              + ".";
      case Remark.Plain.CONTROL_PASSED -> "A run without faults passed.";
      case Remark.ControlFailed it ->
          (it.isAlike()
                  ? "It also fails without faults, in "
                  : "A run without faults did not pass either; see ")
              + it.folder()
              + ".";
      case Remark.BrokeApi it -> "Meanwhile, " + wording.of(it.clause()) + ".";
      case Remark.TestSaid it -> "The test said: " + Wording.quoted(it.quote()) + ".";
      case Remark.ServiceLogged it -> logged(it);
      case Remark.DeadConnections it ->
          wording.names(it.nodes())
              + (it.nodes().size() == 1 ? " only waits" : " only wait")
              + " for Linux to give up a dead connection, which takes about 15 minutes: the tests"
              + " passed once mqctl had reset it. A timeout on requests, a heartbeat with a"
              + " deadline or TCP_USER_TIMEOUT cures that.";
      case Remark.TooFast it ->
          "The test may have been too fast: it stopped %s while %s may still have been catching up after a restart."
              .formatted(wording.names(it.stopped()), wording.names(it.behind()));
      case Remark.Unsynced it -> it.loss().describe(wording.name(it.node()));
      case Remark.Dropped it ->
          it.losses().stream().allMatch(PowerLoss::droppedNothing)
              ? "mqctl found no unsynced data to drop."
              : "The fault dropped unsynced data: " + PowerLoss.total(it.losses()) + ".";
    };
  }

  private String logged(Remark.ServiceLogged errors) {
    String node = errors.first().node();
    return wording.name(node)
        + " logged "
        + error(errors.first())
        + place(errors.first())
        + (errors.hasEnded() ? " during or just after the outage" : "")
        + errors
            .lasting()
            .map(
                it ->
                    ", and then "
                        + (it.node().equals(node) ? "" : wording.name(it.node()) + " logged ")
                        + error(it))
            .orElse("")
        + ".";
  }

  private static String place(NewError error) {
    return error.place().isEmpty()
        ? ""
        : " at " + Excerpt.of(error.place().replaceFirst("^at ", ""));
  }

  /** Returns the line of an error in quotes, and how often it came. */
  public static String error(NewError error) {
    return Wording.quoted(Excerpt.of(error.line()))
        + (error.count() > 1 ? " (" + error.count() + " times)" : "");
  }
}
