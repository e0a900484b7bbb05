package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.faults.FaultDetails;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the details of a fault from its words in a history. The run folders of releases up to
 * 0.10.0 have nothing else, and neither has a history that is checked alone.
 */
final class OldFaultWords {

  private static final String NODES = "n[0-9]{1,9}(?: n[0-9]{1,9}){0,99}";
  private static final Pattern WORDS =
      Pattern.compile(
          "(?s)(.*?)(?: \\((%1$s(?: \\| %1$s){1,99})\\))?(?: while (%1$s) started)?(?: \\(port ([0-9]{1,5})\\))?(?: before \".*\")?"
              .formatted(NODES));

  private OldFaultWords() {}

  static FaultDetails details(String text) {
    Matcher parts = WORDS.matcher(text);
    if (!parts.matches()) {
      return FaultDetails.of(text);
    }
    return new FaultDetails(
        parts.group(1),
        split(parts.group(2), " \\| ").stream().map(group -> split(group, " ")).toList(),
        split(parts.group(3), " "),
        Integer.parseInt(Objects.requireNonNullElse(parts.group(4), "0")));
  }

  private static List<String> split(String text, String separator) {
    return Stream.ofNullable(text).flatMap(it -> Stream.of(it.split(separator))).toList();
  }
}
