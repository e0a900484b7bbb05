package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A follower forwards for its clients, and then loses the leader without a closed connection. */
@Timeout(300)
class SilentFollowerIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  private Tool mqctl;

  private Socket send(String node, String request) throws IOException {
    URI url = URI.create(mqctl.clientUrls("default").get(mqctl.nodes("default").indexOf(node)));
    Socket socket = new Socket(url.getHost(), url.getPort());
    socket
        .getOutputStream()
        .write(
            (request
                    + " HTTP/1.1\r\n"
                    + "Host: localhost\r\n"
                    + "Mq-Forward: true\r\n"
                    + "Connection: close\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  @Test
  void the_waits_of_a_frozen_follower_take_no_message() throws Exception {
    mqctl = CLUSTER.take();
    mqctl.run("topic create t").done();
    String follower = mqctl.run("select follower").done();
    long pid = mqctl.pids("default").get(mqctl.nodes("default").indexOf(follower));
    try (Socket _ = send(follower, "POST /v1/topics/t/messages/take?waitMillis=30000")) {
      try (Socket later = send(follower, "POST /v1/topics/t/messages/take?waitMillis=500")) {
        later.getInputStream().readAllBytes(); // By now, the first wait has reached the leader too.
      }
      // mqctl pause would let the node close its connections first.
      mqctl.shell(mqctl.state(), "kill -STOP " + pid).done();

      // That is two election timeouts, but the idle connection would last for 15 seconds.
      assertEquals(1, mqctl.run("get t --wait 9s --timeout 1m").status());
      mqctl.run("put t a --timeout 1m").done();
      assertEquals("a", mqctl.run("get t --timeout 1m").done());
    }
  }
}
