package io.mq.ctl.support;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of a stack trace. It says where a program has failed, but not why.
 *
 * @param file its path, or for the JVM only its name
 * @param function as the runtime prints it; empty if that is not in the line
 */
public record Frame(Form form, String file, String function) {

  /** An accepted entry has {@code #} in the place of a number, and no quotes. */
  private static final String LINE = ":[0-9#]+";

  /** The forms of a frame. */
  public enum Form {
    JVM(
        "\\s*(at )?(\\S*/)?(?<function>[\\w.$#-]+\\.[\\w$<>#-]+)\\((?<file>[\\w$#]+\\.\\w+|Native"
            + " Method|Unknown Source)("
            + LINE
            + ")?\\)( ~?\\[.*])?"),
    /** Also the backtraces of Rust. Its TAP and Vitest print a frame without "at". */
    NODE(
        "\\s*(?:(?:at|\\x{276F}) (?:async |new )?|(?=(?:async )?(?:\\S+ \\()?(?:node:|file:|/)))"
            + "(?:async )?(?:(?<function>[^\\s(]+)(?: \\[as \\S+])? \\(?)?"
            + "(?<file>(?:node:|\\[|[^\\s(:]*[./]|file:)\\S*?)(?::[0-9]+:[0-9]+|:#)\\)?( \\{)?"),
    PYTHON("\\s*File [\" ]?(?<file>[^\"]*?)[\" ], line [0-9#]+(, in (?<function>.*))?"),
    PYTEST("(?<file>\\S+\\.py)" + LINE + ":( in (?<function>\\S+)| [A-Z]\\w+| )?"),
    GO("\\s*(?<file>\\S+\\.go)" + LINE + "( \\+[\\w#]+( fp=.*)?)?(?<function>)"),
    RUST("thread '.*' (\\([0-9#]+\\) )?panicked at (?<file>\\S+?)(" + LINE + ")+:(?<function>)"),
    RUBY("\\s*from (?<file>\\S+)" + LINE + ":in [`'](?<function>.*)'");

    private final Pattern pattern;

    Form(String regex) {
      pattern = Pattern.compile(regex);
    }
  }

  private static final Pattern LIBRARY_PATH =
      Pattern.compile(
          "node_modules|^node:|/go[-.0-9]*/src/|/pkg/mod/|(^|/src/)(runtime|testing)/\\w+\\.go"
              + "|/lib/python|-packages/|^<frozen|^/rustc/|/\\.cargo/|/gems/");

  /** A frame of the JVM has no path, so only its package can show that it is not the user's. */
  private static final Pattern LIBRARY_PACKAGE =
      Pattern.compile(
          "(javax?|jakarta|jdk|sun|kotlinx?|scala|junit|okhttp3|okio|redis\\.clients"
              + "|org\\.(junit|opentest.*|assertj|hamcrest|testng|awaitility|mockito|gradle|apache"
              + "|eclipse|hibernate|postgresql|springframework)|io\\.(grpc|lettuce|netty|restassured)"
              + "|com\\.(fasterxml|google|mysql|rabbitmq|sun|zaxxer))\\..*");

  /** Returns the frame that a line is. */
  public static Optional<Frame> of(String line) {
    for (Form form : Form.values()) {
      Matcher found = form.pattern.matcher(line);
      if (found.matches()) {
        String function = found.group("function");
        return Optional.of(new Frame(form, found.group("file"), function == null ? "" : function));
      }
    }
    return Optional.empty();
  }

  public static boolean isFrame(String line) {
    return of(line).isPresent();
  }

  /** Returns the line of the innermost frame in a trace that passes a test. */
  public static Optional<String> innermost(List<String> trace, Predicate<Frame> test) {
    // Python prints its innermost frame last.
    boolean isOfPython =
        trace.stream().anyMatch(it -> of(it).filter(Frame::isOfPython).isPresent());
    return (isOfPython ? trace.reversed() : trace)
        .stream().filter(it -> of(it).filter(test).isPresent()).findFirst();
  }

  boolean isOfPython() {
    return form == Form.PYTHON || form == Form.PYTEST;
  }

  /** Returns true for a frame of a runtime or of an installed package. */
  public boolean isInLibrary() {
    return form == Form.JVM
        ? LIBRARY_PACKAGE.matcher(function).matches() || !file.contains(".")
        : LIBRARY_PATH.matcher(file).find();
  }

  /** Returns the source of a frame of the JVM, such as {@code org/shop/Cart.java}. */
  public String source() {
    return function.replaceFirst("[^.]+\\.[^.]+$", "").replace('.', '/') + file;
  }
}
