package io.mq.ctl.search.store;

import io.mq.ctl.search.loop.Entry;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The file with the entries of a search, one on each line. A last line without its end is one that
 * a kill has cut off: it does not count, and the next call removes it.
 */
record TrialLog(Path file) {

  /** The fields of entries that name a file or folder within the folder of their search. */
  static final Set<String> PATHS = Set.of("folder", "log", "file");

  void append(List<Entry> entries) throws IOException {
    StringBuilder lines = new StringBuilder();
    entries.forEach(it -> lines.append(Json.write(EntryJson.write(it))).append('\n'));
    Files.write(
        file,
        lines.toString().getBytes(StandardCharsets.UTF_8),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND,
        LinkOption.NOFOLLOW_LINKS);
  }

  /** Removes a last line that was cut off, so that the next entry gets a line of its own. */
  void repair() throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      long end = channel.size();
      while (!endsLine(channel, end)) {
        end--;
      }
      channel.truncate(end);
    }
  }

  private static boolean endsLine(FileChannel channel, long position) throws IOException {
    ByteBuffer last = ByteBuffer.allocate(1);
    return position == 0 || (channel.read(last, position - 1) == 1 && last.get(0) == '\n');
  }

  /**
   * Passes on each entry.
   *
   * @param prefix goes before each path, for a reader in another folder
   * @throws IOException if a line is damaged
   */
  void read(String prefix, Consumer<Entry> reader) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException(file + " is missing");
    }
    boolean isWhole;
    try (FileChannel channel = FileChannel.open(file)) {
      isWhole = endsLine(channel, channel.size());
    }
    try (BufferedReader in =
        new BufferedReader(
            new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
      int number = 1;
      for (String line = in.readLine(); line != null; number++) {
        String next = in.readLine();
        if (next != null || isWhole) {
          take(line, number, prefix, reader);
        }
        line = next;
      }
    }
  }

  private void take(String line, int number, String prefix, Consumer<Entry> reader)
      throws IOException {
    try {
      JsonObject json = Json.parse(line);
      if (!prefix.isEmpty()) {
        relocate(json.fields(), prefix);
      }
      reader.accept(EntryJson.read(json));
    } catch (JsonException | IllegalArgumentException e) {
      throw new IOException(
          "line %d of %s is damaged: %s".formatted(number, file, e.getMessage()), e);
    }
  }

  private static void relocate(Object json, String prefix) throws JsonException {
    if (json instanceof List<?> list) {
      for (Object each : list) {
        relocate(each, prefix);
      }
    } else if (json instanceof Map<?, ?> map) {
      Map<String, Object> fields = new JsonObject(Map.of("it", map)).object("it").fields();
      for (Map.Entry<String, Object> field : fields.entrySet()) {
        if (field.getValue() instanceof String path) {
          boolean isPath = PATHS.contains(field.getKey()) && !path.isEmpty();
          field.setValue(isPath ? prefix + path : path);
        } else {
          relocate(field.getValue(), prefix);
        }
      }
    }
  }
}
