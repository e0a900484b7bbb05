package io.mq.ctl.os.sidecar;

import static io.mq.ctl.os.sidecar.Contact.Exchange.CUT_SHORT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.id.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContactLogTest {

  private static final String OK = "HTTP/1.1 200 OK\r\n";

  private static int status(String method, String... packets) {
    ContactLog log = new ContactLog();
    ContactLog.Flow flow = log.open(NodeId.parse("n1").orElseThrow());
    flow.sent(method + " /a HTTP/1.1");
    for (String packet : packets) {
      flow.received(() -> packet);
    }
    flow.end(Contact.End.BY_NODE);
    List<Contact.Exchange> exchanges = log.since(0).contacts().getFirst().exchanges();
    assertEquals(1, exchanges.size());
    return exchanges.getFirst().status();
  }

  @Test
  void an_answer_has_its_status_only_when_its_whole_length_has_arrived() {
    String head = OK + "Content-Length: 5\r\n\r\n";

    assertEquals(200, status("GET", head + "hello"));
    assertEquals(200, status("GET", OK, "content-length: 5\r\n\r", "\nhe", "llo"));
    assertEquals(CUT_SHORT, status("GET", head));
    assertEquals(CUT_SHORT, status("GET", head, "hell"));
    assertEquals(CUT_SHORT, status("GET", OK));
  }

  @Test
  void an_answer_in_chunks_needs_its_last_one() {
    String head = OK + "Transfer-Encoding: chunked\r\n\r\n";

    assertEquals(200, status("GET", head, "2\r\nhi\r\n", "0\r\n", "\r\n"));
    assertEquals(200, status("GET", head + "0\r\n\r\n"));
    assertEquals(CUT_SHORT, status("GET", head, "2\r\nhi\r\n"));
  }

  @Test
  void trailers_may_follow_the_last_chunk() {
    String begun = OK + "Transfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n";

    assertEquals(200, status("GET", begun, "0\r\nServer-Timing: db;dur=5\r\n", "\r\n"));
    assertEquals(200, status("GET", begun, "000;signed=no\r\n\r\n"));
    assertEquals(CUT_SHORT, status("GET", begun, "0\r\nServer-Timing: db;dur=5\r\n"));
  }

  @Test
  void an_answer_without_a_length_or_a_body_is_in_doubt_only_if_a_body_is_due() {
    assertEquals(200, status("GET", OK + "\r\n", "hello"));
    assertEquals(Contact.Exchange.EMPTY, status("GET", OK + "\r\n"));
    assertEquals(503, status("GET", "HTTP/1.0 503 No\r\n\r\n"));
    assertEquals(200, status("POST", OK + "\r\n"));
    assertEquals(200, status("HEAD", OK + "Content-Length: 5\r\n\r\n"));
    assertEquals(204, status("PUT", "HTTP/1.1 204 No Content\r\n\r\n"));
  }
}
