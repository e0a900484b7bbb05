package io.mq.ctl.chaos.evidence;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Puts the names of services in the place of n1 and n2, in texts for people. */
public final class NodeNames {

  /** A node that is a word of its own, or else a text in quotes, which is the user's. */
  private static final Pattern NODE =
      Pattern.compile("\"[^\"]*\"|(?<![\\w/.=-])n[0-9]+(?![\\w/=-]|\\.\\w)");

  private final Map<String, String> names = new HashMap<>();

  public NodeNames(List<Course.Name> names) {
    names.forEach(each -> this.names.put(each.node(), each.name()));
  }

  /** Returns the name of each node that has one, by its id. */
  public Map<String, String> byNode() {
    return Map.copyOf(names);
  }

  /** Returns a text with the names of services. */
  public String in(String text) {
    return NODE.matcher(text)
        .replaceAll(
            found -> Matcher.quoteReplacement(names.getOrDefault(found.group(), found.group())));
  }

  /** Does the same with several, except for lines of output, which begin with a bar. */
  public List<String> in(List<String> texts) {
    return texts.stream()
        .map(text -> text.stripLeading().startsWith("|") ? text : in(text))
        .toList();
  }
}
