package io.mq.ctl.support;

import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Puts the names of services in the place of n1 and n2, in texts for people. */
public record NodeNames(Map<String, String> byNode) {

  /** A node that is a word of its own, or else a text in quotes, which is the user's. */
  private static final Pattern NODE =
      Pattern.compile("\"[^\"]*\"|(?<![\\w/.=-])n[0-9]+(?![\\w/=-]|\\.\\w)");

  /** Takes the name of each node that has one, by its id. */
  public NodeNames {
    byNode = Map.copyOf(byNode);
  }

  /** Returns a text with the names of services. */
  public String in(String text) {
    return NODE.matcher(text)
        .replaceAll(
            found -> Matcher.quoteReplacement(byNode.getOrDefault(found.group(), found.group())));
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

  /** Returns the same failure with the names of services. */
  public ClusterException in(ClusterException failure) {
    return failure.withMessage(inMessage(failure.getMessage()));
  }

  /** Returns the ids as texts. */
  public static List<String> ids(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).toList();
  }

  /** Returns the ids, such as {@code n1, n2}, with a separator between them. */
  public static String join(String separator, Collection<NodeId> nodes) {
    return String.join(separator, ids(nodes));
  }
}
