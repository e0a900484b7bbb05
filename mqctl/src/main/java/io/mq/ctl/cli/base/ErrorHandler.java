package io.mq.ctl.cli.base;

import io.mq.ctl.cli.output.Style;
import io.mq.ctl.complete.Suggestions;
import io.mq.ctl.script.ScriptException;
import io.mq.ctl.script.Utf8Lines;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.history.HistoryFormatException;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports every exception as a message on stderr and an exit code. */
public final class ErrorHandler implements IExecutionExceptionHandler, IParameterExceptionHandler {

  /** Returns the exit code for an exception. */
  public static ExitCode exitCode(Throwable thrown) {
    return switch (thrown) {
      case ClusterException e ->
          switch (e.kind()) {
            case USAGE -> ExitCode.USAGE;
            case FAILED -> ExitCode.FAILED;
            case UNREACHABLE -> ExitCode.UNREACHABLE;
            case UNKNOWN -> ExitCode.UNDECIDED;
          };
      case RequestException e -> e.code().map(ErrorHandler::exitCode).orElse(ExitCode.UNDECIDED);
      case ConfigException _,
          HistoryFormatException _,
          NoSuchFileException _,
          InvalidPathException _,
          Utf8Lines.InvalidLineException _,
          ParameterException _ ->
          ExitCode.USAGE;
      default -> ExitCode.FAILED;
    };
  }

  private static ExitCode exitCode(ErrorCode code) {
    return switch (code) {
      case NO_LEADER, NOT_LEADER, BUSY, STOPPING -> ExitCode.UNREACHABLE;
      case BAD_REQUEST, TOO_LARGE -> ExitCode.USAGE;
      default -> ExitCode.FAILED;
    };
  }

  @Override
  public int handleExecutionException(Exception thrown, CommandLine command, ParseResult result) {
    if (thrown instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    if (Thread.currentThread().isInterrupted()) {
      return ExitCode.INTERRUPTED.status(); // The shell reports that the command was cancelled.
    }
    PrintWriter err = command.getErr();
    print(thrown, err);
    if (command.getCommand() instanceof BaseCommand failed && failed.isVerbose()) {
      thrown.printStackTrace(err);
    }
    err.flush();
    return exitCode(thrown).status();
  }

  /** Reports an exception in one line. */
  public static void print(Exception thrown, PrintWriter err) {
    err.println("mqctl: " + Style.escaped(message(thrown)));
    err.flush();
  }

  /** Returns the sentence that describes an exception. */
  public static String message(Exception thrown) {
    return switch (thrown) {
      case ClusterException e -> e.getMessage();
      case RequestException e -> e.getMessage();
      case ScriptException e -> e.getMessage();
      case ParameterException e -> parseError(e);
      case ConfigException e -> e.getMessage() + ".";
      case NoSuchFileException e -> e.getMessage() + " does not exist.";
      case InvalidPathException e -> "invalid file name: " + e.getMessage() + ".";
      case IOException e -> e.getMessage() + ".";
      default -> "internal error: " + thrown + " (use -v for the stack trace).";
    };
  }

  @Override
  public int handleParseException(ParameterException thrown, String[] arguments) {
    CommandLine command = thrown.getCommandLine();
    PrintWriter err = command.getErr();
    err.println("mqctl: " + parseError(thrown));
    err.println("Try: " + command.getCommandSpec().qualifiedName() + " --help");
    err.flush();
    return ExitCode.USAGE.status();
  }

  private static String parseError(ParameterException thrown) {
    if (!(thrown instanceof UnmatchedArgumentException unmatched)
        || unmatched.getUnmatched().isEmpty()) {
      return thrown.getMessage();
    }
    CommandSpec command = thrown.getCommandLine().getCommandSpec();
    String word = unmatched.getUnmatched().getFirst();
    if (word.startsWith("-") && word.length() > 1) {
      List<String> options =
          command.options().stream().flatMap(option -> List.of(option.names()).stream()).toList();
      String name = word.split("=", 2)[0];
      return command.qualifiedName() + " has no option " + name + suggestion(name, options);
    }
    return command.subcommands().isEmpty()
        ? "unexpected argument \"" + word + "\"; quote arguments that contain spaces."
        : unknownCommand(command, word);
  }

  /** Describes a mistyped subcommand. */
  public static String unknownCommand(CommandSpec parent, String word) {
    List<String> commands =
        parent.subcommands().values().stream()
            .map(CommandLine::getCommandSpec)
            .filter(subcommand -> !subcommand.usageMessage().hidden())
            .map(CommandSpec::name)
            .toList();
    String group = parent.parent() == null ? "" : parent.name() + " ";
    return "unknown command \"" + group + word + "\"" + suggestion(word, commands);
  }

  private static String suggestion(String word, List<String> known) {
    List<String> near = Suggestions.of(word, known);
    return near.isEmpty() ? "." : "; did you mean " + String.join(" or ", near) + "?";
  }
}
