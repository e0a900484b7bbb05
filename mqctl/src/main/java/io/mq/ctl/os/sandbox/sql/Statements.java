package io.mq.ctl.os.sandbox.sql;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The statements that some connections have prepared. When it is full, it forgets the one that has
 * been unused for longest. Not thread-safe.
 */
public final class Statements {

  static final int MAX_STATEMENTS = 20_000;

  private record Key(SqlSession session, String name) {}

  private final SequencedMap<Key, Statement> prepared = new LinkedHashMap<>();

  void put(SqlSession session, String name, Statement statement) {
    prepared.putLast(new Key(session, name), statement);
    if (prepared.size() > MAX_STATEMENTS) {
      prepared.pollFirstEntry();
    }
  }

  /** Returns a statement, or {@link Statement#OTHER} if it was never seen or has been forgotten. */
  Statement get(SqlSession session, String name) {
    Key key = new Key(session, name);
    Statement statement = prepared.get(key);
    if (statement == null) {
      return Statement.OTHER;
    }
    prepared.putLast(key, statement);
    return statement;
  }

  void remove(SqlSession session, String name) {
    prepared.remove(new Key(session, name));
  }

  /** Forgets the statements of a connection that has ended. */
  public void removeAll(SqlSession session) {
    prepared.keySet().removeIf(key -> key.session().equals(session));
  }
}
