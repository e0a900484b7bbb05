package io.mq.ctl.os.sandbox.sql;

/**
 * What a segment of a client asks for.
 *
 * @param word such as {@code INSERT orders}; empty unless it runs one of the usual statements.
 *     Preparing one does not count, because losing that reply repeats no work
 * @param isAnswered false if the server sends no reply, so that the client's next segment begins
 *     another request
 */
public record Request(String word, boolean isAnswered) {

  static final Request UNNAMED = of("");

  static Request of(String word) {
    return new Request(word, true);
  }
}
