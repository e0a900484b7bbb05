package io.mq.shared.json;

import java.io.IOException;

/** Invalid JSON, or a field that is missing or has the wrong type. */
public final class JsonException extends IOException {

  /** Why a text was refused. */
  public enum Kind {
    /** It is no JSON, or not what was expected. */
    INVALID,
    /** It exceeds one of the {@link JsonLimits}. */
    TOO_LARGE,
    /** The memory for its values was refused. */
    NO_MEMORY
  }

  private final Kind kind;

  /** Takes one sentence that names the field. */
  public JsonException(String message) {
    this(Kind.INVALID, message);
  }

  JsonException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  /** Returns why the text was refused. */
  public Kind kind() {
    return kind;
  }
}
