package io.mq.ctl.os.sandbox.sql;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Names the requests of one connection. A commit has no table of its own, and losing its reply
 * repeats the whole transaction, so it is named by the tables that were changed. Not thread-safe.
 */
final class Transaction {

  private static final int MAX_TABLES = 4;

  private final SortedSet<String> changed = new TreeSet<>();

  /**
   * Takes the statements that one segment runs, and returns a text such as {@code INSERT orders}.
   * It has the first command and the first table, since drivers send {@code BEGIN} together with
   * the next statement.
   */
  String run(List<Statement> statements) {
    String command = "";
    String table = "";
    for (Statement each : statements) {
      String own = each.command().equals("COMMIT") ? String.join("+", changed) : each.table();
      command = command.isEmpty() ? each.command() : command;
      table = table.isEmpty() ? own : table;
      note(each);
    }
    return (command + " " + table).strip();
  }

  private void note(Statement statement) {
    if (statement.isBoundary()) {
      changed.clear();
    }
    if (statement.changesTable() && !statement.table().isEmpty() && changed.size() < MAX_TABLES) {
      changed.add(statement.table());
    }
  }
}
