package io.mq.ctl.cluster.script;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Tells the audience of a script which command runs, what it has answered, and how all ended. */
final class Transcript {

  private static final int MAX_ANSWERS = 20;
  private static final int MAX_ANSWER_CHARS = 300;

  private final Consumer<String> out;

  /** The first answers of the current line, and its latest one. */
  private final List<String> answers = new ArrayList<>();

  private long omitted;
  private long expectations;
  private boolean followsCommand;

  Transcript(Consumer<String> out) {
    this.out = out;
  }

  void command(String text) {
    out.accept("> " + text);
    followsCommand = true;
  }

  /** Sets a narration off from the commands above it. */
  void narration() {
    if (followsCommand) {
      out.accept("");
    }
    followsCommand = false;
  }

  void expected(String answer) {
    expectations++;
    if (answers.size() == MAX_ANSWERS) {
      answers.removeLast();
      omitted++;
    }
    answers.add(
        answer.length() > MAX_ANSWER_CHARS
            ? "(" + answer.length() + " characters)"
            : answer.strip().replaceAll("\\s+", " "));
  }

  void endLine() {
    if (omitted > 0) {
      answers.add(MAX_ANSWERS - 1, "(" + omitted + " more)");
    }
    if (!answers.isEmpty()) {
      out.accept("ok: " + String.join(", ", answers));
    }
    answers.clear();
    omitted = 0;
  }

  /** A script without expectations is no test, and gets no verdict. */
  void passed() {
    if (expectations > 0) {
      out.accept("PASSED: " + expectations + " of " + expectations + " expectations met.");
    }
  }
}
