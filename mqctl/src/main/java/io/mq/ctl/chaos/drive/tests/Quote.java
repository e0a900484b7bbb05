package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.drive.tests.TestCase.Status;
import io.mq.ctl.support.ErrorLine;
import java.util.List;
import java.util.Optional;

/**
 * Why a case has failed, in its own words. Both texts may be empty.
 *
 * @param message for people
 * @param key for accepted entries; see {@link ErrorLine#keyOfTest}
 */
record Quote(String message, String key) {

  static final Quote NONE = of("");

  static Quote of(String text) {
    return new Quote(text, text);
  }

  /** A report has the whole assertion, which the summary of a runner cuts to fit a terminal. */
  static Quote of(TestCase failed, List<String> words) {
    String reported = failed.message().strip();
    if (failed.status() == Status.FAILED_CHECK && !reported.isEmpty()) {
      return of(OutputTail.name(reported));
    }
    String key = ErrorLine.keyOfTest(words).map(OutputTail::line).orElse("");
    // The TAP of Node.js has the class of an error in a line of its own, behind the message.
    if (key.matches("name: '\\w+'") && !reported.isEmpty()) {
      return of(OutputTail.name(key.split("'", -1)[1] + ": " + reported));
    }
    return new Quote(ErrorLine.ofTest(words).map(OutputTail::line).orElse(""), key);
  }

  /** Returns the same, with a text in the place of each empty one. */
  Quote orElse(String text) {
    return new Quote(message.isEmpty() ? text : message, key.isEmpty() ? text : key);
  }

  /** Returns the key as the evidence saves it. */
  Optional<String> otherKey() {
    return key.equals(message) ? Optional.empty() : Optional.of(key);
  }
}
