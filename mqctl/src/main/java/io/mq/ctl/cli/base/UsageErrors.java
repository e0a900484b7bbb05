package io.mq.ctl.cli.base;

import io.mq.shared.text.Suggestions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Says what is wrong with a command line, in our words instead of picocli's. */
final class UsageErrors {

  private UsageErrors() {}

  static String describe(ParameterException thrown) {
    CommandSpec command = thrown.getCommandLine().getCommandSpec();
    return switch (thrown) {
      case UnmatchedArgumentException e when !e.getUnmatched().isEmpty() ->
          unmatched(command, e.getUnmatched());
      case MissingParameterException e when !e.getMissing().isEmpty() -> missing(command, e);
      case OverwrittenOptionException e -> name(e.getOverwritten()) + " is given more than once.";
      default -> thrown.getArgSpec() == null ? thrown.getMessage() : invalid(thrown);
    };
  }

  private static String unmatched(CommandSpec command, List<String> words) {
    String word = UserWords.whole(command, words.getFirst());
    if (word.startsWith("-") && word.length() > 1) {
      boolean hasBegunCommand =
          command.positionalParameters().stream()
              .anyMatch(it -> UserWords.isProgram(it) && !it.originalStringValues().isEmpty());
      List<String> options =
          command.options().stream()
              .filter(option -> !option.hidden())
              .flatMap(option -> Stream.of(option.names()))
              .toList();
      String name = word.split("=", 2)[0];
      // One dash too few is a common slip, and every short option is one edit from every other.
      String meant = name.startsWith("--") ? name : "-" + name;
      return (command.parent() == null ? "there is" : name(command) + " has")
          + " no option "
          + name
          + Suggestions.ending(name.length() > 2 ? Suggestions.of(meant, options) : List.of())
          + (hasBegunCommand
                  && !command.commandLine().getParseResult().originalArgs().contains("--")
              ? " If it belongs to your command, put -- before that."
              : "")
          + (UserWords.takesMessages(command) && !word.startsWith("--")
              ? " If it is a message, put -- before it."
              : "");
    }
    if (!command.subcommands().isEmpty()) {
      return UnknownCommand.describe(command, words);
    }
    List<String> labels = command.positionalParameters().stream().map(ArgSpec::paramLabel).toList();
    return "unexpected argument \"%s\": %s takes only %s."
        .formatted(
            word, name(command), labels.isEmpty() ? "options" : String.join(" and ", labels));
  }

  private static String missing(CommandSpec command, MissingParameterException thrown) {
    ArgSpec first = thrown.getMissing().getFirst();
    // Picocli has one exception for an option that is missing and for one that lacks its value.
    if (first.isOption() && !thrown.getMessage().startsWith("Missing required option")) {
      return name(first) + " needs a value, as in " + usage(first) + ".";
    }
    // It also stops at the first parameter that is missing.
    Stream<PositionalParamSpec> later =
        command.positionalParameters().stream()
            .dropWhile(parameter -> !thrown.getMissing().contains(parameter))
            .filter(ArgSpec::required);
    List<String> missing =
        Stream.concat(thrown.getMissing().stream(), later)
            .map(UsageErrors::usage)
            .distinct()
            .toList();
    String needs =
        name(command) + " needs " + String.join(", ", missing).replaceFirst(", (?!.*, )", " and ");
    return Stream.of(command.usageMessage().footer())
        .map(line -> line.strip().split(" {3}", 2)[0].replace("%%", "%"))
        .filter(example -> example.startsWith(command.qualifiedName() + " "))
        .findFirst()
        .map(example -> needs + ", as in: " + example)
        .orElse(needs + ".");
  }

  private static String invalid(ParameterException thrown) {
    ArgSpec argument = thrown.getArgSpec();
    Class<?> type = argument.auxiliaryTypes()[argument.auxiliaryTypes().length - 1];
    String value = thrown.getValue();
    if (type.isEnum()) {
      List<String> words = new ArrayList<>();
      argument.completionCandidates().forEach(word -> words.add(word.toLowerCase(Locale.ROOT)));
      return mustBe(argument, "one of " + String.join(", ", words), value);
    }
    return switch (type.getSimpleName()) {
      case "int", "Integer", "long", "Long" ->
          value.matches("-?[0-9]+")
              ? name(argument) + " is out of range; got " + value + "."
              : mustBe(argument, "a whole number", value);
      case "double", "Double" -> mustBe(argument, "a number", value);
      case "boolean", "Boolean" -> name(argument) + " takes no value; got \"" + value + "\".";
      default ->
          thrown.getCause() instanceof TypeConversionException cause
              ? name(argument) + ": " + cause.getMessage() + "."
              : mustBe(argument, "a valid " + argument.paramLabel(), value);
    };
  }

  private static String mustBe(ArgSpec argument, String what, String value) {
    return "%s must be %s; got \"%s\".".formatted(name(argument), what, value);
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().replaceFirst("^mqctl ", "");
  }

  private static String name(ArgSpec argument) {
    return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
  }

  private static String usage(ArgSpec argument) {
    return argument.isOption() ? name(argument) + " " + argument.paramLabel() : name(argument);
  }
}
