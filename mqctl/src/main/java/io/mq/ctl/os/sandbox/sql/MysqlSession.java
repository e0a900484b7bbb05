package io.mq.ctl.os.sandbox.sql;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads the protocol of MySQL and MariaDB. There the server gives a prepared statement its number,
 * so both directions are read.
 */
final class MysqlSession implements SqlSession {

  /** Three bytes of length, and a counter that is 0 in a command and 1 as its reply begins. */
  private static final int HEADER_BYTES = 4;

  private static final int COUNTER_AT = 3;
  private static final int BODY_AT = HEADER_BYTES + 1;

  /** After its length: the counter, version 10 of the protocol, and the version of the server. */
  private static final Pattern GREETING = Pattern.compile("(?s)...\\x00\\x0a[0-9]+[.][0-9]");

  /** The capabilities with which a client turns to zlib, TLS or zstd. */
  private static final long UNREADABLE = 1 << 5 | 1 << 11 | 1 << 26;

  private static final char COM_QUERY = 0x03;
  private static final char COM_STMT_PREPARE = 0x16;
  private static final char COM_STMT_EXECUTE = 0x17;
  private static final char COM_STMT_SEND_LONG_DATA = 0x18;
  private static final char COM_STMT_CLOSE = 0x19;
  private static final char COM_STMT_FETCH = 0x1c;
  private static final char COM_STMT_BULK_EXECUTE = 0xfa;
  private static final char OK = 0x00;
  private static final char ERROR = 0xff;

  /** COM_STMT_PREPARE_OK, without and with the flag for optional metadata. */
  private static final List<Integer> PREPARED_BYTES = List.of(HEADER_BYTES + 12, HEADER_BYTES + 13);

  /** What MySQL 8 puts before the text of a query that has no attributes. */
  private static final String NO_ATTRIBUTES = "\0\1";

  /** With this number, a client of MariaDB runs a statement without waiting for its real one. */
  private static final String LAST_PREPARED = "\377\377\377\377";

  /** Enough to tell any other reply from COM_STMT_PREPARE_OK. */
  private static final int REPLY_BYTES = 64;

  private static final int MAX_PREPARING = 100;

  private final Statements statements;
  private final Frames requests =
      new Frames(HEADER_BYTES, Frames.STATEMENT_BYTES, MysqlSession::length);
  private final Frames replies = new Frames(HEADER_BYTES, REPLY_BYTES, MysqlSession::length);
  private final Transaction transaction = new Transaction();

  /** The statements whose numbers are still to come. */
  private final Deque<Statement> preparing = new ArrayDeque<>();

  private boolean hasCapabilities;
  private boolean isUnreadable;

  MysqlSession(Statements statements) {
    this.statements = statements;
  }

  static boolean isGreeting(String data) {
    return GREETING.matcher(data).lookingAt() && length(data) == data.length();
  }

  private static long length(String header) {
    return HEADER_BYTES + number(header, 0, COUNTER_AT);
  }

  private static long number(String data, int from, int to) {
    long number = 0;
    for (int at = Math.min(to, data.length()) - 1; at >= from; at--) {
      number = number << Byte.SIZE | data.charAt(at);
    }
    return number;
  }

  @Override
  public Request ask(Segment segment) {
    if (isUnreadable) {
      return Request.UNNAMED;
    }
    replies.otherSideSpoke();
    List<String> messages = requests.add(segment);
    if (!hasCapabilities && !messages.isEmpty()) {
      hasCapabilities = true;
      long capabilities = number(messages.getFirst(), HEADER_BYTES, HEADER_BYTES + Integer.BYTES);
      isUnreadable = (capabilities & UNREADABLE) != 0;
      return Request.UNNAMED;
    }
    List<Statement> run = new ArrayList<>();
    int closes = 0;
    for (String message : messages) {
      if (!begins(message, 0)) {
        continue;
      }
      switch (message.charAt(HEADER_BYTES)) {
        case COM_QUERY -> {
          int skipped = message.startsWith(NO_ATTRIBUTES, BODY_AT) ? NO_ATTRIBUTES.length() : 0;
          run.add(Statement.of(message.substring(BODY_AT + skipped)));
        }
        case COM_STMT_PREPARE -> prepare(Statement.of(message.substring(BODY_AT)));
        case COM_STMT_EXECUTE, COM_STMT_BULK_EXECUTE, COM_STMT_SEND_LONG_DATA, COM_STMT_FETCH ->
            run.add(statements.get(this, statement(message)));
        case COM_STMT_CLOSE -> {
          closes++;
          statements.remove(this, statement(message));
        }
        default -> {}
      }
    }
    return new Request(transaction.run(run), closes == 0 || closes < messages.size());
  }

  private void prepare(Statement statement) {
    statements.put(this, LAST_PREPARED, statement);
    if (preparing.size() < MAX_PREPARING) {
      preparing.addLast(statement);
    }
  }

  @Override
  public void answer(Segment segment) {
    if (isUnreadable) {
      return;
    }
    requests.otherSideSpoke();
    for (String message : replies.add(segment)) {
      if (preparing.isEmpty() || !begins(message, 1)) {
        continue;
      }
      char status = message.charAt(HEADER_BYTES);
      if (status == OK && PREPARED_BYTES.contains(message.length())) {
        statements.put(this, statement(message), preparing.removeFirst());
      } else if (status == ERROR) {
        preparing.removeFirst();
      }
    }
  }

  private static boolean begins(String message, int counter) {
    return message.length() > HEADER_BYTES && message.charAt(COUNTER_AT) == counter;
  }

  /** Returns the four bytes of a statement's number, which follow the first byte of a message. */
  private static String statement(String message) {
    return message.substring(BODY_AT, Math.min(message.length(), BODY_AT + Integer.BYTES));
  }
}
