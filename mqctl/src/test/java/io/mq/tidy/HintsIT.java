package io.mq.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreeScanner;
import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.output.Terminals;
import io.mq.tidy.SourceTree.Source;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Every command that a message, a hint or a help page suggests is one that the programs accept. */
class HintsIT {

  private static URLClassLoader mqnodeClasses;
  private static CommandLine mqnode;
  private static Hints hints;

  @BeforeAll
  static void read_both_command_lines() throws Exception {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    Context context =
        new Context(Map.of(), InputStream.nullInputStream(), nowhere, nowhere, Terminals.NONE);
    mqnode = mqnode();
    hints = new Hints(new CommandTree(context).model().commandLine(), mqnode);
  }

  /** mqctl does not depend on mqnode's classes, which the same build has put beside its own. */
  private static CommandLine mqnode() throws Exception {
    Path own =
        Path.of(CommandTree.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path module = SourceTree.root().resolve("mqctl").relativize(own);
    Path classes =
        SourceTree.root().resolve("mqnode").resolve(module.toString().replace("mqctl", "mqnode"));
    mqnodeClasses =
        new URLClassLoader(new URL[] {classes.toUri().toURL()}, HintsIT.class.getClassLoader());
    Class<?> main = mqnodeClasses.loadClass("io.mq.node.main.MqNode");
    Method root = main.getDeclaredMethod("commandLine", UnaryOperator.class);
    Method subcommand = main.getDeclaredMethod("subcommand", String.class);
    root.setAccessible(true);
    subcommand.setAccessible(true);
    UnaryOperator<String> noVariables = _ -> null;
    CommandLine line = (CommandLine) root.invoke(null, noVariables);
    for (String name : List.of("simulate", "inspect", "backup", "convert", "pod")) {
      line.addSubcommand(name, subcommand.invoke(null, name));
    }
    return line;
  }

  @AfterAll
  static void release_the_classes() throws IOException {
    mqnodeClasses.close();
  }

  @Test
  void all_suggested_commands_parse() throws IOException {
    List<String> wrong = new ArrayList<>();
    int before = hints.parsed();
    for (Source source : SourceTree.read()) {
      if (source.isMain()) {
        for (String text : texts(source)) {
          hints.problems(text).forEach(problem -> wrong.add(source + ": " + problem));
        }
      }
    }
    for (Path file : otherFiles()) {
      for (String line : Files.readAllLines(file)) {
        hints.problems(line).forEach(problem -> wrong.add(file.getFileName() + ": " + problem));
      }
    }
    assertEquals("", String.join("\n", wrong));
    assertTrue(hints.parsed() - before > 300, "found only " + (hints.parsed() - before));
  }

  @Test
  void finds_wrong_hints_and_leaves_sentences_alone() {
    for (String wrong :
        List.of(
            "run mqctl frobnicate first.",
            "mqctl up starts one.",
            "mqctl stauts shows it.",
            "use mqctl cluster dwon.",
            "mqctl cluster down --prune removes it.",
            "mqctl heal n2 clears it.",
            "mqctl status -o xml",
            "start it with mqnode --rejoin.",
            "save it with mqnode backup --to FILE.")) {
      assertEquals(1, hints.problems(wrong).size(), wrong);
    }
    for (String right :
        List.of(
            "mqctl starts the nodes, and mqctl cannot see them.",
            "run mqctl in a virtual machine",
            "those that mqctl user adds",
            "run mqctl resume %s, then mqctl cluster up -n %d --name NAME again.")) {
      assertEquals(List.of(), hints.problems(right), right);
    }
  }

  @Test
  void no_line_of_the_help_of_mqnode_has_to_be_broken_again() {
    assertEquals(
        List.of(),
        Stream.concat(Stream.of(mqnode), mqnode.getSubcommands().values().stream())
            .map(CommandLine::getCommandSpec)
            .map(CommandSpec::usageMessage)
            .flatMap(help -> Stream.concat(Stream.of(help.description()), Stream.of(help.footer())))
            .filter(line -> line.length() > 80)
            .toList());
  }

  /** Returns the strings of a file, with %s for each part that is computed. */
  private static List<String> texts(Source source) {
    List<String> texts = new ArrayList<>();
    new TreeScanner<Void, Void>() {
      @Override
      public Void visitBinary(BinaryTree sum, Void unused) {
        if (sum.getKind() != Tree.Kind.PLUS) {
          return super.visitBinary(sum, null);
        }
        texts.add(text(sum));
        return null;
      }

      @Override
      public Void visitLiteral(LiteralTree literal, Void unused) {
        texts.add(text(literal));
        return null;
      }

      private String text(ExpressionTree part) {
        return switch (part) {
          case LiteralTree literal -> String.valueOf(literal.getValue());
          case ParenthesizedTree inner -> text(inner.getExpression());
          case BinaryTree sum when sum.getKind() == Tree.Kind.PLUS ->
              text(sum.getLeftOperand()) + text(sum.getRightOperand());
          default -> {
            scan(part, null);
            yield "%s";
          }
        };
      }
    }.scan(source.tree(), null);
    return texts;
  }

  /** Returns the pages, scripts and templates of the programs. */
  private static List<Path> otherFiles() throws IOException {
    List<Path> found = new ArrayList<>();
    for (String module : List.of("shared", "mqnode", "mqctl")) {
      try (Stream<Path> files = Files.walk(SourceTree.root().resolve(module).resolve("src/main"))) {
        files
            .filter(file -> file.toString().matches(".*\\.(js|html|sh|txt|yaml|tpl)"))
            .forEach(found::add);
      }
    }
    return found;
  }
}
