package io.mq.ctl.chaos.drive.adapters.base;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** What client programs print to standard error, until a run saves it. Thread-safe. */
final class ClientLogs {

  /** Of each client; when it is exceeded, the older half is dropped. */
  static final int MAX_CHARS = 128 * 1024;

  private final Map<String, StringBuilder> logs = new TreeMap<>();

  /** Takes a line that a client has printed. */
  synchronized void append(String client, String line) {
    StringBuilder log = logs.computeIfAbsent(client, _ -> new StringBuilder());
    log.append(line, 0, Math.min(line.length(), MAX_CHARS)).append('\n');
    if (log.length() > MAX_CHARS) {
      log.replace(0, log.length() - MAX_CHARS / 2, "[earlier output was dropped]\n");
    }
  }

  /** Writes a file such as {@code c3.log} for each client that has printed something. */
  synchronized void save(Path folder) throws IOException {
    for (Map.Entry<String, StringBuilder> log : logs.entrySet()) {
      // Unlike writeString, this accepts a character that was cut in half.
      Files.write(
          folder.resolve(log.getKey() + ".log"),
          log.getValue().toString().getBytes(StandardCharsets.UTF_8));
    }
  }
}
