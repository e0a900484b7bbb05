package io.mq.ctl.os.clock;

import java.io.IOException;
import java.util.Map;

/**
 * A thread at the entry of a call that involves the wall clock.
 *
 * @param maps remembers the memory map of each thread
 */
record Entry(
    ClockCall call,
    StoppedThread thread,
    Registers registers,
    NodeClock clock,
    Map<Integer, MemoryMap> maps) {

  long argument(int index) {
    return registers.argument(index);
  }

  Memory memory() {
    return new Memory(thread.thread());
  }

  MemoryMap map() throws IOException {
    if (!maps.containsKey(thread.thread())) {
      maps.put(thread.thread(), MemoryMap.of(thread.thread()));
    }
    return maps.get(thread.thread());
  }

  /** Skips the call, and makes it return a result. */
  void answer(long result) throws IOException {
    registers.answering(result).applyTo(thread);
  }
}
