package io.mq.node.tools.offline;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Frame;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.storage.inspect.Remains;
import io.mq.node.storage.snapshot.PartTables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds log entries in the kept files of several nodes. These files hold only committed entries, so
 * an intact copy from any node will do, unless that node has trimmed the wanted message from it.
 * Only an index of their undamaged parts is in memory.
 */
final class KeptMessages {

  private static final int BLOCK_BYTES = 32 << 10;

  /** Intact entries that follow each other in a file. */
  private record Block(Remains remains, String file, int offset, int length, long last) {

    ByteBuffer read(int from, int size) throws IOException {
      return remains.read(file, offset + from, size);
    }
  }

  /** For each file, its blocks by their first index. */
  private final List<NavigableMap<Long, Block>> files = new ArrayList<>();

  private final PartTables<Block> parts = new PartTables<>();

  KeptMessages(List<StoppedNode> nodes) throws IOException {
    for (StoppedNode node : nodes) {
      // These files do not name their cluster, so only the rest of the directory can.
      for (String file : node.id().isPresent() ? node.remains().keptFiles() : List.<String>of()) {
        NavigableMap<Long, Block> blocks = index(node.remains(), file);
        if (!blocks.isEmpty()) {
          files.add(blocks);
        }
      }
    }
  }

  private static NavigableMap<Long, Block> index(Remains remains, String file) throws IOException {
    NavigableMap<Long, Block> blocks = new TreeMap<>();
    ByteBuffer bytes = remains.read(file);
    int offset = 0;
    while (offset < bytes.limit()) {
      if (!isEntryAt(bytes, offset)) {
        offset = afterDamage(bytes, offset);
        continue;
      }
      int start = offset;
      long last;
      do {
        last = Entry.indexAt(bytes, offset);
        offset += Frame.sizeAt(bytes, offset);
      } while (offset - start < BLOCK_BYTES && isEntryAt(bytes, offset));
      blocks.putIfAbsent(
          Entry.indexAt(bytes, start), new Block(remains, file, start, offset - start, last));
    }
    return blocks;
  }

  /** Prefers the length of the damaged entry to a search, which may end inside its message. */
  private static int afterDamage(ByteBuffer bytes, int offset) {
    if (bytes.limit() - offset > Frame.HEADER_BYTES) {
      int size = Frame.sizeAt(bytes, offset);
      if (size > 0 && size < bytes.limit() - offset && isEntryAt(bytes, offset + size)) {
        return offset + size;
      }
    }
    int next = offset + 1;
    while (next < bytes.limit() && !isEntryAt(bytes, next)) {
      next++;
    }
    return next;
  }

  private static boolean isEntryAt(ByteBuffer bytes, int offset) {
    return bytes.limit() - offset >= Entry.sizeBytes(0)
        && Frame.typeAt(bytes, offset) == Entry.FRAME_TYPE
        && Frame.isValidAt(bytes, offset);
  }

  /** Returns a message if any file has an intact copy of it. */
  Optional<StoredMessage> find(BodyRef body) throws IOException {
    for (NavigableMap<Long, Block> file : files) {
      Map.Entry<Long, Block> floor = file.floorEntry(body.index());
      if (floor != null && floor.getValue().last() >= body.index()) {
        Block block = floor.getValue();
        Optional<PartTables.Part> part =
            parts.read(
                block,
                block.length(),
                block::read,
                SnapshotFiles.MESSAGES,
                body.index(),
                body.position());
        if (part.isPresent()) {
          return part.map(SnapshotFiles::messageIn);
        }
      }
    }
    return Optional.empty();
  }
}
