package io.mq.ctl.os.sandbox.sql;

import java.util.ArrayList;
import java.util.List;

/**
 * Reads the messages of a client in version 3 of PostgreSQL's protocol. Parse gives a statement a
 * name, Bind makes a portal of it, and Execute runs the portal. The empty name is one like any
 * other.
 */
final class PostgresSession implements SqlSession {

  /** A type, and a length that counts itself. The messages of a start have no type. */
  private static final int HEADER_BYTES = 5;

  private static final String TYPES = "BCDEFHPQSXcdfp";

  /** The upper half of the version, or of the codes that ask for encryption in its place. */
  private static final int MAJOR_VERSION = 3;

  private static final int NEGOTIATION = 1234;

  // Close tells the two kinds of names apart by these letters.
  private static final String STATEMENT = "S";
  private static final String PORTAL = "P";

  private final Statements statements;
  private final Frames requests =
      new Frames(HEADER_BYTES, Frames.STATEMENT_BYTES, PostgresSession::length);
  private final Transaction transaction = new Transaction();

  PostgresSession(Statements statements) {
    this.statements = statements;
  }

  static boolean isGreeting(String data) {
    if (data.length() < 2 * Integer.BYTES || number(data, 0) != data.length()) {
      return false;
    }
    long major = number(data, Integer.BYTES) >> Short.SIZE;
    return major == MAJOR_VERSION || major == NEGOTIATION;
  }

  /** No record of TLS begins with a zero or a type, so none is taken for a message. */
  private static long length(String header) {
    if (header.charAt(0) == 0) {
      return number(header, 0);
    }
    return TYPES.indexOf(header.charAt(0)) < 0 ? 0 : 1 + number(header, 1);
  }

  private static long number(String data, int at) {
    long number = 0;
    for (int i = 0; i < Integer.BYTES; i++) {
      number = number << Byte.SIZE | data.charAt(at + i);
    }
    return number;
  }

  @Override
  public Request ask(Segment segment) {
    Statement parsed = Statement.OTHER;
    List<Statement> run = new ArrayList<>();
    boolean awaitsReply = false;
    for (String message : requests.add(segment)) {
      char type = message.charAt(0);
      String[] texts = message.substring(HEADER_BYTES).split("\0", 3);
      String second = texts.length > 1 ? texts[1] : "";
      switch (type) {
        case 'Q' -> run.add(Statement.of(texts[0]));
        case 'P' -> {
          parsed = Statement.of(second);
          statements.put(this, STATEMENT + texts[0], parsed);
        }
        case 'B' -> {
          run.add(statements.get(this, STATEMENT + second));
          statements.put(this, PORTAL + texts[0], run.getLast());
        }
        case 'E' -> run.add(statements.get(this, PORTAL + texts[0]));
        case 'C' -> statements.remove(this, texts[0]);
        case 'S', 'H' -> awaitsReply = true;
        default -> {}
      }
    }
    // A statement that is only prepared names the request if the client sends on without waiting
    // (no Sync or Flush): it is then about to run it, in a later segment.
    if (run.isEmpty() && !awaitsReply) {
      run.add(parsed);
    }
    return Request.of(transaction.run(run));
  }

  @Override
  public void answer(Segment segment) {
    requests.otherSideSpoke();
  }
}
