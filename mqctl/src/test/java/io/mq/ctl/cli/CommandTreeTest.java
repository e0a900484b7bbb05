package io.mq.ctl.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.output.Terminals;
import io.mq.ctl.cluster.script.Words;
import io.mq.shared.fault.Effect;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Rules that every command follows. */
class CommandTreeTest {

  /** An example may follow another program and precede a comment. */
  private static final Pattern EXAMPLE = Pattern.compile("(<\\()?\\bmqctl (.*?)(?: {3,}.*)?$");

  private static CommandSpec model() {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    return new CommandTree(
            new Context(Map.of(), InputStream.nullInputStream(), nowhere, nowhere, Terminals.NONE))
        .model();
  }

  private static List<CommandSpec> all() {
    List<CommandSpec> found = new ArrayList<>();
    add(model(), found);
    assertTrue(found.size() > 40, "the commands were not found");
    return found;
  }

  private static void add(CommandSpec command, List<CommandSpec> found) {
    for (CommandLine below : command.subcommands().values()) {
      found.add(below.getCommandSpec());
      add(below.getCommandSpec(), found);
    }
  }

  @Test
  void every_command_has_a_description_and_valid_examples() {
    List<String> wrong = new ArrayList<>();
    CommandLine mqctl = model().commandLine();
    for (CommandSpec command : all()) {
      String name = command.qualifiedName();
      if (command.usageMessage().description().length == 0) {
        wrong.add(name + " has no description");
      }
      List<List<String>> examples = examples(command);
      if (examples.stream().noneMatch(words -> startsWith(words, name))) {
        wrong.add(name + " has no example of itself among those in its footer: " + examples);
      }
      for (List<String> example : examples) {
        try {
          mqctl.parseArgs(example.toArray(String[]::new));
        } catch (ParameterException e) {
          wrong.add(name + " has an example that is refused: " + example + ": " + e.getMessage());
        }
      }
    }
    assertEquals("", String.join("\n", wrong));
  }

  /** Help shows the first line of each description in the list of commands. */
  @Test
  void every_summary_is_an_imperative_phrase_of_at_most_60_characters() {
    Pattern phrase = Pattern.compile("[A-Z][a-z]+(?<!s),? (?!.*\\. ).*[^.]");
    List<String> wrong = new ArrayList<>();
    for (CommandSpec command : all()) {
      String summary = command.usageMessage().description()[0];
      if (summary.length() > 60 || !phrase.matcher(summary).matches()) {
        wrong.add(command.qualifiedName() + ": " + summary);
      }
    }
    assertEquals("", String.join("\n", wrong));
  }

  @Test
  void every_description_and_example_fits_a_terminal_of_80_columns() {
    assertEquals(
        List.of(),
        all().stream()
            .map(CommandSpec::usageMessage)
            .flatMap(help -> Stream.concat(Stream.of(help.description()), Stream.of(help.footer())))
            .filter(line -> line.replace("%%", "%").length() > 80)
            .toList());
  }

  @Test
  void fault_add_has_a_subcommand_for_every_effect_and_outage() {
    CommandSpec add =
        model().subcommands().get("fault").getSubcommands().get("add").getCommandSpec();
    assertEquals(
        Stream.concat(
                Arrays.stream(Effect.Type.values())
                    .flatMap(
                        type -> Stream.concat(Stream.of(type.toString()), type.aliases().stream())),
                Stream.concat(
                    Stream.of(Outage.values())
                        .map(Outage::word)
                        .filter(it -> FaultNames.ownCommand(it).isEmpty()),
                    Stream.of(
                        "link-reset",
                        "one-way",
                        "slow-disk",
                        "failed-sync",
                        "truncate",
                        "client-cut",
                        "client-delay",
                        "client-drop",
                        "lost-reply")))
            .distinct()
            .sorted()
            .toList(),
        add.subcommands().keySet().stream().sorted().toList());
  }

  private static boolean startsWith(List<String> words, String name) {
    return ("mqctl " + String.join(" ", words) + " ").startsWith(name + " ");
  }

  private static List<List<String>> examples(CommandSpec command) {
    List<List<String>> examples = new ArrayList<>();
    for (String line : command.usageMessage().footer()) {
      Matcher matcher = EXAMPLE.matcher(line);
      if (matcher.find()) {
        String words = matcher.group(2);
        examples.add(words(matcher.group(1) == null ? words : words.replace(")", "")));
      }
    }
    return examples;
  }

  /** Returns the words before a pipe or redirection. */
  private static List<String> words(String example) {
    return Words.of(example).stream()
        .takeWhile(word -> word.quoted() || !List.of("|", ">").contains(word.text()))
        .map(Words.Word::text)
        .toList();
  }

  @Test
  void every_option_and_parameter_has_a_description() {
    List<String> wrong = new ArrayList<>();
    for (CommandSpec command : all()) {
      command
          .args()
          .forEach(argument -> {
            if (argument.description().length == 0) {
              wrong.add(command.qualifiedName() + " " + argument);
            }
          });
    }
    assertEquals("", String.join("\n", wrong));
  }
}
