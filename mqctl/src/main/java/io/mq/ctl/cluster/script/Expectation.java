package io.mq.ctl.cluster.script;

import io.mq.ctl.cluster.script.Words.Word;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The words after {@code expect}: a command, and the result that it must have. */
final class Expectation {

  /**
   * The commands whose errors tell only of their arguments and the cluster. Others may quote a
   * file, a log or the output of a program.
   */
  private static final Set<String> WITH_PUBLIC_ERRORS =
      Set.of("put", "get", "peek", "topic", "select", "status");

  private static final int UNDECIDED = 5;

  private final Variables variables;
  private final String kind;
  private final Word operand;
  private final String text;
  private final List<Word> command;

  Expectation(List<Word> words, Variables variables) {
    if (words.size() < 2) {
      throw new ScriptException("usage: expect \"TEXT\" COMMAND");
    }
    this.variables = variables;
    this.kind = words.getFirst().quoted() ? "" : words.getFirst().text();
    int start = kind.equals("exit") || kind.equals("contains") ? 2 : 1;
    this.operand = words.get(start - 1);
    this.text = variables.substitute(List.of(operand)).getFirst();
    this.command = words.subList(start, words.size());
  }

  List<Word> command() {
    return command;
  }

  /** Returns whether the command may be invalid on purpose, as after {@code expect exit 2}. */
  boolean allowsMistake() {
    return kind.equals("exit") && !text.matches("[01345]");
  }

  /** Refuses the result of a command that is itself mistaken, if a failure is expected. */
  void rejectMistake(Result result) {
    if (kind.equals("fail") || kind.equals("exit")) {
      throw new ScriptException(
          "the command failed only for a mistake; correct it, or write expect exit 2 if it is"
              + " invalid on purpose. It ended with "
              + result.describe());
    }
  }

  /**
   * Compares a result with the expected one.
   *
   * @throws ScriptException if they differ
   */
  void check(Result result) {
    boolean succeeded = result.exitCode() == 0;
    switch (kind) {
      case "fail" -> {
        // Otherwise this would be a way to pass on a condition that cannot be decided.
        // The command behind a condition that holds may have the same exit code, such as a put.
        boolean isUndecided =
            result.exitCode() == UNDECIDED
                && Keywords.commandName(command).equals("when")
                && result.err().contains(Keywords.UNDECIDED);
        check(!isUndecided, "a condition that is false", result);
        check(!succeeded, "a failure", result);
      }
      case "exit" ->
          check(Integer.toString(result.exitCode()).equals(text), "exit code " + text, result);
      case "contains" ->
          check(
              succeeded && result.out().contains(text),
              "output that contains \"" + text + "\"",
              result);
      default ->
          check(succeeded && result.out().strip().equals(text.strip()), "\"" + text + "\"", result);
    }
  }

  private static void check(boolean met, String expected, Result actual) {
    if (!met) {
      throw ScriptException.unmet("expected " + expected + ", got " + actual.describe());
    }
  }

  /** Returns a warning if a result that meets the expectation may prove nothing. */
  Optional<String> doubt(Result result) {
    if (kind.equals("fail") && result.exitCode() == Result.INVALID) {
      return Optional.of(
          "expect fail is met only because the command was refused as invalid; correct it, or write"
              + " expect exit 2 if you mean that."
              + publicError(result).map(error -> " The error was: " + error).orElse(""));
    }
    return kind.equals("contains") && text.isEmpty()
        ? Optional.of("expect contains has an empty text, which any output contains.")
        : Optional.empty();
  }

  private Optional<String> publicError(Result result) {
    String name = Keywords.commandName(command);
    boolean isPublic =
        !result.isFromKeyword()
            && WITH_PUBLIC_ERRORS.contains(name)
            && variables.arePublic(command);
    return isPublic ? Optional.of(result.err().replaceFirst("^mqctl: ", "")) : Optional.empty();
  }

  /** Describes a result that met the expectation, mostly in the words of the script itself. */
  String answer(Result result) {
    if (result.exitCode() != 0) {
      return "failed as expected: " + publicError(result).orElse("exit code " + result.exitCode());
    }
    if (Variables.printsOnlyNodes(command)) {
      return result.out();
    }
    return switch (kind) {
      case "exit" -> "exit code 0";
      case "contains" -> "contains " + variables.shown(operand);
      default -> variables.shown(operand);
    };
  }
}
