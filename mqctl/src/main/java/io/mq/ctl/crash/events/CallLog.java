package io.mq.ctl.crash.events;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * One run of a command. Calls are identified by their index, and shown to users with 1 added.
 *
 * @param initial the folder at the start, which counts as synced. It also holds, without a name,
 *     each inode that a call creates or moves in, as it was first seen.
 */
public record CallLog(Folder initial, List<Call> calls) {

  public CallLog {
    calls = List.copyOf(calls);
  }

  /** Returns the folder that the command leaves if nothing crashes. */
  public Folder last() {
    Folder folder = initial;
    for (Call call : calls) {
      folder = folder.after(call);
    }
    return folder;
  }

  /** Returns all output. A state's {@link CrashState#said} is the length of a prefix of it. */
  public byte[] output() {
    List<byte[]> parts =
        calls.stream()
            .flatMap(c -> c instanceof Call.Print p ? List.of(p.bytes()).stream() : null)
            .toList();
    ByteBuffer all = ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
    parts.forEach(all::put);
    return all.array();
  }
}
