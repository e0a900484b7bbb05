package io.mq.ctl.os.clock;

import java.io.IOException;

/** A thread that is stopped under ptrace(2). Methods fail if it has been killed meanwhile. */
public interface StoppedThread {

  /** Returns its id in the namespace of the supervisor. */
  int thread();

  /** Returns the id of its process. */
  long process() throws IOException;

  /** Returns its {@code struct user_regs_struct}. */
  long[] registers() throws IOException;

  void setRegisters(long[] registers) throws IOException;

  /** Writes a word, even to read-only memory, of which the process then gets a private copy. */
  void poke(long address, long word) throws IOException;
}
