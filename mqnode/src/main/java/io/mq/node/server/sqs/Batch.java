package io.mq.node.server.sqs;

import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The entries of a batch, and the result of each. */
final class Batch {

  private static final int MAX_ENTRIES = 10;
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-]{1,80}");

  private final List<Parameters> entries;
  private final List<Map<String, Object>> successful = new ArrayList<>();
  private final List<Map<String, Object>> failed = new ArrayList<>();

  private Batch(List<Parameters> entries) {
    this.entries = entries;
  }

  /** Reads the entries, whose ids must be distinct. */
  static Batch read(Request request) throws SqsException {
    List<Parameters> entries = request.parameters().structures("Entries");
    if (entries.isEmpty()) {
      throw new SqsException(
          SqsError.EMPTY_BATCH,
          "There should be at least one " + request.operation() + "RequestEntry in the request.");
    }
    if (entries.size() > MAX_ENTRIES) {
      throw new SqsException(
          SqsError.TOO_MANY_ENTRIES,
          "Maximum number of entries per request are %d. You have sent %d."
              .formatted(MAX_ENTRIES, entries.size()));
    }
    Set<String> ids = new HashSet<>();
    for (Parameters entry : entries) {
      String id = entry.text("Id").orElse("");
      if (!ID.matcher(id).matches()) {
        throw new SqsException(
            SqsError.INVALID_BATCH_ID,
            "A batch entry id can only contain alphanumeric characters, hyphens and underscores. "
                + "It can be at most 80 letters long.");
      }
      if (!ids.add(id)) {
        throw new SqsException(SqsError.BATCH_IDS_NOT_DISTINCT, "Id " + id + " repeated.");
      }
    }
    return new Batch(entries);
  }

  List<Parameters> entries() {
    return entries;
  }

  /** Reads one entry. */
  interface Reader<T> {
    T read(Parameters entry) throws SqsException;
  }

  /**
   * Reads all entries. Those that throw an exception have failed; the others are returned by id.
   */
  <T> Map<String, T> read(Reader<T> reader) throws SqsException {
    Map<String, T> read = new LinkedHashMap<>();
    for (Parameters entry : entries) {
      String id = entry.requiredText("Id");
      try {
        read.put(id, reader.read(entry));
      } catch (SqsException e) {
        fail(id, e);
      }
    }
    return read;
  }

  void succeed(String id, Map<String, Object> result) {
    Map<String, Object> entry = Json.object("Id", id);
    entry.putAll(result);
    successful.add(entry);
  }

  void fail(String id, SqsException e) {
    SqsError error = e.error();
    failed.add(
        Json.object(
            "Id",
            id,
            "SenderFault",
            error.isSenderFault(),
            "Code",
            error.code(),
            "Message",
            e.getMessage()));
  }

  /** Returns the results of all entries. */
  Map<String, Object> result() {
    return Json.object("Successful", successful, "Failed", failed);
  }
}
