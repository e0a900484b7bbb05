package io.mq.ctl.cli.output;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.FileOutputStream;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** mqctl follows the reader of a pipe into which another program writes too. */
class PipeTest {

  private static final int MESSAGE_BYTES = 50;

  /** A pipe of Linux that is only its count of unread bytes. */
  private static final class Counted implements StdoutCalls {
    private int unread;

    @Override
    public boolean isLinux() {
      return true;
    }

    @Override
    public Stat stat() {
      return new Stat(Type.PIPE, 1, 0);
    }

    @Override
    public int readable() {
      return unread;
    }

    @Override
    public OptionalInt queued() {
      return OptionalInt.empty();
    }

    @Override
    public int poll(int events) {
      return POLLOUT;
    }
  }

  @Test
  void a_message_counts_as_read_only_when_it_is_and_without_an_empty_pipe(@TempDir Path folder)
      throws Exception {
    try (FileOutputStream file = new FileOutputStream(folder.resolve("output").toFile())) {
      for (int seed = 0; seed < 500; seed++) {
        Counted counted = new Counted();
        Pipe pipe = Pipe.of(new StandardStream(file.getFD(), false, counted)).orElseThrow();
        Random random = new Random(seed);
        for (int message = 0; message < 3; message++) {
          follow(pipe, counted, random);
        }
      }
    }
  }

  /** Lets the reader and the other writer take random turns. The pipe never runs empty. */
  private static void follow(Pipe pipe, Counted counted, Random random) {
    counted.unread += 1 + random.nextInt(200) + MESSAGE_BYTES;
    int untilEnd = counted.unread;
    pipe.begin(new byte[MESSAGE_BYTES]);
    Pipe.Progress progress = pipe.advance();
    for (int turn = 0; !progress.isDrained(); turn++) {
      assertTrue(turn < 10_000, "the message never counts as read");
      counted.unread += random.nextBoolean() ? 0 : random.nextInt(60);
      int taken = Math.min(random.nextInt(30), counted.unread - 1);
      counted.unread -= taken;
      untilEnd -= taken;

      progress = pipe.advance();

      assertTrue(progress.bytesRead() <= Math.max(0, MESSAGE_BYTES - untilEnd), "not yet read");
    }
    assertTrue(untilEnd <= 0, untilEnd + " bytes are not yet read");
  }
}
