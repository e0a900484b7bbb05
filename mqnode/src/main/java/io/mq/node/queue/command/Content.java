package io.mq.node.queue.command;

import java.util.List;

/**
 * What a message contains, which decides the consumers that can receive it unchanged. A consumer
 * names the last constant that it accepts, and passes over the messages with later ones.
 *
 * <p>All replicas must classify alike, so the rules here are part of the format.
 */
public enum Content {
  /** Not known, because the message was put in an older format, or restored from a backup. */
  UNCHECKED(0),
  /** Text that XML can contain, also in the options of the message. */
  XML_TEXT(1),
  /** Any other valid UTF-8, such as a text with control characters. */
  TEXT(2),
  BINARY(3);

  /** All constants, each at the position of its {@link #code}. */
  public static final List<Content> ALL = List.of(values());

  /** Stands for the constant in the log, in snapshots and in hashes. */
  public final int code;

  Content(int code) {
    this.code = code;
  }

  /** Returns true if a consumer that accepts this content does not pass over {@code other}. */
  public boolean includes(Content other) {
    return other.code <= code;
  }

  /** Classifies a message. */
  public static Content of(Message message) {
    if (message.body().isBinary()) {
      return BINARY;
    }
    return fitsXml(message.body().bytes()) && (message.isPlain() || optionsFitXml(message))
        ? XML_TEXT
        : TEXT;
  }

  /**
   * Like {@link XmlText#isValid}, for valid UTF-8. Every put passes here, so it decodes nothing.
   */
  private static boolean fitsXml(byte[] text) {
    for (int i = 0; i < text.length; i++) {
      int unit = text[i] & 0xFF;
      boolean isControl = unit < ' ' && unit != '\t' && unit != '\n' && unit != '\r';
      // U+FFFE and U+FFFF.
      boolean isNoCharacter =
          unit == 0xEF && (text[i + 1] & 0xFF) == 0xBF && (text[i + 2] & 0xFF) >= 0xBE;
      if (isControl || isNoCharacter) {
        return false;
      }
    }
    return true;
  }

  private static boolean optionsFitXml(Message message) {
    return XmlText.isValid(message.group().orElse(""))
        && XmlText.isValid(message.deduplicationId().orElse(""))
        && message.attributes().values().stream().allMatch(XmlText::isValid);
  }
}
