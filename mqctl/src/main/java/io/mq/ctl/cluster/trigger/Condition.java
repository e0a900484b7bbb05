package io.mq.ctl.cluster.trigger;

import io.mq.ctl.cluster.admin.NodeStatus.State;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A condition on a cluster, such as {@code leader(n3) and lag(n2) > 50}. */
@FunctionalInterface
public interface Condition {

  Truth evaluate(Facts facts);

  /** Returns true if the condition is known to be met. */
  default boolean holds(Facts facts) {
    return evaluate(facts) == Truth.TRUE;
  }

  /**
   * Parses a condition of a schedule, which sees the status of the nodes and the {@link Outcomes}.
   *
   * @throws ClusterException if the text is invalid
   */
  static Condition parse(String text) {
    return new Parser(text, true).whole(Parser::or);
  }

  /** Parses a condition on the facts of an {@link Observer}, which has logs, but no outcomes. */
  static Condition parseWithLogs(String text) {
    return new Parser(text, false).whole(Parser::or);
  }

  /** Parses a figure, such as {@code commit(n1)}. Its value is empty if it is unknown. */
  static Function<Facts, Optional<Long>> parseFigure(String text) {
    var figure = new Parser(text, false).whole(parser -> parser.figure(parser.token()));
    return facts -> figure.apply(facts).filter(Range::isExact).map(Range::least);
  }

  /**
   * A recursive descent parser.
   *
   * <pre>
   * or      = and { "or" and }
   * and     = not { "and" not }
   * not     = "not" not | "(" or ")" | ["after"] fact
   * fact    = "leader" [ node ] | "up" node | "down" node | "elections" "(" NUMBER ")"
   *         | "agree" [ "(" NODE "," NODE { "," NODE } ")" ] | "has" "(" NODE "," MESSAGE ")"
   *         | figure OPERATOR NUMBER
   * figure  = "lag" node | "term" [ node ] | "commit" [ node ] | "nodes" | "elections"
   *         | "acknowledged" | "failed" | "unknown"
   * node    = "(" NODE ")"
   * </pre>
   */
  final class Parser {

    /** The word behind a comma may be a message: any characters, in quotes if need be. */
    private static final Pattern TOKEN =
        Pattern.compile(
            "(?<=,)\\s*(\"[^\"]*\"|'[^']*'|[^\\s(),\"']+)|\\s*([a-z][a-z0-9]*|[0-9]+|[<>!]=|[<>=(),])");

    /** Also bounds the depth of the recursion. */
    private static final int MAX_LENGTH = 1_000;

    private final String text;
    private final boolean isInSchedule;
    private final List<String> tokens = new ArrayList<>();
    private int next;

    private Parser(String text, boolean isInSchedule) {
      this.isInSchedule = isInSchedule;
      this.text = text;
      if (text.length() > MAX_LENGTH) {
        throw ClusterException.usage("a condition can have at most " + MAX_LENGTH + " characters.");
      }
      Matcher matcher = TOKEN.matcher(text);
      int end = 0;
      while (end < text.stripTrailing().length()) {
        if (!matcher.find(end) || matcher.start() != end) {
          throw invalid("unexpected \"" + text.substring(end).strip() + "\"");
        }
        tokens.add(matcher.group().strip());
        end = matcher.end();
      }
    }

    private <T> T whole(Function<Parser, T> rule) {
      T parsed = rule.apply(this);
      if (next < tokens.size()) {
        throw invalid("unexpected \"" + tokens.get(next) + "\"");
      }
      return parsed;
    }

    private Condition or() {
      Condition condition = and();
      while (accept("or")) {
        Condition left = condition;
        Condition right = and();
        condition = facts -> left.evaluate(facts).or(right.evaluate(facts));
      }
      return condition;
    }

    private Condition and() {
      Condition condition = not();
      while (accept("and")) {
        Condition left = condition;
        Condition right = not();
        condition = facts -> left.evaluate(facts).and(right.evaluate(facts));
      }
      return condition;
    }

    private Condition not() {
      if (accept("not")) {
        Condition condition = not();
        return facts -> condition.evaluate(facts).not();
      }
      if (accept("(")) {
        Condition condition = or();
        require(")");
        return condition;
      }
      var _ = accept("after"); // Optional, as in "after elections(3)".
      return fact(token());
    }

