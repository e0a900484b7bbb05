package io.mq.ctl.os.sidecar;

import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP/1 answer on its way. Its status says little until its body has arrived, too: a proxy has
 * long sent its 200 when the service behind it dies.
 *
 * <p>Jetty's parser would need 3 µs less for each answer. But loading it takes about 75 ms of
 * processor time, during which the first answer to a test would wait in each new sidecar.
 */
final class HttpAnswer {

  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] ([2-5][0-9]{2})");
  private static final Pattern LENGTH =
      Pattern.compile("(?i)\r\ncontent-length:[ \t]*([0-9]{1,18})[ \t]*\r\n");
  private static final Pattern CHUNKED = Pattern.compile("(?i)\r\ntransfer-encoding:[^\r]*chunked");
  private static final Pattern COMPRESSED =
      Pattern.compile("(?i)\r\ncontent-encoding:[ \t]*(gzip|x-gzip|deflate)[ \t]*\r\n");
  private static final String END_OF_HEAD = "\r\n\r\n";

  /** The chunk of size 0 may have extensions, and trailer fields may follow it. */
  private static final Pattern LAST_CHUNK =
      Pattern.compile("\r\n0+(;[^\r\n]*+)?\r\n([\\w-]++:[^\r\n]*+\r\n)*+\r\n\\z");

  /** An answer with longer trailers never counts as whole. */
  private static final int MAX_TAIL = 1 << 12;

  /** An answer with a longer head never counts as whole. */
  private static final int MAX_HEAD = 1 << 16;

  private final int status;
  private final boolean hasBody;

  private final StringBuilder head = new StringBuilder();
  private final Words words = new Words();
  private boolean isInBody;
  private boolean isChunked;
  private boolean hasLength;
  private long missingBytes;
  private String tail = "\r\n";
  private int bodyHash;

  /** Equal answers may differ on the wire: in their chunks, or in the timestamp of gzip. */
  private Consumer<String> decoder = this::addDecoded;

  private HttpAnswer(int status, String method) {
    this.status = status;

    hasBody =
        !method.equals("HEAD")
            && status != HttpURLConnection.HTTP_NO_CONTENT
            && status != HttpURLConnection.HTTP_NOT_MODIFIED;
  }

  /** Returns the answer that these bytes begin, if they begin one. */
  static Optional<HttpAnswer> begunBy(String data, String method) {
    Matcher line = STATUS.matcher(data);
    if (!line.lookingAt()) {
      return Optional.empty();
    }
    HttpAnswer answer = new HttpAnswer(Integer.parseInt(line.group(1)), method);
    answer.add(data);
    return Optional.of(answer);
  }

  /** Takes its next bytes, one in each character. */
  void add(String data) {
    if (isInBody) {
      addBody(data);
    } else if (head.length() < MAX_HEAD) {
      int end = head.append(data).indexOf(END_OF_HEAD);
      if (end >= 0) {
        String fields = head.substring(0, end + 2);
        Matcher length = LENGTH.matcher(fields);
        isInBody = true;
        isChunked = CHUNKED.matcher(fields).find();
        decoder = COMPRESSED.matcher(fields).find() ? new Decompressor(decoder) : decoder;
        decoder = isChunked ? new Chunks(decoder) : decoder;
        // A body that ends with its connection has no length. Only its absence can be seen.
        hasLength = length.find();

        missingBytes = hasLength ? Long.parseLong(length.group(1)) : 1;
        addBody(head.substring(end + END_OF_HEAD.length()));
        head.setLength(0);
        head.trimToSize();
      }
    }
  }

  private void addBody(String data) {
    missingBytes -= data.length();
    decoder.accept(data);
    if (isChunked) {
      String last = tail + data.substring(Math.max(0, data.length() - MAX_TAIL));
      tail = last.substring(Math.max(0, last.length() - MAX_TAIL));
    }
  }

  private void addDecoded(String data) {
    bodyHash = ContactLog.hash(bodyHash, data);
    words.add(data);
  }

  int bodyHash() {
    return bodyHash;
  }

  /** Returns its words, apart from those that repeat the request; none until it is whole. */
  String words(Words request) {
    return isWhole() ? words.without(request) : "";
  }

  boolean isWhole() {
    return isInBody && (!hasBody || (isChunked ? hasLastChunk() : missingBytes <= 0));
  }

  /**
   * Returns true if the whole response has arrived. That is never known for a body without a length
   * or chunks, which ends only when the connection closes.
   */
  boolean hasEnded() {
    return isWhole() && (!hasBody || isChunked || hasLength);
  }

  private boolean hasLastChunk() {
    return tail.endsWith(END_OF_HEAD) && LAST_CHUNK.matcher(tail).find();
  }

  /** Returns its status if it is whole, or else what is known of its end. */
  int status() {
    if (isWhole()) {
      return status;
    }
    if (!isInBody || isChunked || hasLength) {
      return Contact.Exchange.CUT_SHORT;
    }
    return status < HttpURLConnection.HTTP_MULT_CHOICE ? Contact.Exchange.EMPTY : status;
  }
}
