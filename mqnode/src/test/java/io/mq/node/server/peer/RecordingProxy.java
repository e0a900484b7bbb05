package io.mq.node.server.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Forwards one connection to a port, and records what its client sends. */
final class RecordingProxy implements AutoCloseable {

  private static final int DEADLINE_MILLIS = 120_000;

  private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final ByteArrayOutputStream recorded = new ByteArrayOutputStream();

  RecordingProxy(int port) throws IOException {
    Thread.ofVirtual().start(() -> forward(port));
  }

  int port() {
    return server.getLocalPort();
  }

  byte[] recorded() {
    return recorded.toByteArray();
  }

  /** Sends a recording and waits until the server closes the connection. */
  static void replay(byte[] recorded, int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(DEADLINE_MILLIS);
      socket.getOutputStream().write(recorded);
      String answer = new String(socket.getInputStream().readAllBytes(), US_ASCII);
      assertTrue(answer.startsWith("HTTP/1.1 "), answer);
    }
  }

  private void forward(int port) {
    try (Socket client = server.accept();
        Socket peer = new Socket(InetAddress.getLoopbackAddress(), port)) {
      Thread back =
          Thread.ofVirtual().start(() -> copy(peer, client, OutputStream.nullOutputStream()));
      copy(client, peer, recorded);
      back.join();
    } catch (IOException | InterruptedException e) {
      // The test has closed the connection.
    }
  }

  private static void copy(Socket from, Socket to, OutputStream record) {
    try {
      InputStream in = from.getInputStream();
      byte[] buffer = new byte[8192];
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        record.write(buffer, 0, n);
        to.getOutputStream().write(buffer, 0, n);
      }
      to.shutdownOutput();
    } catch (IOException e) {
      // The test has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
