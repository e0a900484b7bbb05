package io.mq.ctl.cluster.script;

import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.cluster.script.Variables.Value;
import io.mq.ctl.cluster.script.Words.Word;
import io.mq.shared.config.ConfigException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the lines of scripts and shells.
 *
 * <pre>
 * # a comment
 * echo TEXT..                   prints a text; say TEXT.. prints it as narration
 * sleep 500ms
 * let NAME COMMAND..            sets {NAME} to the output of the command
 * repeat N COMMAND..            {i} counts from 1; repeat 101..200 counts from 101
 * expect "TEXT" COMMAND..       expects exactly this output
 * expect contains "TEXT" COMMAND..
 * expect fail COMMAND..         expects a command without a mistake to fail
 * expect exit N COMMAND..
 * within 5s COMMAND..           repeats the command, or an expect, until it succeeds
 * timeout 5s COMMAND..          fails if the command takes longer
 * background COMMAND..          runs the command while the script continues
 * wait background [60s]         waits for these commands and fails if one of them failed
 * COMMAND..                     any command of mqctl
 * </pre>
 *
 * <p>A COMMAND may begin with another keyword. Not thread-safe.
 */
public final class Interpreter implements AutoCloseable {

  private static final Pattern RANGE = Pattern.compile("([0-9]{1,9})(?:\\.\\.([0-9]{1,9}))?");
  private static final String COUNTER = "i";
  private static final String SAY = "say ";
  private static final int MAX_KEYWORDS = 32;

  /** In a dry run, the value of a variable that only a real command could tell. */
  private static final String UNKNOWN = "\0";

  /** Repeating these has no use once nothing reads the output. */
  private static final Set<String> ONLY_PRINT =
      Set.of("echo", "say", "status", "peek", "select", "events", "logs", "explain", "version");

  /** Their arguments may have placeholders or code in braces, which are not ours to fill in. */
  private static final Set<String> WITH_OWN_BRACES =
      Set.of("exec", "consume", "chaos", "maelstrom");

  private static final int MAX_WARNINGS_PER_LINE = 10;
  private static final int MAX_CAPTURED_CHARS = 16_000_000;
  private static final long RETRY_MILLIS = 50;
  private static final long BACKGROUND_MILLIS = 60_000;

  /** Output that a script compares or stores. It is never colored, even on a terminal. */
  public static final class CapturedOutput extends PrintWriter {
    private final boolean isShown;
    private long chars;

    public CapturedOutput(Writer out) {
      this(out, false);
    }

    /** Creates output that the audience of a demo may also see, on the terminal. */
    public CapturedOutput(Writer out, boolean isShown) {
      super(out);
      this.isShown = isShown;
    }

    public boolean isShown() {
      return isShown;
    }

    /** A repeated echo would otherwise fill the heap within seconds. */
    private void count(String line) {
      chars += line.length() + 1;
      if (chars > MAX_CAPTURED_CHARS) {
        throw new ScriptException(
            "let and expect take at most " + MAX_CAPTURED_CHARS + " characters of echo and say");
      }
    }
  }

  private final CommandRunner runner;
  private PrintWriter out;
  private PrintWriter err;

  /** Unlike {@link #err}, never captured, so that no keyword hides a warning. */
  private PrintWriter warnings;

  private final Set<String> warned = new HashSet<>();
  private String place = "";

  /** Whether the last command failed for a mistake of its own, which must not pass for a result. */
  private boolean wasMistaken;

  private int depth;
  private boolean isDryRun;
  private Consumer<String> onExpected = _ -> {};
  private final UnaryOperator<String> narration;
  private final Variables variables = new Variables();
  private final Background background = new Background();

  public Interpreter(CommandRunner runner, PrintWriter out, PrintWriter err) {
    this(runner, out, err, UnaryOperator.identity());
  }

  /**
   * Creates an interpreter.
   *
   * @param narration formats the text of {@code say}
   */
  public Interpreter(
      CommandRunner runner, PrintWriter out, PrintWriter err, UnaryOperator<String> narration) {
    this.runner = runner;
    this.out = out;
    this.err = err;
    this.warnings = err;
    this.narration = narration;
  }

  /** Returns an interpreter that runs nothing, and throws for the lines that cannot be run. */
  Interpreter dryRun() {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    Interpreter dry = new Interpreter(runner, nowhere, nowhere);
    dry.isDryRun = true;
    dry.variables.putAll(variables);
    return dry;
  }

