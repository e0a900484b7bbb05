package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LogBufferTest {

  @Test
  void lines_that_find_no_room_are_dropped_whole_and_counted() {
    CompletableFuture<Void> isStalled = new CompletableFuture<>();
    CompletableFuture<Void> reads = new CompletableFuture<>();
    ByteArrayOutputStream reader =
        new ByteArrayOutputStream() {
          @Override
          public void write(byte[] bytes) {
            isStalled.complete(null);
            reads.join();
            writeBytes(bytes);
          }
        };
    LogBuffer buffer = LogBuffer.start(reader);
    PrintStream log = new PrintStream(buffer, true, StandardCharsets.UTF_8);
    log.println("first");
    isStalled.join();

    String line = "x".repeat(1023) + "\n";
    int fitting = LogBuffer.MAX_BYTES / line.length();
    log.print(line.repeat(fitting + 7));
    buffer.drain(1);
    assertEquals(7, buffer.droppedLines());

    reads.complete(null);
    buffer.drain(120_000);
    log.println("last");
    buffer.drain(120_000);
    assertEquals(
        "first\n"
            + line.repeat(fitting)
            + "mqnode: dropped 7 log lines, because standard error was not read in time\nlast\n",
        reader.toString(StandardCharsets.UTF_8));
  }
}
