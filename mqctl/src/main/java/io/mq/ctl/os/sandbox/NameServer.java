package io.mq.ctl.os.sandbox;

import io.mq.ctl.os.sidecar.Tcp;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Serves a {@link Zone} over UDP and TCP on the loopback device of one machine. As with Docker's
 * server, no fault of the network comes between a container and its names.
 */
final class NameServer implements Closeable {

  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.ofLiteral(SandboxConfig.NAME_SERVER), 53);

  /** A client that needs a longer answer asks again over TCP. */
  private static final int MAX_DATAGRAM_BYTES = 512;

  private static final int MAX_MESSAGE_BYTES = 4_096;

  /** Further connections wait in the backlog until one ends. */
  private static final int MAX_CONNECTIONS = 64;

  private static final int IDLE_MILLIS = 10_000;

  private final Zone zone;
  private final DatagramChannel datagrams;
  private final ServerSocketChannel server;
  private final Semaphore slots = new Semaphore(MAX_CONNECTIONS);

  NameServer(Machine machine, Zone zone) throws IOException {
    this.zone = zone;
    datagrams = machine.inNetwork(() -> DatagramChannel.open(StandardProtocolFamily.INET));
    server = machine.inNetwork(() -> ServerSocketChannel.open(StandardProtocolFamily.INET));
    datagrams.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(ADDRESS);
    server.bind(ADDRESS);
    Thread.ofVirtual().name("dns").start(this::receive);
    Thread.ofVirtual()
        .name("dns over tcp")
        .start(() -> Tcp.serve(server.socket(), slots, client -> () -> serve(client)));
  }

  private void receive() {
    ByteBuffer query = ByteBuffer.allocate(MAX_MESSAGE_BYTES);
    while (datagrams.isOpen()) {
      try {
        SocketAddress client = datagrams.receive(query.clear());
        Optional<byte[]> answer =
            zone.answer(Arrays.copyOf(query.array(), query.position()), MAX_DATAGRAM_BYTES);
        if (answer.isPresent()) {
          datagrams.send(ByteBuffer.wrap(answer.get()), client);
        }
      } catch (IOException e) {
        // The sandbox is closing, or the client asks again.
      }
    }
  }

  private void serve(Socket client) {
    try (client) {
      client.setSoTimeout(IDLE_MILLIS);
      DataInputStream in = new DataInputStream(client.getInputStream());
      while (true) {
        byte[] answer =
            zone.answer(in.readNBytes(in.readUnsignedShort()), MAX_MESSAGE_BYTES)
                .orElseThrow(() -> new IOException("not a query"));
        ByteBuffer framed = ByteBuffer.allocate(Short.BYTES + answer.length);
        client.getOutputStream().write(framed.putShort((short) answer.length).put(answer).array());
      }
    } catch (IOException e) {
      // The client has ended the connection, or has nothing more to ask.
    }
  }

  @Override
  public void close() throws IOException {
    try (server) {
      datagrams.close();
    }
  }
}
