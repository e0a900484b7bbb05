package io.mq.ctl.chaos.verdict;

import io.mq.ctl.chaos.system.Obstacle;
import io.mq.shared.check.Sentence;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the sentences in run folders of 0.10.0 and earlier, which have only their plain text. Later
 * folders have their parts, so nothing else may depend on these patterns.
 */
final class OldSentences {

  /** A text in quotes, which is the user's, a node that is a word of its own, or a time. */
  private static final Pattern PART =
      Pattern.compile(
          "\"[^\"]*\"|(?<![\\w/.=-])(?<node>n[0-9]+)(?![\\w/=-]|\\.\\w)"
              + "|(?<=\\b(?:at|from|(?<!up )to|since) )(?<millis>[0-9]{1,10}\\.[0-9]{2}) ms");

  private static final Pattern SUBJECT = Pattern.compile("(n[0-9]+) ");

  private OldSentences() {}

  static Sentence parse(String text) {
    Sentence sentence = Sentence.EMPTY;
    int from = 0;
    for (Matcher found = PART.matcher(text); found.find(); from = found.end()) {
      sentence = sentence.plus("%s%s", text.substring(from, found.start()), part(found));
    }
    return sentence.plus("%s", text.substring(from));
  }

  private static Sentence part(Matcher found) {
    if (found.group("millis") != null) {
      return Sentence.time(Math.round(Double.parseDouble(found.group("millis")) * 1e6));
    }
    return found.group("node") == null
        ? Sentence.data(found.group())
        : Sentence.node(found.group());
  }

  /** The problem of a recovery began with its node, if it had one. */
  static Obstacle obstacle(String problem) {
    Matcher subject = SUBJECT.matcher(problem);
    return new Obstacle(
        subject.lookingAt() ? Optional.of(subject.group(1)) : Optional.empty(), parse(problem));
  }
}
