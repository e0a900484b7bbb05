package io.mq.ctl.cluster.trigger;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A condition on a cluster, such as {@code leader(n3) and lag(n2) > 50}. */
@FunctionalInterface
public interface Condition {

  /** Returns true if the condition is met. */
  boolean holds(Facts facts);

  /**
   * Parses a condition.
   *
   * @throws ClusterException if the text is invalid
   */
  static Condition parse(String text) {
    return new Parser(text).parse();
  }

  /**
   * A recursive descent parser.
   *
   * <pre>
   * or      = and { "or" and }
   * and     = not { "and" not }
   * not     = "not" not | "(" or ")" | ["after"] fact
   * fact    = "leader" [ "(" NODE ")" ] | "up" "(" NODE ")" | "down" "(" NODE ")"
   *         | "elections" "(" NUMBER ")" | figure OPERATOR NUMBER
   * figure  = "lag" "(" NODE ")" | "term" | "commit" | "nodes" | "elections"
   * </pre>
   */
  final class Parser {

    private static final Pattern TOKEN =
        Pattern.compile("\\s*([a-z][a-z0-9]*|[0-9]+|[<>!]=|[<>=()])");

    /** Also bounds the depth of the recursion. */
    private static final int MAX_LENGTH = 1_000;

    private final String text;
    private final List<String> tokens = new ArrayList<>();
    private int next;

    private Parser(String text) {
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
        tokens.add(matcher.group(1));
        end = matcher.end();
      }
    }

    private Condition parse() {
      Condition condition = or();
      if (next < tokens.size()) {
        throw invalid("unexpected \"" + tokens.get(next) + "\"");
      }
      return condition;
    }

    private Condition or() {
      Condition condition = and();
      while (accept("or")) {
        Condition left = condition;
        Condition right = and();
        condition = facts -> left.holds(facts) || right.holds(facts);
      }
      return condition;
    }

    private Condition and() {
      Condition condition = not();
      while (accept("and")) {
        Condition left = condition;
        Condition right = not();
        condition = facts -> left.holds(facts) && right.holds(facts);
      }
      return condition;
    }

    private Condition not() {
      if (accept("not")) {
        Condition condition = not();
        return facts -> !condition.holds(facts);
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
            yield facts -> facts.leader().filter(node::equals).isPresent();
          }
          yield facts -> facts.leader().isPresent();
        }
        case "up" -> {
          NodeId node = node();
          yield facts -> facts.isUp(node);
        }
        case "down" -> {
          NodeId node = node();
          yield facts -> !facts.isUp(node);
        }
        case "elections" -> {
          if (accept("(")) {
            long number = number();
            require(")");
            yield facts -> facts.elections() >= number;
          }
          yield comparison(facts -> OptionalLong.of(facts.elections()));
        }
        case "lag" -> {
          NodeId node = node();
          yield comparison(facts -> facts.lag(node));
        }
        case "term" -> comparison(facts -> OptionalLong.of(facts.term()));
        case "commit" -> comparison(facts -> OptionalLong.of(facts.commit()));
        case "nodes" -> comparison(facts -> OptionalLong.of(facts.last().size()));
        default ->
            throw invalid(
                "expected leader, up, down, lag, term, commit, nodes or elections, got \""
                    + name
                    + "\"");
      };
    }

    /** An unknown figure meets no comparison. */
    private Condition comparison(Function<Facts, OptionalLong> figure) {
      String operator = token();
      if (!List.of(">", ">=", "<", "<=", "=", "!=").contains(operator)) {
        throw invalid("expected > >= < <= = or !=, got \"" + operator + "\"");
      }
      long number = number();
      return facts -> {
        OptionalLong value = figure.apply(facts);
        return value.isPresent() && compare(value.getAsLong(), operator, number);
      };
    }

    private static boolean compare(long value, String operator, long number) {
      return switch (operator) {
        case ">" -> value > number;
        case ">=" -> value >= number;
        case "<" -> value < number;
        case "<=" -> value <= number;
        case "=" -> value == number;
        default -> value != number;
      };
    }

    private NodeId node() {
      require("(");
      String name = token();
      require(")");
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
