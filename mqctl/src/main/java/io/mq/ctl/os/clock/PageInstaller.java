package io.mq.ctl.os.clock;

import io.mq.ctl.os.linux.Descriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Gives a process that has just called {@code execve} its {@link ClockPage}. The process makes
 * three system calls for that, before its first instruction. It creates the file itself, because in
 * a container it could not open one of ours.
 */
final class PageInstaller implements FollowedCall {

  private static final int CLOSE = 3;
  private static final int MMAP = 9;
  private static final int MEMFD_CREATE = 319;
  private static final int MFD_CLOEXEC = 1;
  private static final int READ_WRITE_EXECUTE = 7;
  private static final int MAP_SHARED = 1;

  private static final long NAME =
      ByteBuffer.allocate(Long.BYTES)
          .order(ByteOrder.LITTLE_ENDIAN)
          .put(ClockPage.NAME.getBytes(StandardCharsets.US_ASCII))
          .getLong(0);

  /** The call whose exit comes next. */
  private enum Step {
    EXECVE,
    MEMFD_CREATE,
    MMAP,
    CLOSE
  }

  private final NodeClock clock;
  private final Vdso vdso;
  private Step step = Step.EXECVE;
  private Registers atStart;
  private long vdsoStart;
  private long file = -1;

  PageInstaller(NodeClock clock, Vdso vdso) {
    this.clock = clock;
    this.vdso = vdso;
  }

  @Override
  public boolean returned(StoppedThread thread, Registers registers) throws IOException {
    if (step == Step.EXECVE && !registers.is64Bit()) {
      clock.doubt("it runs a 32-bit program, which keeps the real time");
      return false;
    }
    atStart = step == Step.EXECVE ? registers : atStart;
    try {
      switch (step) {
        case EXECVE -> create(thread);
        case MEMFD_CREATE -> map(thread, succeeded(registers));
        case MMAP -> redirect(thread, succeeded(registers));
        case CLOSE -> {
          atStart.applyTo(thread);
          return false;
        }
      }
    } catch (IOException e) {
      // The program runs all the same. If it has been killed instead, this call throws too.
      if (file < 0) {
        atStart.applyTo(thread);
      } else {
        call(thread, Step.CLOSE, CLOSE, file);
      }
      clock.doubt("one of its programs keeps the real time, because " + e.getMessage());
      return file >= 0;
    }
    return true;
  }

  private long succeeded(Registers registers) throws IOException {
    if (registers.result() < 0) {
      throw new IOException("it cannot map shared memory (errno " + -registers.result() + ")");
    }
    return registers.result();
  }

  private void create(StoppedThread thread) throws IOException {
    vdsoStart = MemoryMap.of(thread.thread()).vdsoStart();
    long name = atStart.stack() - Long.BYTES;
    thread.poke(name, NAME);
    call(thread, Step.MEMFD_CREATE, MEMFD_CREATE, name, MFD_CLOEXEC);
  }

  private void map(StoppedThread thread, long created) throws IOException {
    file = created;
    try (Descriptor copy =
        Descriptor.copy(thread.thread(), file).orElseThrow(() -> new IOException("it has ended"))) {
      clock.addPage(copy, vdsoStart + vdso.clockGettime());
    }
    call(thread, Step.MMAP, MMAP, 0, ClockPage.BYTES, READ_WRITE_EXECUTE, MAP_SHARED, file, 0);
  }

  /** The program has not looked up the symbols yet, so no running code changes. */
  private void redirect(StoppedThread thread, long page) throws IOException {
    for (Map.Entry<Integer, String> symbol : vdso.symbols().entrySet()) {
      long function = page + ClockCode.offsetOf(symbol.getValue());
      thread.poke(vdsoStart + symbol.getKey(), function - vdsoStart);
    }
    call(thread, Step.CLOSE, CLOSE, file);
  }

  private void call(StoppedThread thread, Step next, int number, long... arguments)
      throws IOException {
    step = next;
    atStart.calling(vdsoStart + vdso.syscall(), number, arguments).applyTo(thread);
  }
}
