package io.mq.ctl.cli.base;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Refuses a line in which picocli has taken a word of the user for an option, so that the command
 * would succeed without it. Stateless.
 */
public final class UserWords {

  private UserWords() {}

  /** Checks a line that picocli has accepted. */
  public static void check(ParseResult parsed) {
    CommandLine last = parsed.asCommandLineList().getLast();
    List<String> words = parsed.originalArgs();
    boolean showsHelp =
        parsed.asCommandLineList().stream().anyMatch(CommandLine::isUsageHelpRequested);
    Optional<String> help = words.stream().filter(List.of("-h", "--help")::contains).findFirst();
    if (showsHelp && help.isEmpty()) {
      // Picocli reads -hello as -h -ello, and ignores all mistakes once it has seen -h.
      List<String> joined = words.stream().filter(it -> it.matches("(?s)-[^-]*h.*")).toList();
      throw new UnmatchedArgumentException(last, joined.isEmpty() ? words : joined);
    }
    if (showsHelp && takesMessages(last.getCommandSpec()) && hasArguments(last)) {
      throw new ParameterException(
          last,
          "nothing was put, because %s is an option. If it is a message, put -- before it; for help, run mqctl help put."
              .formatted(help.get()));
    }
    if (!words.contains("--")) {
      checkProgram(last);
    }
  }

  private static boolean hasArguments(CommandLine command) {
    return !command.getParseResult().matchedPositionals().isEmpty();
  }

  /** In {@code exec n1 grep -v x}, the flag is hardly meant for mqctl. */
  private static void checkProgram(CommandLine command) {
    Optional<String> flag =
        command.getParseResult().matchedArgs().stream()
            .dropWhile(argument -> !isProgram(argument))
            .filter(argument -> argument.isOption() && argument.inherited())
            .flatMap(option -> Stream.of(((OptionSpec) option).names()))
            .filter(command.getParseResult().originalArgs()::contains)
            .findFirst();
    if (flag.isPresent()) {
      throw new ParameterException(
          command,
          "%s may be meant for mqctl or for your command; put -- before your command, and the options of mqctl before that."
              .formatted(flag.get()));
    }
  }

  /** Returns true for the arguments that are a program with options of its own. */
  static boolean isProgram(ArgSpec argument) {
    return argument.isPositional() && String.join(" ", argument.description()).contains("after --");
  }

  static boolean takesMessages(CommandSpec command) {
    return command.positionalParameters().stream()
        .anyMatch(parameter -> parameter.paramLabel().equals("MESSAGE"));
  }

  /** Returns the word as it was typed, of which picocli reports the rest: -very for -ery. */
  static String whole(CommandSpec command, String rest) {
    List<String> words = command.commandLine().getParseResult().originalArgs();
    return words.contains(rest)
        ? rest
        : words.stream()
            .filter(word -> word.startsWith("-") && word.endsWith(rest.replaceFirst("^-", "")))
            .findFirst()
            .orElse(rest);
  }
}
