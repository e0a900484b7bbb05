package io.mq.ctl.cli.base;

import io.mq.ctl.cli.output.Style;
import io.mq.ctl.cluster.script.ScriptException;
import io.mq.ctl.cluster.script.Utf8Lines;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.history.HistoryFormatException;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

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
    // A request that the cluster has not served is an ordinary end of what put -v and get -v show.
    if (!(thrown instanceof RequestException)
        && command.getCommand() instanceof BaseCommand failed
        && failed.isVerbose()) {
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
      case ParameterException e -> UsageErrors.describe(e);
      case ConfigException e -> e.getMessage() + (e.getMessage().matches("(?s).*[.?]") ? "" : ".");
      case NoSuchFileException e -> e.getMessage() + " does not exist.";
      case InvalidPathException e -> "invalid file name: " + e.getMessage() + ".";
      // The message of each of these is nothing but the name of the file.
      case AccessDeniedException e -> "permission denied for " + e.getFile() + ".";
      case FileAlreadyExistsException e -> e.getFile() + " already exists.";
      case NotDirectoryException e -> e.getFile() + " is not a folder.";
      case CharacterCodingException _ -> "a file is not text in UTF-8.";
      case UncheckedIOException e when e.getMessage().equals(e.getCause().toString()) ->
          message(e.getCause());
      case UncheckedIOException e -> e.getMessage() + ": " + message(e.getCause());
      case IOException e -> e.getMessage() + ".";
      default -> "internal error: " + thrown + " (use -v for the stack trace).";
    };
  }

  @Override
  public int handleParseException(ParameterException thrown, String[] arguments) {
    CommandLine command = thrown.getCommandLine();
    PrintWriter err = command.getErr();
    err.println("mqctl: " + Style.escaped(UsageErrors.describe(thrown)));
    err.println("Try: " + command.getCommandSpec().qualifiedName() + " --help");
    err.flush();
    return ExitCode.USAGE.status();
  }
}