  /** Reports each expectation that is met, in words that contain no secret. */
  void onExpected(Consumer<String> listener) {
    onExpected = listener;
  }

  /** Returns a line with the values of those variables that cannot be secret. */
  String expanded(String line) {
    return variables.shown(line);
  }

  boolean isUnread() {
    return runner.isUnread(out);
  }

  /** Prints a warning about the current line, once however often a keyword repeats it. */
  private void warn(String message) {
    if (warned.size() < MAX_WARNINGS_PER_LINE && warned.add(message)) {
      warnings.println("mqctl: " + place + message);
      warnings.flush();
    }
  }

  /** Sets a variable whose value a transcript may show. */
  public void set(String name, String value) {
    variables.put(name, new Value(value, true));
  }

  /**
   * Runs one line and returns its exit code.
   *
   * @throws ScriptException if an expectation is not met or the line is invalid
   */
  public int run(String line) {
    return run("", line);
  }

  /** Like {@link #run(String)}; warnings begin with {@code linePlace}. */
  int run(String linePlace, String line) {
    place = linePlace;
    warned.clear();
    Pitfalls.of(line).forEach(this::warn);
    if (line.strip().startsWith(SAY)) {
      // Not split into words, so that an apostrophe does not start a quote.
      String text = line.strip().substring(SAY.length()).strip();
      variables.unknown(text).forEach(this::warn);
      return say(variables.substitute(text));
    }
    return run(Words.of(line));
  }

  private int run(List<Word> words) {
    if (depth == MAX_KEYWORDS) {
      throw new ScriptException("a line can nest at most " + MAX_KEYWORDS + " keywords");
    }
    depth++;
    wasMistaken = false;
    try {
      return words.isEmpty() ? 0 : dispatch(words);
    } finally {
      depth--;
    }
  }

  private int dispatch(List<Word> words) {
    Word first = words.getFirst();
    List<Word> rest = words.subList(1, words.size());
    if (first.quoted()) {
      return command(words);
    }
    return switch (first.text()) {
      case "echo" -> print(String.join(" ", substitute(rest)));
      case "say" -> say(String.join(" ", substitute(rest)));
      case "sleep" -> sleep(rest);
      case "let" -> let(rest);
      case "repeat" -> repeat(rest);
      case "expect" -> expect(rest);
      case "within" -> within(rest);
      case "timeout" -> timeout(rest);
      case "background" -> startInBackground(rest);
      case "wait" -> {
        boolean forBackground =
            !rest.isEmpty()
                && !rest.getFirst().quoted()
                && rest.getFirst().text().equals("background");
        yield forBackground ? awaitBackground(rest) : command(words);
      }
      default -> command(words);
    };
  }

  private List<String> substitute(List<Word> words) {
    variables.unknown(words).forEach(this::warn);
    return variables.substitute(words);
  }

  private int command(List<Word> words) {
    if (isDryRun) {
      return checkCommand(variables.substitute(words));
    }
    List<Variables.Unknown> unknown = variables.unknown(words);
    boolean hasOwnBraces = WITH_OWN_BRACES.contains(Keywords.commandName(words));
    unknown.stream().filter(name -> name.isTypo() || !hasOwnBraces).forEach(this::warn);
    List<String> line = variables.substitute(words);
    int exitCode = runner.run(line, out, err);
    wasMistaken =
        exitCode != 0
            && (runner.wasMistaken(exitCode)
                || unknown.stream().anyMatch(Variables.Unknown::isTypo)
                || (exitCode == Result.INVALID && runner.mistake(line, true).isPresent()));
    return exitCode;
  }

  private void warn(Variables.Unknown name) {
    warn(name.warning());
  }

  private int checkCommand(List<String> words) {
    List<String> known = words.stream().takeWhile(word -> !word.contains(UNKNOWN)).toList();
    Optional<String> mistake = runner.mistake(known, known.size() == words.size());
    if (mistake.isPresent()) {
      throw new ScriptException(mistake.get());
    }
    return 0;
  }

  /**
   * Returns the argument of a keyword. A dry run takes {@code example} for one that it cannot know.
   */
  private String argument(List<Word> words, String example) {
    String text = words.isEmpty() ? "" : variables.substitute(words.subList(0, 1)).getFirst();
    return isDryRun && text.contains(UNKNOWN) ? example : text;
  }

  private int say(String text) {
    return print(out instanceof CapturedOutput ? text : narration.apply(text));
  }

  private int print(String text) {
    if (out instanceof CapturedOutput captured) {
      captured.count(text);
    }
    out.println(text);
    out.flush();
    return 0;
  }