    private Condition fact(String name) {
      return switch (name) {
        case "leader" -> {
          if (peek("(")) {
            NodeId node = node();
            yield facts -> facts.leads(node);
          }
          yield facts -> Truth.of(facts.leader().isPresent());
        }
        case "up", "down" -> {
          NodeId node = node();
          yield facts -> name.equals("up") ? facts.up(node) : facts.up(node).not();
        }
        case "agree" -> agree();
        case "has" -> has();
        default -> {
          if (name.equals("elections") && accept("(")) {
            long number = number();
            require(")");
            yield facts -> Truth.of(facts.elections() >= number);
          }
          yield comparison(figure(name));
        }
      };
    }

    private Condition agree() {
      if (!accept("(")) {
        return facts -> facts.agree(facts.nodes());
      }
      List<NodeId> nodes = new ArrayList<>(List.of(name()));
      require(",");
      do {
        nodes.add(name());
      } while (accept(","));
      require(")");
      return facts -> facts.agree(nodes);
    }

    private Condition has() {
      if (isInSchedule) {
        throw invalid("only mqctl when can look for a message in a log");
      }
      require("(");
      NodeId node = name();
      require(",");
      String word = token();
      String message = word.matches("(?s)[\"'].*") ? word.substring(1, word.length() - 1) : word;
      require(")");
      return facts ->
          facts.isUp(node) ? Truth.of(facts.logHas().apply(node, message)) : Truth.UNKNOWN;
    }

    private Function<Facts, Optional<Range>> figure(String name) {
      return switch (name) {
        case "lag" -> {
          NodeId node = node();
          yield facts -> facts.lag(node).map(Range::exactly);
        }
        case "term", "commit" -> {
          ToLongFunction<State> figure = name.equals("term") ? State::term : State::commitIndex;
          if (peek("(")) {
            NodeId node = node();
            yield facts -> facts.of(node, figure).map(Range::exactly);
          }
          yield name.equals("term") ? Facts::term : Facts::commit;
        }
        case "nodes" -> facts -> Optional.of(Range.exactly(facts.answers().count()));
        case "elections" -> facts -> Optional.of(Range.exactly(facts.elections()));
        case "acknowledged" -> outcomes(name, Outcomes::acknowledged);
        case "failed" -> outcomes(name, Outcomes::failed);
        case "unknown" -> outcomes(name, Outcomes::unknown);
        default ->
            throw invalid(
                "expected leader, up, down, agree, %s, lag, term, commit, nodes or elections, got \"%s\""
                    .formatted(isInSchedule ? "acknowledged, failed, unknown" : "has", name));
      };
    }

    private Function<Facts, Optional<Range>> outcomes(String name, ToLongFunction<Outcomes> count) {
      if (!isInSchedule) {
        throw invalid(
            name + " counts the operations of a chaos run, so only a schedule can use it");
      }
      return facts -> Optional.of(Range.exactly(count.applyAsLong(facts.outcomes())));
    }

    private Condition comparison(Function<Facts, Optional<Range>> figure) {
      String operator = token();
      IntPredicate fits =
          switch (operator) {
            case ">" -> order -> order > 0;
            case ">=" -> order -> order >= 0;
            case "<" -> order -> order < 0;
            case "<=" -> order -> order <= 0;
            case "=" -> order -> order == 0;
            case "!=" -> order -> order != 0;
            default -> throw invalid("expected > >= < <= = or !=, got \"" + operator + "\"");
          };
      long number = number();
      return facts -> figure.apply(facts).map(it -> it.compare(number, fits)).orElse(Truth.UNKNOWN);
    }

    private NodeId node() {
      require("(");
      NodeId node = name();
      require(")");
      return node;
    }

    private NodeId name() {
      String name = token();
      return NodeId.parseFromZero(name)
          .orElseThrow(() -> invalid("expected a node such as n3, got \"" + name + "\""));
    }

    private long number() {
      String token = token();
      try {
        return Long.parseLong(token);
      } catch (NumberFormatException e) {
        throw invalid("expected a number, got \"" + token + "\"");
      }
    }

    private boolean peek(String token) {
      return next < tokens.size() && tokens.get(next).equals(token);
    }

    private boolean accept(String token) {
      boolean found = peek(token);
      next += found ? 1 : 0;
      return found;
    }

    private void require(String token) {
      if (!accept(token)) {
        String found = next < tokens.size() ? "\"" + tokens.get(next) + "\"" : "the end";
        throw invalid("expected \"" + token + "\", got " + found);
      }
    }

    private String token() {
      if (next == tokens.size()) {
        throw invalid("unexpected end");
      }
      next++;
      return tokens.get(next - 1);
    }

    private ClusterException invalid(String reason) {
      return ClusterException.usage(
          ("invalid condition \"%s\": %s. Examples: leader(n3) and lag(n2) > 50; after "
                  + "elections(3).")
              .formatted(text, reason));
    }
  }
}
