package io.mq.node.server.loop;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.FileDisk;
import io.mq.node.storage.disk.ForwardingDisk;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BodyReaderTest {

  private static final NodeId SELF = new NodeId(1);

  private final List<String> events = Collections.synchronizedList(new ArrayList<>());
  private final CompletableFuture<Void> reading = new CompletableFuture<>();
  private final CompletableFuture<Void> goOn = new CompletableFuture<>();

  /** A disk whose reads wait. */
  private final class SlowDisk extends ForwardingDisk {
    SlowDisk(FileDisk disk) {
      super(disk);
    }

    @Override
    protected DiskFile wrap(DiskFile file) {
      return new ForwardingFile(file) {
        @Override
        public int read(long position, ByteBuffer target) throws IOException {
          reading.complete(null);
          goOn.join();
          return super.read(position, target);
        }
      };
    }
  }

  @Test
  void closing_finishes_the_current_read_and_drops_the_others(@TempDir Path directory)
      throws Exception {
    try (FileDisk disk = FileDisk.open(directory)) {
      SnapshotStore store =
          SnapshotStore.open(new SlowDisk(disk), new Identity("test", SELF), LogSettings.DEFAULT);
      BodyRef message = save(store);
      BodyReader reader = new BodyReader(Thread::new, store.kept());
      reader.read(List.of(message), read -> events.add("read " + read.getFirst().message()));
      reader.read(List.of(message), read -> events.add("read again"));
      reading.join();

      FutureTask<Void> closing =
          new FutureTask<>(() -> {
            reader.close();
            return null;
          });
      Thread closer = Thread.ofPlatform().start(closing);
      waitFor("close waits").until(() -> closer.getState() == Thread.State.TIMED_WAITING);
      goOn.complete(null);
      closing.get();

      assertEquals(List.of("read \"hello\""), events);
    }
  }

  /** Writes a snapshot of a queue with one message. */
  private static BodyRef save(SnapshotStore store) throws IOException {
    QueueState state = new QueueState();
    state.apply(new Command.CreateTopic("t"), 1, 0);
    Command put = Command.Put.of("t", List.of(Body.of("hello")));
    state.apply(put, 2, 0);
    Entry entry =
        Entry.of(new LogIndex(2), new Term(1), Entry.Kind.COMMAND, 0, CommandCodec.encode(put));
    SnapshotPoint point =
        new SnapshotPoint(new LogIndex(2), new Term(1), 0, Configuration.of(List.of(SELF)));
    SnapshotFiles.save(store, point, state.freeze(), List.of(entry));
    return new BodyRef(2, 0, 5);
  }
}