  private int sleep(List<Word> words) {
    if (words.size() != 1) {
      throw new ScriptException("usage: sleep TIME, such as: sleep 500ms");
    }
    pause(millis("sleep", words));
    return 0;
  }

  private void pause(long millis) {
    try {
      Thread.sleep(isDryRun ? 0 : millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ScriptException("interrupted");
    }
  }

  /** Parses the first word as a time. */
  private long millis(String keyword, List<Word> words) {
    try {
      return Durations.parseMillis(argument(words, "1s"));
    } catch (ConfigException e) {
      throw new ScriptException(keyword + ": " + e.getMessage());
    }
  }

  /** Returns the command after a keyword and a time. */
  private static List<Word> commandAfterTime(String keyword, List<Word> words) {
    if (words.size() < 2) {
      throw new ScriptException(
          "usage: " + keyword + " TIME COMMAND, such as: " + keyword + " 5s status");
    }
    return words.subList(1, words.size());
  }

  private int let(List<Word> words) {
    if (words.size() < 2 || !words.getFirst().text().matches("[A-Za-z][A-Za-z0-9_]*")) {
      throw new ScriptException("usage: let NAME COMMAND, such as: let old select leader");
    }
    List<Word> command = words.subList(1, words.size());
    Result result = capture(command);
    if (result.exitCode() != 0) {
      throw ScriptException.unmet("let: the command failed: " + result.err());
    }
    variables.put(
        words.getFirst().text(), new Value(result.out(), Variables.printsOnlyNodes(command)));
    return 0;
  }

  private int repeat(List<Word> words) {
    Matcher range = RANGE.matcher(argument(words, "1"));
    if (!range.matches() || words.size() < 2) {
      throw new ScriptException("usage: repeat N COMMAND, such as: repeat 100 put t m{i}");
    }
    long first = range.group(2) == null ? 1 : Long.parseLong(range.group(1));
    long last = Long.parseLong(range.group(range.group(2) == null ? 1 : 2));
    if (first > last) {
      String why = range.group(2) == null ? "." : ", because it only counts upwards.";
      warn("repeat " + variables.shown(words.getFirst()) + " runs nothing" + why);
    }
    boolean isPublic = range.group(2) == null || variables.arePublic(words.subList(0, 1));
    Optional<Value> outerCounter = variables.get(COUNTER);
    try {
      for (long i = first; i <= last; i++) {
        variables.put(COUNTER, new Value(Long.toString(i), isPublic));
        StringWriter messages = new StringWriter();
        int exitCode = run(words.subList(1, words.size()), messages);
        if (exitCode != 0) {
          err.print(messages);
          return exitCode;
        }
        if (i < last && Thread.currentThread().isInterrupted()) {
          throw new ScriptException("interrupted");
        }
        if (isDryRun || (ONLY_PRINT.contains(words.get(1).text()) && out.checkError())) {
          break;
        }
      }
      return 0;
    } finally {
      outerCounter.ifPresentOrElse(
          value -> variables.put(COUNTER, value), () -> variables.remove(COUNTER));
    }
  }

  /** Runs a command and writes its stderr to {@code messages}. */
  private int run(List<Word> words, StringWriter messages) {
    PrintWriter outerErr = err;
    err = new PrintWriter(messages);
    try {
      return run(words);
    } finally {
      err = outerErr;
    }
  }

  private int expect(List<Word> words) {
    Expectation expectation = new Expectation(words, variables);
    if (isDryRun && expectation.allowsMistake()) {
      return 0;
    }
    variables.unknown(words.subList(0, words.size() - expectation.command().size())).stream()
        .filter(Variables.Unknown::isTypo)
        .forEach(this::warn);
    Result result = capture(expectation.command());
    if (!isDryRun) {
      if (wasMistaken && !expectation.allowsMistake()) {
        expectation.rejectMistake(result);
      }
      expectation.check(result);
      wasMistaken = false; // If it was, then on purpose.
      expectation.doubt(result).ifPresent(this::warn);
      onExpected.accept(expectation.answer(result));
    }
    return 0;
  }

  private Result capture(List<Word> words) {
    if (words.isEmpty()) {
      throw new ScriptException("missing command");
    }
    if (isDryRun) {
      return new Result(run(words), UNKNOWN, "", false);
    }
    PrintWriter outerOut = out;
    StringWriter printed = new StringWriter();
    StringWriter messages = new StringWriter();
    out = new CapturedOutput(printed);
    try {
      int exitCode = run(words, messages);
      if (exitCode != 0 && Thread.currentThread().isInterrupted()) {
        throw new ScriptException("interrupted");
      }
      String text = printed.toString().replaceFirst("\n\\z", "");
      return new Result(exitCode, text, messages.toString().strip(), false);
    } catch (ScriptException e) {
      if (!e.isUnmet()) {
        throw e;
      }
      return new Result(1, "", e.getMessage(), true);
    } finally {
      out = outerOut;
    }
  }

  private int within(List<Word> words) {
    long start = System.nanoTime();
    long end = start + TimeUnit.MILLISECONDS.toNanos(millis("within", words));
    List<Word> command = commandAfterTime("within", words);
    if (isDryRun) {
      return run(command);
    }
    while (true) {
      try {
        StringWriter messages = new StringWriter();
        int exitCode = run(command, messages);
        long now = System.nanoTime();
        if (exitCode == 0 && now - end > 0) {
          warn(
              "within %s: the command succeeded only after %s; to fail then, use timeout."
                  .formatted(
                      variables.shown(words.getFirst()),
                      Durations.format(Math.ceilDiv(now - start, 1_000_000))));
        }
        if (exitCode == 0 || now - end >= 0) {
          err.print(messages);
          return exitCode;
        }
      } catch (ScriptException e) {
        if (!e.isUnmet()
            || System.nanoTime() - end >= 0
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
      pause(RETRY_MILLIS);
    }
  }

  private int timeout(List<Word> words) {
    List<Word> command = commandAfterTime("timeout", words);
    long millis = millis("timeout", words);
    if (isDryRun) {
      return run(command);
    }
    Alarm timeout = new Alarm(millis);
    int exitCode = 0;
    ScriptException failure = null;
    boolean expired;
    try {
      exitCode = run(command);
    } catch (ScriptException e) {
      failure = e;
    } finally {
      expired = timeout.cancel();
    }
    if (expired) {
      throw ScriptException.unmet(
          "expected \"" + text(command) + "\" to end within " + words.getFirst().text());
    }
    if (failure != null) {
      throw failure;
    }
    return exitCode;
  }

  private int startInBackground(List<Word> words) {
    if (words.isEmpty()) {
      throw new ScriptException("usage: background COMMAND");
    }
    if (isDryRun) {
      return run(words);
    }
    CommandRunner concurrent =
        runner
            .forBackground()
            .orElseThrow(() -> new ScriptException("background only works in a script"));
    Variables known = new Variables();
    known.putAll(variables);
    int outerDepth = depth;
    String outerPlace = place;
    background.start(
        text(words),
        output -> {
          try (Interpreter copy = new Interpreter(concurrent, output, output, narration)) {
            copy.variables.putAll(known);
            copy.depth = outerDepth;
            copy.place = outerPlace;
            copy.warnings = warnings;
            copy.runToEnd(words);
          }
        });
    return 0;
  }

  /** Runs a command, and waits for those that it has started in the background. */
  private void runToEnd(List<Word> words) {
    try {
      int exitCode = run(words);
      finish();
      if (exitCode != 0) {
        throw ScriptException.unmet("exit code " + exitCode);
      }
    } catch (ScriptException e) {
      throw classified(e);
    }
  }

  /**
   * Returns the failure of the last line. If a mistaken command has caused it, the line counts as
   * invalid, so that it satisfies no {@code expect fail} around its script or background command.
   */
  ScriptException classified(ScriptException failure) {
    return wasMistaken ? new ScriptException(failure.getMessage()) : failure;
  }

  private int awaitBackground(List<Word> words) {
    if (words.size() > 2) {
      warn(
          "wait background takes only a time; ignored \""
              + text(words.subList(2, words.size()))
              + "\".");
    }
    background.await(
        words.size() > 1 ? millis("wait background", words.subList(1, 2)) : BACKGROUND_MILLIS, out);
    return 0;
  }

  /**
   * Waits for the remaining background commands.
   *
   * @throws ScriptException if one of them failed
   */
  public void finish() {
    background.await(BACKGROUND_MILLIS, out);
  }

  /** Returns whether there are background commands whose result nothing has checked. */
  public boolean hasBackground() {
    return !background.isEmpty();
  }

  /** Cancels the remaining background commands. */
  @Override
  public void close() {
    background.cancel();
  }

  private static String text(List<Word> words) {
    return String.join(" ", words.stream().map(Word::text).toList());
  }
}
