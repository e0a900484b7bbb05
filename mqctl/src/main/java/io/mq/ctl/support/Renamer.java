package io.mq.ctl.support;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Puts the names of services in the place of n1 and n2 in a finished text. It serves the commands
 * that inspect or change a cluster by hand, and the saved runs of releases up to 0.11.0.
 *
 * <p>It can take a word of the user's for a node. So runs, searches and crash tests do not use it,
 * and name each node where they write about it.
 */
public record Renamer(NodeNames names) {

  /** A node that is a word of its own, or else a text in quotes, which is the user's. */
  private static final Pattern NODE =
      Pattern.compile("\"[^\"]*\"|(?<![\\w/.=-])n[0-9]+(?![\\w/=-]|\\.\\w)");

  /** Returns a text with the names of services. */
  public String in(String text) {
    return NODE.matcher(text).replaceAll(it -> Matcher.quoteReplacement(names.name(it.group())));
  }

  /** Does the same with several, except for lines of output, which begin with a bar. */
  public List<String> in(List<String> texts) {
    return texts.stream()
        .map(text -> text.stripLeading().startsWith("|") ? text : in(text))
        .toList();
  }

  /** Does the same with an error or a note, except for lines of output, which are indented. */
  public String inMessage(String message) {
    return Stream.of(message.split("\n", -1))
        .map(line -> line.startsWith(" ") ? line : in(line))
        .collect(Collectors.joining("\n"));
  }
}
