package io.mq.ctl.crash.plan;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.os.linux.Linux;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class InputRelayTest {

  private static final int AF_UNIX = 1;
  private static final int SOCK_STREAM = 1;

  @Test
  void runs_get_the_same_bytes_and_the_stream_keeps_what_none_has_read() throws IOException {
    for (int seed = 0; seed < 40; seed++) {
      Random random = new Random(seed);
      byte[] all = new byte[random.nextInt(4096)];
      random.nextBytes(all);
      int stream = streamWith(all, seed % 2 == 0);
      InputSource source = InputSource.of(stream);
      Bytes taken = Bytes.EMPTY;
      int most = 0;

      for (int run = 0; run < 3; run++) {
        int length = random.nextInt(4) == 0 ? 0 : random.nextInt(all.length + 1);
        InputRelay relay = new InputRelay(source, taken, all.length);
        try (relay;
            InputStream command = new FileInputStream(relay.pipe())) {
          byte[] read = new byte[length];
          assertEquals(length, command.readNBytes(read, 0, length), "seed " + seed);
          assertArrayEquals(Arrays.copyOf(all, length), read, "seed " + seed);
        }
        taken = relay.taken();
        most = Math.max(most, length);
      }

      byte[] left = source.visible(all.length).toArray();
      Linux.call("close", stream);
      assertArrayEquals(Arrays.copyOfRange(all, most, all.length), left, "seed " + seed);
    }
  }

  /** Returns the reading end of a socket or pipe whose writer has ended. */
  private static int streamWith(byte[] bytes, boolean isSocket) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment ends = arena.allocate(JAVA_INT, 2);
      if (isSocket) {
        Linux.require("socketpair", AF_UNIX, SOCK_STREAM | Linux.O_CLOEXEC, 0, ends.address());
      } else {
        Linux.require("pipe2", ends.address(), Linux.O_CLOEXEC);
      }
      int writing = ends.getAtIndex(JAVA_INT, 1);
      Linux.require("write", writing, arena.allocateFrom(JAVA_BYTE, bytes).address(), bytes.length);
      Linux.call("close", writing);
      return ends.getAtIndex(JAVA_INT, 0);
    }
  }
}
