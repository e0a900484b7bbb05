package io.mq.tidy;

import io.mq.ctl.cluster.script.Words;
import io.mq.shared.text.Suggestions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Finds commands in English text and parses them. A command ends at punctuation, or at the first
 * word that is neither a subcommand, an option, its value, nor looks like an argument.
 */
final class Hints {

  private static final Pattern PROGRAM = Pattern.compile("(?<![\\w/.$-])(mqctl|mqnode) (?=\\S)");
  private static final Pattern END = Pattern.compile("[.,;:]( |$)|%n|[\n)`<]| {2}| [|>(#] ?");
  private static final Pattern ADVICE = Pattern.compile("(?is).*\\b(run|see|try:?|use|then) ");
  private static final Pattern NO_COMMAND =
      Pattern.compile("\\w+[^s]s|in|on|as|at|to|of|or|and|for|from|with|without|again|itself");
  private static final Pattern PLACEHOLDER = Pattern.compile(".*(%[sd]|[${]).*|[A-Z][A-Z_/.]*");
  private static final Pattern ARGUMENT = Pattern.compile("n?[0-9].*|all|leader|.*[/.| ].*");

  private final Map<String, CommandLine> programs;
  private int parsed;

  Hints(CommandLine mqctl, CommandLine mqnode) {
    programs = Map.of("mqctl", mqctl, "mqnode", mqnode);
    programs.values().forEach(Hints::collectErrors);
  }

  private static void collectErrors(CommandLine command) {
    command.getCommandSpec().parser().collectErrors(true);
    command.parseArgs(); // A subcommand can only parse by itself once its parent has parsed.
    command.getSubcommands().values().forEach(Hints::collectErrors);
  }

  /** Returns how many commands were found so far. */
  int parsed() {
    return parsed;
  }

  /** Returns what is wrong with the commands in a text. */
  List<String> problems(String text) {
    List<String> problems = new ArrayList<>();
    for (Matcher name = PROGRAM.matcher(text); name.find(); ) {
      String rest = END.split(text.substring(name.end()), 2)[0];
      List<String> words =
          Words.scan(rest).words().stream()
              .map(word -> word.text().replaceFirst("[.,]$|(?<=[a-z])%s$", ""))
              .toList();
      boolean isAdvice = ADVICE.matcher(text.substring(0, name.start())).matches();
      String line = name.group() + rest;
      problem(programs.get(name.group(1)), words, isAdvice)
          .ifPresent(problem -> problems.add(line + ": " + problem));
    }
    return problems;
  }

  private Optional<String> problem(CommandLine program, List<String> words, boolean isAdvice) {
    CommandLine command = program;
    int start = 0;
    int end = 0;
    for (; end < words.size(); end++) {
      String word = words.get(end);
      if (command.getSubcommands().containsKey(word)) {
        command = command.getSubcommands().get(word);
        start = end + 1;
      } else if (word.equals("--")) {
        end = words.size() - 1;
      } else if (word.startsWith("-") && word.length() > 1) {
        OptionSpec option = command.getCommandSpec().findOption(word);
        end += option != null && option.arity().min() > 0 && end + 1 < words.size() ? 1 : 0;
      } else if (!command.getSubcommands().isEmpty()) {
        if (isMeantAsCommand(command, word, isAdvice)) {
          return Optional.of("there is no command " + word);
        }
        break;
      } else if (!PLACEHOLDER.matcher(word).matches() && !ARGUMENT.matcher(word).matches()) {
        break;
      }
    }
    return end == 0 ? Optional.empty() : parse(command, words.subList(start, end));
  }

  /** Tells a wrong command from a sentence about the program, such as "mqctl cannot see it". */
  private static boolean isMeantAsCommand(CommandLine parent, String word, boolean isAdvice) {
    List<String> names = names(parent).toList();
    boolean isVerb = names.contains(word.replaceFirst("s$", ""));
    boolean isTypo = word.length() > 4 && !isVerb && !Suggestions.of(word, names).isEmpty();
    return names.contains(word)
        || isTypo
        || (isAdvice && word.matches("[a-z-]+") && !NO_COMMAND.matcher(word).matches());
  }

  private static Stream<String> names(CommandLine parent) {
    return parent.getSubcommands().entrySet().stream()
        .flatMap(each -> Stream.concat(Stream.of(each.getKey()), names(each.getValue())));
  }

  /** A text may name a command without its arguments, and a placeholder fits every type. */
  private Optional<String> parse(CommandLine command, List<String> arguments) {
    parsed++;
    List<Exception> errors = command.parseArgs(arguments.toArray(String[]::new)).errors();
    // Picocli reports a parameter that it could not convert again, as unmatched.
    boolean hasUnconverted = errors.stream().anyMatch(Hints::isAboutPlaceholder);
    return errors.stream()
        .filter(error -> !(error instanceof MissingParameterException))
        .filter(error -> !isAboutPlaceholder(error))
        .filter(error ->
            !(hasUnconverted
                && error instanceof UnmatchedArgumentException unmatched
                && !unmatched.isUnknownOption()))
        .map(Exception::getMessage)
        .findFirst();
  }

  private static boolean isAboutPlaceholder(Exception error) {
    if (error instanceof UnmatchedArgumentException unmatched) {
      return unmatched.getUnmatched().equals(List.of("%s")); // It may be computed options.
    }
    return error instanceof ParameterException invalid
        && invalid.getValue() != null
        && PLACEHOLDER.matcher(invalid.getValue()).matches();
  }
}
