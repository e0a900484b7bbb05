package io.mq.ctl.os.sandbox.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Cuts one direction of a connection into messages whose headers tell their lengths. */
final class Frames {

  /** No more of a request is kept. Its table may come after a comment and many columns. */
  static final int STATEMENT_BYTES = 4_096;

  private final int headerBytes;
  private final int headBytes;
  private final ToLongFunction<String> lengths;
  private final StringBuilder head = new StringBuilder();

  /** The sequence number after the latest data. It wraps around. */
  private int next;

  private boolean hasBegun;

  /** The length of the message in {@link #head}; 0 until its header is whole. */
  private long length;

  /** How much is still to come of a message whose head has been returned. */
  private long restBytes;

  /** Whether it is unknown where the next message begins. */
  private boolean isLost;

  private boolean hasOtherSideSpoken;

  /**
   * Creates a reader that stands before a message.
   *
   * @param headBytes no more of a message is kept
   * @param lengths returns the length of a message with its header, or 0 if that header is invalid
   */
  Frames(int headerBytes, int headBytes, ToLongFunction<String> lengths) {
    this.headerBytes = headerBytes;
    this.headBytes = headBytes;
    this.lengths = lengths;
  }

  /** Notes data in the other direction. What follows it is most likely a new message. */
  void otherSideSpoke() {
    hasOtherSideSpoken = true;
  }

  /** Returns the head of each message for which it has now come. */
  List<String> add(Segment segment) {
    String data = segment.data();
    int at = hasBegun ? next - segment.sequence() : 0;
    if (at >= data.length()) {
      return List.of(); // TCP has sent it again.
    }
    if (at < 0 || isLost) {
      // Segments are not put in order, so after a gap only a change of direction shows a start.
      isLost = !hasOtherSideSpoken;
      head.setLength(0);
      length = 0;
      restBytes = 0;
    }
    hasBegun = true;
    hasOtherSideSpoken = false;
    next = segment.sequence() + data.length();
    return cut(data, Math.max(0, at));
  }

  private List<String> cut(String data, int from) {
    List<String> heads = new ArrayList<>();
    int at = from;
    while (at < data.length() && !isLost) {
      int skipped = (int) Math.min(restBytes, data.length() - at);
      restBytes -= skipped;
      at += skipped;
      int end = Math.min(data.length(), at + wantedBytes() - head.length());
      head.append(data, at, end);
      at = end;
      if (length == 0 && head.length() == headerBytes) {
        length = lengths.applyAsLong(head.toString());
        isLost = length < headerBytes;
      }
      if (!isLost && head.length() == wantedBytes()) {
        heads.add(head.toString());
        restBytes = length - head.length();
        length = 0;
        head.setLength(0);
      }
    }
    return heads;
  }

  private int wantedBytes() {
    return length == 0 ? headerBytes : (int) Math.min(length, headBytes);
  }
}
