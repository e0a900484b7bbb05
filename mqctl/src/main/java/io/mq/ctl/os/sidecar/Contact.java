package io.mq.ctl.os.sidecar;

import java.util.List;

/**
 * One connection of a test to a node, or one flow of datagrams. Times are milliseconds since the
 * epoch, and 0 if there is none.
 *
 * @param isAccepted whether it has reached the node
 * @param askedMillis since when the test has waited for an answer to what it sent last
 * @param endedMillis if it is still open, the time of the report
 * @param exchanges its requests that were answered, if it carries plain HTTP/1
 * @param route that of its last HTTP request, answered or not; 0 without one
 * @param request that request itself
 * @param answers how often the node has answered data of the test
 */
public record Contact(
    String node,
    long openedMillis,
    boolean isAccepted,
    long firstAnswerMillis,
    long lastAnswerMillis,
    long askedMillis,
    long endedMillis,
    End end,
    List<Exchange> exchanges,
    int route,
    int request,
    int answers) {

  /**
   * An HTTP request, and the status of its answer.
   *
   * @param answeredMillis when the answer was complete, or else when its contact ended
   * @param request a hash of the method, the target and the body
   * @param route a hash of the method and the path without numbers and ids, which comes again in
   *     the next run
   * @param answer a hash of the body of the answer
   * @param words the first {@link Words} of that body
   * @param askedMillis when the request began
   */
  public record Exchange(
      long answeredMillis,
      int request,
      int route,
      int status,
      int answer,
      String words,
      long askedMillis,
      String method) {

    /** The status of an answer that has begun, but has not arrived whole. */
    public static final int CUT_SHORT = 0;

    /** The status of a success without a body or a length. It may have been cut short, or not. */
    public static final int EMPTY = 1;

    Exchange ended(long millis, int finalStatus) {
      return new Exchange(millis, request, route, finalStatus, answer, words, askedMillis, method);
    }
  }

  /** Clients send a goodbye, such as that of TLS, and close without waiting for an answer. */
  static final long GOODBYE_MILLIS = 100;

  /** Which side has ended it first. */
  public enum End {
    OPEN,
    BY_TEST,
    BY_NODE,
    /** It was refused or reset. */
    BROKEN,
    /** No connection, but a period in which the port was closed, so that none could be seen. */
    UNSEEN
  }

  /** Stands for the contacts that a closed port may have refused between two times. */
  public static Contact unseen(String node, long fromMillis, long toMillis) {
    return new Contact(node, fromMillis, false, 0, 0, 0, toMillis, End.UNSEEN, List.of(), 0, 0, 0);
  }

  /** Returns true if the test has certainly tried to get an answer here, and got none. */
  public boolean isLost() {
    if (end == End.UNSEEN) {
      return false;
    }
    return !isAccepted
        || (askedMillis != 0
            && (end == End.BROKEN
                || lastAnswerMillis == 0
                || endedMillis - askedMillis >= GOODBYE_MILLIS));
  }

  public boolean isEndedByNode() {
    return end == End.BY_NODE || end == End.BROKEN;
  }
}
