package io.mq.shared.history;

import io.mq.shared.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;

/**
 * Reads the JSON objects of another tool's history one by one: those of one array, or of one line
 * each. For one thread.
 */
public final class JsonEntries implements Entries {

  private final JsonParser parser;
  private final ValueParser values;
  private boolean hasBegun;
  private boolean truncated;

  /** Of the entry that is being read. */
  private long firstLine = Long.MAX_VALUE;

  /** Whether an entry had several lines. */
  private boolean hasLongEntries;

  /** Reads from a stream, which the caller closes. */
  public JsonEntries(InputStream in) throws IOException {
    try {
      this.parser = HistoryReader.FACTORY.createParser(ObjectReadContext.empty(), in);
    } catch (JacksonException e) {
      throw Json.checked(e);
    }
    this.values = new ValueParser(parser, Runtime.getRuntime().maxMemory() / 4);
  }

  @Override
  public Optional<Map<?, ?>> next() throws IOException {
    try {
      JsonToken token = parser.nextToken();
      if (token == JsonToken.END_ARRAY || (token == JsonToken.START_ARRAY && !hasBegun)) {
        token = parser.nextToken();
        token = token == JsonToken.END_ARRAY ? parser.nextToken() : token;
      }
      hasBegun = true;
      values.release();
      if (token == null) {
        return Optional.empty();
      }
      firstLine = line();
      Map<?, ?> entry = Entries.asMap(values.parse());
      hasLongEntries |= line() > firstLine;
      firstLine = Long.MAX_VALUE;
      return Optional.of(entry);
    } catch (UnexpectedEndOfInputException e) {
      // A file that was cut off loses one entry. An open bracket would swallow all that follow.
      if (!hasLongEntries
          && line() - (parser.currentLocation().getColumnNr() == 1 ? 1 : 0) > firstLine) {
        throw new IllegalArgumentException(
            "cannot read the JSON: the entry on line " + firstLine + " is not closed", e);
      }
      truncated = true;
      return Optional.empty();
    } catch (JacksonIOException e) {
      throw e.getCause();
    } catch (JacksonException e) {
      throw new IllegalArgumentException("cannot read the JSON: " + e.getOriginalMessage(), e);
    }
  }

  @Override
  public long line() {
    return parser.currentLocation().getLineNr();
  }

  @Override
  public boolean truncated() {
    return truncated;
  }
}
