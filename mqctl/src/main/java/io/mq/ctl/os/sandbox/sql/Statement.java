package io.mq.ctl.os.sandbox.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What an SQL statement does. It is read from the statement's words, without a grammar, so that it
 * fits each dialect and a text that is cut off.
 *
 * @param command such as {@code INSERT}; empty unless it is one of the usual ones
 * @param table the one that it changes, or else the first that it reads, or else the function that
 *     it calls; empty if it has none. The schema is left out, since tests often make one up
 * @param changesTable whether it is the first of those
 */
record Statement(String command, String table, boolean changesTable) {

  static final Statement OTHER = new Statement("", "", false);

  private static final int MAX_TABLE_CHARS = 64;

  /** Takes the place of the table in a rollback after which the transaction continues. */
  private static final String SAVEPOINT = "savepoint";

  private static final Set<String> CHANGES =
      Set.of("INSERT", "UPDATE", "DELETE", "REPLACE", "MERGE");

  /** The words that may stand between such a command and its table. */
  private static final Set<String> BEFORE_TABLE =
      Set.of("INTO", "FROM", "ONLY", "IGNORE", "LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED", "QUICK");

  /** After these, {@code UPDATE} is a part of another clause. */
  private static final Set<String> BEFORE_CLAUSE = Set.of("FOR", "KEY", "DO");

  /** Code generators and tracing libraries put a comment before a statement. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?s)--[^\\n]*+|/[*].*?(?:[*]/|$)|'[^']*+'?"
              + "|(?<token>\"[^\"]*+\"|`[^`]*+`|[\\w$\\x80-\\xff]++|[().])");

  private static final Pattern NAME = Pattern.compile("[\"`A-Za-z_\\x80-\\xff].*");

  static Statement of(String sql) {
    List<String> tokens = tokens(sql);
    String command = word(tokens, 0);
    if (CHANGES.contains(command)) {
      return new Statement(command, table(tokens, 1), true);
    }
    return switch (command) {
      case "SELECT", "CALL" -> new Statement(command, source(tokens), false);
      case "WITH", "BEGIN" -> ofSeveral(command, tokens);
      case "START" -> word(tokens, 1).equals("TRANSACTION") ? ofSeveral("BEGIN", tokens) : OTHER;
      case "COMMIT" -> new Statement(command, "", false);
      case "ROLLBACK" -> new Statement(command, isToSavepoint(tokens) ? SAVEPOINT : "", false);
      default -> OTHER;
    };
  }

  /** Returns true if it begins or ends a transaction. */
  boolean isBoundary() {
    return List.of("BEGIN", "COMMIT").contains(command)
        || (command.equals("ROLLBACK") && !table.equals(SAVEPOINT));
  }

  private static boolean isToSavepoint(List<String> tokens) {
    return tokens.stream().limit(3).anyMatch("TO"::equalsIgnoreCase);
  }

  /** Reads a text in which further statements may follow the first word. */
  private static Statement ofSeveral(String command, List<String> tokens) {
    for (int at = 1; at < tokens.size(); at++) {
      boolean isChange =
          CHANGES.contains(word(tokens, at))
              && !BEFORE_CLAUSE.contains(word(tokens, at - 1))
              && !word(tokens, at + 1).equals("(");
      if (isChange) {
        return new Statement(command, table(tokens, at + 1), true);
      }
    }
    return new Statement(command, source(tokens), false);
  }

  /** Prefers the outermost {@code FROM}, since {@code extract(day FROM x)} has that word too. */
  private static String source(List<String> tokens) {
    String table = "";
    int tableDepth = Integer.MAX_VALUE;
    int depth = 0;
    for (int at = 1; at < tokens.size(); at++) {
      String token = tokens.get(at);
      depth += token.equals("(") ? 1 : token.equals(")") ? -1 : 0;
      if (token.equalsIgnoreCase("FROM") && depth < tableDepth && !table(tokens, at).isEmpty()) {
        table = table(tokens, at);
        tableDepth = depth;
      }
    }
    int call = tokens.indexOf("(");
    return table.isEmpty() && call > 1 ? name(tokens.get(call - 1)) : table;
  }

  private static String table(List<String> tokens, int from) {
    int at = from;
    while (BEFORE_TABLE.contains(word(tokens, at))) {
      at++;
    }
    while (word(tokens, at + 1).equals(".")) {
      at += 2;
    }
    return at < tokens.size() ? name(tokens.get(at)) : "";
  }

  private static String name(String token) {
    String name = NAME.matcher(token).matches() ? token.replaceAll("[\"`]", "") : "";
    return name.substring(0, Math.min(name.length(), MAX_TABLE_CHARS)).replaceAll("\\W", "_");
  }

  private static String word(List<String> tokens, int at) {
    return at < tokens.size() ? tokens.get(at).toUpperCase(Locale.ROOT) : "";
  }

  private static List<String> tokens(String sql) {
    List<String> tokens = new ArrayList<>();
    for (Matcher next = TOKEN.matcher(sql); next.find(); ) {
      if (next.group("token") != null) {
        tokens.add(next.group("token"));
      } else if (next.group().startsWith("'") && next.group().contains("\\")) {
        break; // Dialects differ in where such a string ends, and no word of it may become a name.
      }
    }
    return tokens;
  }
}
