package io.mq.ctl.search.model;

import java.util.List;

/**
 * What a run has said about itself. A result shows it, and no decision or count depends on it.
 *
 * @param headline one sentence; empty if there was no run
 * @param command repeats the run
 * @param brief the few lines that prove its failure
 * @param details the last lines of the logs and of the tests
 */
public record Quote(String headline, String command, List<String> brief, List<String> details) {

  public static final Quote NONE = of("");

  public static Quote of(String headline) {
    return new Quote(headline, "", List.of(), List.of());
  }

  Quote withHeadline(String other) {
    return new Quote(other, command, brief, details);
  }
}
