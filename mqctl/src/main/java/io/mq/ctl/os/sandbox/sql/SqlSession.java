package io.mq.ctl.os.sandbox.sql;

import java.util.Optional;

/** One connection to a database. Not thread-safe. */
public sealed interface SqlSession permits PostgresSession, MysqlSession {

  /** Returns a session if the first data of a connection is the greeting of a known protocol. */
  static Optional<SqlSession> begunBy(Segment first, Statements statements) {
    if (first.isOfClient()) {
      return PostgresSession.isGreeting(first.data())
          ? Optional.of(new PostgresSession(statements))
          : Optional.empty();
    }
    return MysqlSession.isGreeting(first.data())
        ? Optional.of(new MysqlSession(statements))
        : Optional.empty();
  }

  /** Takes each segment of the client, from the first one on. */
  Request ask(Segment segment);

  /** Takes each segment of the server, from the first one on. */
  void answer(Segment segment);
}
