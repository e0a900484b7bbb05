package io.mq.ctl.os.sandbox.sql;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The first words of the statements that some connections have prepared. When it is full, it
 * forgets the one that has been unused for longest. Not thread-safe.
 */
public final class Statements {

  static final int MAX_STATEMENTS = 20_000;

  /** Code generators and tracing libraries put a comment before a statement. */
  private static final Pattern FIRST_WORD =
      Pattern.compile(
          "(?is)(?:\\s++|--[^\\n]*+|(?>/[*].*?[*]/))*+"
              + "(SELECT|INSERT|UPDATE|DELETE|BEGIN|COMMIT|ROLLBACK)\\b");

  private record Key(SqlSession session, String name) {}

  private final SequencedMap<Key, String> words = new LinkedHashMap<>();

  /** Returns a word such as {@code INSERT}, or an empty one. */
  static String firstWord(String sql) {
    Matcher word = FIRST_WORD.matcher(sql);
    return word.lookingAt() ? word.group(1).toUpperCase(Locale.ROOT) : "";
  }

  void put(SqlSession session, String name, String word) {
    words.putLast(new Key(session, name), word);
    if (words.size() > MAX_STATEMENTS) {
      words.pollFirstEntry();
    }
  }

  /** Returns the statement's first word, or "" if it was never seen or has been forgotten. */
  String get(SqlSession session, String name) {
    Key key = new Key(session, name);
    String word = words.get(key);
    if (word == null) {
      return "";
    }
    words.putLast(key, word);
    return word;
  }

  void remove(SqlSession session, String name) {
    words.remove(new Key(session, name));
  }

  /** Forgets the statements of a connection that has ended. */
  public void removeAll(SqlSession session) {
    words.keySet().removeIf(key -> key.session().equals(session));
  }
}
