package io.mq.ctl.os.sidecar;

import static io.mq.ctl.os.sidecar.Contact.Exchange.CUT_SHORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.id.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContactLogTest {

  private static final String OK = "HTTP/1.1 200 OK\r\n";

  private static int status(String method, String... packets) {
    return exchange(method + " /a", Contact.End.BY_NODE, packets).status();
  }

  private static Contact.Exchange exchange(String request, Contact.End end, String... packets) {
    ContactLog log = new ContactLog();
    ContactLog.Flow flow = log.open(new NodeId(1), 80);
    flow.sent(() -> request + " HTTP/1.1");
    for (String packet : packets) {
      flow.received(() -> packet);
    }
    flow.end(end);
    List<Contact.Exchange> exchanges = log.since(0).contacts().getFirst().exchanges();
    assertEquals(1, exchanges.size());
    return exchanges.getFirst();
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
    assertEquals(Contact.Exchange.EMPTY, status("POST", OK + "\r\n"));
    assertEquals(200, status("HEAD", OK + "Content-Length: 5\r\n\r\n"));
    assertEquals(204, status("PUT", "HTTP/1.1 204 No Content\r\n\r\n"));
  }

  @Test
  void a_reset_cuts_short_an_answer_that_only_the_end_of_its_connection_could_complete() {
    assertEquals(CUT_SHORT, exchange("POST /a", Contact.End.BROKEN, OK + "\r\nhel").status());
    assertEquals(
        200, exchange("POST /a", Contact.End.BROKEN, OK + "Content-Length: 1\r\n\r\nx").status());
  }

  @Test
  void the_words_of_an_answer_leave_out_numbers_ids_and_what_the_request_has_said() {
    String body = "[{\"item\":\"kiwi\",\"key\":\"x7\",\"tag\":\"qZkRtW\"},{\"item\":2,\"err";

    assertEquals(
        "item key tag errors",
        exchange("GET /kiwi", Contact.End.BY_NODE, OK + "\r\n" + body, "ors\":[]}]").words());
  }

  private static void ask(ContactLog.Flow flow, String answer, String... packets) {
    for (String packet : packets) {
      flow.sent(() -> packet);
    }
    flow.received(() -> OK + "Content-Length: " + answer.length() + "\r\n\r\n" + answer);
  }

  @Test
  void requests_are_the_same_if_their_bodies_are_whatever_their_headers_and_packets() {
    ContactLog log = new ContactLog();
    ContactLog.Flow flow = log.open(new NodeId(1), 80);

    ask(flow, "0", "POST /api HTTP/1.1\r\nTrace: 1\r\n\r\nread");
    ask(flow, "2", "POST /api HTTP/1.1\r\nTrace: 2\r\n\r\n", "re", "ad");
    ask(flow, "2", "POST /api HTTP/1.1\r\n\r\nwrite");

    List<Contact.Exchange> all = log.since(0).contacts().getFirst().exchanges();
    assertEquals(all.get(0).request(), all.get(1).request());
    assertNotEquals(all.get(1).request(), all.get(2).request());
    assertNotEquals(all.get(0).answer(), all.get(1).answer());
    assertEquals(all.get(1).answer(), all.get(2).answer());
  }

  @Test
  void a_long_connection_keeps_its_first_request_or_the_report_says_that_it_is_cut_off() {
    ContactLog log = new ContactLog();
    ContactLog.Flow flow = log.open(new NodeId(1), 80);
    Runnable request = () -> ask(flow, "", "GET / HTTP/1.1\r\n\r\n");

    Collections.nCopies(5_000, request).forEach(Runnable::run);
    assertEquals(5_000, log.since(0).contacts().getFirst().exchanges().size());
    assertTrue(log.since(1).isComplete());

    Collections.nCopies(36_000, request).forEach(Runnable::run);
    assertFalse(log.since(1).isComplete());
  }

  private static String compressed(String form, String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED, form.equals("raw"));
        OutputStream out =
            form.endsWith("gzip")
                ? new GZIPOutputStream(bytes)
                : new DeflaterOutputStream(bytes, deflater)) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
    String body = bytes.toString(StandardCharsets.ISO_8859_1);
    return form.equals("named gzip")
        ? body.substring(0, 3) + "\bTIME..name\0" + body.substring(10)
        : body;
  }

  @ParameterizedTest
  @CsvSource({"gzip, gzip", "named gzip, gzip", "zlib, deflate", "raw, deflate"})
  void answers_are_compared_after_they_are_decoded(String form, String encoding)
      throws IOException {
    String text = "still waiting ".repeat(2_048) + "7";
    String body = compressed(form, text);
    String head = OK + "Content-Encoding: " + encoding + "\r\n";
    StringBuilder chunked = new StringBuilder(head + "Transfer-Encoding: chunked\r\n\r\n");
    body.chars().forEach(c -> chunked.append("1;x=y\r\n").append((char) c).append("\r\n"));
    Contact.Exchange plain = exchange("GET /a", Contact.End.BY_NODE, OK + "\r\n", text);

    for (String answer : List.of(head + "\r\n" + body, chunked + "0\r\nDate: today\r\n\r\n")) {
      Contact.Exchange decoded = exchange("GET /a", Contact.End.BY_NODE, answer);
      assertEquals(plain.answer(), decoded.answer());
      assertEquals(plain.words(), decoded.words());
    }
  }

  @Test
  void answers_that_cannot_be_decoded_still_differ() {
    String head = OK + "Content-Encoding: gzip\r\n\r\n";

    assertNotEquals(
        exchange("GET /a", Contact.End.BY_NODE, head, "waiting").answer(),
        exchange("GET /a", Contact.End.BY_NODE, head, "working").answer());
  }

  /** A request at 1000 ms, whose answer begins at once. */
  private static final class SlowAnswer {
    private long millis = 1_000;
    private final ContactLog log = new ContactLog(() -> millis);
    private final ContactLog.Flow flow = log.open(new NodeId(1), 80);

    SlowAnswer(String start) {
      flow.accepted();
      assertTrue(flow.asked());
      flow.sent(() -> "GET /report HTTP/1.1\r\n\r\n");
      receive(1_010, start);
    }

    void receive(long at, String data) {
      millis = at;
      flow.answered();
      flow.received(() -> data);
    }

    void close(long at) {
      millis = at;
      flow.closedByTest();
    }

    Contact contact() {
      return log.since(0).contacts().getFirst();
    }

    Contact.Exchange exchange() {
      return contact().exchanges().getFirst();
    }
  }

  @Test
  void an_answer_is_timed_by_its_last_byte() {
    SlowAnswer answer = new SlowAnswer(OK + "Content-Length: 5\r\n\r\n");

    answer.receive(4_000, "hello");
    answer.close(9_000);

    assertEquals(200, answer.exchange().status());
    assertEquals(4_000, answer.exchange().answeredMillis());
  }

  @ParameterizedTest
  @CsvSource({"Content-Length: 5", "Connection: close"})
  void what_arrives_after_the_test_has_given_up_completes_no_answer(String header) {
    SlowAnswer answer = new SlowAnswer(OK + header + "\r\n\r\nhe");

    answer.close(4_000);
    answer.receive(4_050, "llo");

    assertEquals(CUT_SHORT, answer.exchange().status());
    assertEquals(4_000, answer.exchange().answeredMillis());
    assertEquals(1_010, answer.contact().lastAnswerMillis());
  }

  @Test
  void an_answer_without_a_length_is_complete_when_the_node_closes_its_connection() {
    SlowAnswer answer = new SlowAnswer(OK + "\r\nhello");

    answer.millis = 4_000;
    answer.flow.end(Contact.End.BY_NODE);

    assertEquals(200, answer.exchange().status());
    assertEquals(4_000, answer.exchange().answeredMillis());
  }

  @Test
  void a_test_that_closes_its_side_right_after_a_request_still_reads_the_answer() {
    SlowAnswer answer = new SlowAnswer(OK + "Content-Length: 5\r\n\r\n");

    answer.close(1_020);
    answer.receive(4_000, "hello");

    assertEquals(200, answer.exchange().status());
  }
}
