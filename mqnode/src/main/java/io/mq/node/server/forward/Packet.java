package io.mq.node.server.forward;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;

/**
 * What the two ends of a tunnel tell each other about one request. Nodes of different releases must
 * agree on its bytes.
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, and too large to copy.
sealed interface Packet {

  /** So many pieces of a response may be on their way to its client. */
  int WINDOW = 4;

  /** Returns the number of the request in its tunnel. */
  long id();

  /**
   * A request; see {@link io.mq.node.server.http.Transport}.
   *
   * @param mayWait whether the follower can keep the client's connection for a long wait
   */
  record Request(
      long id,
      String method,
      String target,
      HttpFields headers,
      boolean isSecure,
      String serverName,
      String clientAddress,
      boolean mayWait,
      byte[] body)
      implements Packet {

    Request withoutBody() {
      return new Request(
          id, method, target, headers, isSecure, serverName, clientAddress, mayWait, new byte[0]);
    }
  }

  /** A piece of a response. Only the first has headers. */
  record Piece(long id, int status, HttpFields headers, boolean isLast, byte[] bytes)
      implements Packet {}

  /** The client has taken a piece. */
  record Taken(long id) implements Packet {}

  /** The follower stops, and asks for the response to a wait now. */
  record Stop(long id) implements Packet {}

  /** The sender has given the request up. */
  record Abort(long id) implements Packet {}

  default void writeTo(DataOutput out) throws IOException {
    out.writeLong(id());
    switch (this) {
      case Request it -> {
        out.writeByte('R');
        out.writeUTF(it.method());
        out.writeUTF(it.target());
        write(it.headers(), out);
        out.writeBoolean(it.isSecure());
        out.writeUTF(it.serverName());
        out.writeUTF(it.clientAddress());
        out.writeBoolean(it.mayWait());
        write(it.body(), out);
      }
      case Piece it -> {
        out.writeByte('P');
        out.writeInt(it.status());
        write(it.headers(), out);
        out.writeBoolean(it.isLast());
        write(it.bytes(), out);
      }
      case Stop _ -> out.writeByte('S');
      case Taken _ -> out.writeByte('T');
      case Abort _ -> out.writeByte('A');
    }
  }

  static Packet read(DataInput in) throws IOException {
    long id = in.readLong();
    return switch (in.readByte()) {
      case 'R' ->
          new Request(
              id,
              in.readUTF(),
              in.readUTF(),
              readHeaders(in),
              in.readBoolean(),
              in.readUTF(),
              in.readUTF(),
              in.readBoolean(),
              readBytes(in));
      case 'P' -> new Piece(id, in.readInt(), readHeaders(in), in.readBoolean(), readBytes(in));
      case 'S' -> new Stop(id);
      case 'T' -> new Taken(id);
      case 'A' -> new Abort(id);
      default -> throw new IOException("unknown kind of packet");
    };
  }

  private static void write(HttpFields headers, DataOutput out) throws IOException {
    out.writeShort(headers.size());
    for (HttpField header : headers) {
      out.writeUTF(header.getName());
      out.writeUTF(header.getValue());
    }
  }

  private static void write(byte[] bytes, DataOutput out) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  private static HttpFields readHeaders(DataInput in) throws IOException {
    HttpFields.Mutable headers = HttpFields.build();
    for (int left = in.readShort(); left > 0; left--) {
      headers.add(in.readUTF(), in.readUTF());
    }
    return headers;
  }

  private static byte[] readBytes(DataInput in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return bytes;
  }
}
