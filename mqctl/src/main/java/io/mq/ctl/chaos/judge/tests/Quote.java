package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.events.tests.Printable;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.TestCase.Status;
import io.mq.ctl.support.ErrorCause;
import java.util.List;
import java.util.Optional;

/**
 * Why a case has failed, in its own words. Both texts may be empty.
 *
 * @param key the message with its context; see {@link ErrorCause#identity}
 */
public record Quote(String message, String key) {

  static final Quote NONE = of("");

  static Quote of(String text) {
    return new Quote(text, text);
  }

  /** A report has the whole assertion, which the summary of a runner cuts to fit a terminal. */
  static Quote of(TestCase failed, List<String> words, List<String> output) {
    String reported = failed.message().strip();
    // The TAP of Node.js has the class of an error in a line of its own, behind the message.
    Optional<String> type =
        words.stream().filter(it -> it.matches(" *name: '\\w*Error'")).findFirst();
    if (!reported.isEmpty() && (failed.status() == Status.FAILED_CHECK || type.isPresent())) {
      String start = type.map(it -> it.split("'", -1)[1] + ": ").orElse("");
      String message = failed.status() == Status.FAILED_CHECK ? reported : start + reported;
      return of(ErrorCause.ofReport(Printable.name(message), failed.details()));
    }
    // The words lack the source that a trace lists, and with it the frames of pytest.
    List<String> whole =
        failed.name().isEmpty() && failed.details().isEmpty() ? output : failed.details();
    return ErrorCause.ofTest(words).map(it -> of(it.placedBy(whole))).orElse(NONE);
  }

  private static Quote of(ErrorCause cause) {
    String message = Printable.line(cause.message());
    return new Quote(message, new ErrorCause(message, Printable.line(cause.context())).identity());
  }

  /** Returns the key of a command that has printed no cause. Accepted entries have it. */
  public static String ofExit(int code) {
    return "exit code " + code;
  }

  /** Returns the same, with the key of a silent command in the place of each empty text. */
  Quote orExit(int code) {
    String text = ofExit(code);
    return new Quote(message.isEmpty() ? text : message, key.isEmpty() ? text : key);
  }

  /** Returns the key as the evidence saves it. */
  public Optional<String> otherKey() {
    return key.equals(message) ? Optional.empty() : Optional.of(key);
  }
}
