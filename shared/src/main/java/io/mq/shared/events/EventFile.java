package io.mq.shared.events;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.NodeEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The latest events in a file, one JSON object on each line. A full file replaces the one before
 * it, whose name ends in {@code .1}. Several processes may append and read at the same time.
 */
public record EventFile(Path path) {

  /** The variable that tells mqnode where to keep its events. */
  public static final String VARIABLE = "MQ_EVENTS_FILE";

  /** About 1,500 events. */
  static final int MAX_BYTES = 256 * 1024;

  private Path older() {
    return path.resolveSibling(path.getFileName() + ".1");
  }

  /**
   * Appends events, without a sync. They are lost if the disk is full or the folder is gone, which
   * must keep neither a node from serving nor mqctl from stopping it.
   */
  public void append(List<NodeEvent> events) {
    appendJson(events.stream().map(Json::fields).toList());
  }

  /** Appends events of any form, like {@link #append}. */
  public void appendJson(List<Map<String, Object>> events) {
    if (events.isEmpty()) {
      return;
    }
    // The first line break ends a line that a full disk has cut short.
    StringBuilder lines = new StringBuilder();
    events.forEach(event -> lines.append('\n').append(Json.write(event)));
    try {
      if (size() >= MAX_BYTES) {
        Files.move(path, older(), StandardCopyOption.ATOMIC_MOVE);
      }
      try (SeekableByteChannel file =
          Files.newByteChannel(
              path,
              Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
        file.write(ByteBuffer.wrap(lines.toString().getBytes(StandardCharsets.UTF_8)));
      }
    } catch (IOException e) {
      // See above.
    }
  }

  /** Returns a number that changes with each append. */
  public long size() {
    return path.toFile().length();
  }

  /** Returns the events in the order of their appends. Skips lines that are cut short. */
  public List<NodeEvent> read() throws IOException {
    List<NodeEvent> events = new ArrayList<>();
    for (JsonObject json : readJson()) {
      try {
        NodeEvent event = json.as(NodeEvent.class);
        if (event.at() != null && event.type() != null && event.text() != null) {
          var _ = Instant.parse(event.at());
          events.add(event);
        }
      } catch (JsonException | DateTimeParseException e) {
        // One damaged line must not hide the others.
      }
    }
    return events;
  }

  /** Returns events of any form, like {@link #read()}. */
  public List<JsonObject> readJson() throws IOException {
    // The newer file comes first, so that none is missed if it becomes the older one meanwhile.
    List<JsonObject> newer = read(path);
    List<JsonObject> events = read(older());
    events.addAll(newer);
    return events;
  }

  private static List<JsonObject> read(Path file) throws IOException {
    List<JsonObject> events = new ArrayList<>();
    String text;
    try {
      text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (NoSuchFileException e) {
      return events;
    }
    for (String line : text.lines().filter(line -> !line.isEmpty()).toList()) {
      try {
        events.add(Json.parse(line));
      } catch (JsonException e) {
        // It is being written, or was cut short.
      }
    }
    return events;
  }
}
