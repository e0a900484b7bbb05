package io.mq.node.server.sqs;

import io.mq.node.queue.command.XmlText;
import io.mq.node.server.auth.Digests;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonLimits;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The attributes of a message, by name. A topic stores them as texts: {@code City} is the value,
 * and {@code City:type} the type, unless that is {@code String}. Values of the type {@code Binary}
 * are base64. So other APIs can read and write them, too.
 */
record MessageAttributes(SortedMap<String, Attribute> all) {

  static final MessageAttributes NONE = new MessageAttributes(new TreeMap<>());

  /** Only copied, because the search for an algorithm takes longer than most digests. */
  private static final MessageDigest MD5 = Digests.of("MD5");

  private static final int MAX_ATTRIBUTES = 10;
  private static final String TYPE = ":type";
  private static final String STRING = "String";
  private static final String BINARY = "Binary";

  /** No colon. AWS accepts accents, too, although its documentation does not say so. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.\\u00C0-\\u017F-]{1,256}");

  private static final Pattern RESERVED =
      Pattern.compile("(?i)(aws|amazon)?\\..*|.*\\.|.*\\.\\..*");

  private static final int MAX_DIGITS = 38;
  private static final BigDecimal MIN_NUMBER = new BigDecimal("1e-128");
  private static final BigDecimal MAX_NUMBER = new BigDecimal("1e126");

  /** An attribute with its type, such as {@code Number} or {@code String.color}. */
  record Attribute(String type, String value) {

    private boolean isBinary() {
      return type.equals(BINARY) || type.startsWith(BINARY + ".");
    }

    private Map<String, Object> fields() {
      return Json.object(isBinary() ? "BinaryValue" : "StringValue", value, "DataType", type);
    }

    private byte[] bytes() {
      return isBinary()
          ? Base64.getDecoder().decode(value)
          : value.getBytes(StandardCharsets.UTF_8);
    }
  }

  /** Reads the attributes in a parameter. */
  static MessageAttributes read(Parameters message, String parameter) throws SqsException {
    Map<String, Parameters> given = message.structureMap(parameter);
    if (given.isEmpty()) {
      return NONE;
    }
    if (given.size() > MAX_ATTRIBUTES) {
      throw SqsException.invalid(
          parameter, given.size(), "A message can have at most " + MAX_ATTRIBUTES + " attributes.");
    }
    TreeMap<String, Attribute> all = new TreeMap<>();
    for (Map.Entry<String, Parameters> entry : given.entrySet()) {
      all.put(entry.getKey(), attribute(entry.getKey(), entry.getValue()));
    }
    return new MessageAttributes(all);
  }

  private static Attribute attribute(String name, Parameters fields) throws SqsException {
    if (!NAME.matcher(name).matches() || RESERVED.matcher(name).matches()) {
      throw new SqsException(
          SqsError.INVALID_PARAMETER,
          "The message attribute name '"
              + name
              + "' is invalid. Attribute name can contain A-Z, a-z, 0-9, underscore (_), hyphen"
              + " (-), and period (.) characters.");
    }
    String type =
        fields
            .text("DataType")
            .orElseThrow(() -> wrong(name, "must contain a non-empty message attribute type"));
    if (!type.matches("(String|Number|Binary)(\\..{1,248})?")) {
      throw wrong(
          name,
          "has an invalid message attribute type, the set of supported type prefixes is Binary,"
              + " Number, and String");
    }
    Attribute attribute =
        new Attribute(
            type,
            fields
                .text(type.startsWith(BINARY) ? "BinaryValue" : "StringValue")
                .orElseThrow(() ->
                    new SqsException(
                        SqsError.INVALID_PARAMETER,
                        "Message (user) attribute '%s' must contain a non-empty value of type"
                                .formatted(name)
                            + " '%s'.".formatted(type))));
    try {
      var _ = attribute.bytes();
      if (type.startsWith("Number")) {
        if (attribute.value.length() > JsonLimits.MAX_NUMBER_LENGTH) {
          throw wrong(
              name, "is a number of more than " + JsonLimits.MAX_NUMBER_LENGTH + " characters");
        }
        BigDecimal size = new BigDecimal(attribute.value).abs();
        if (size.signum() != 0
            && (size.compareTo(MIN_NUMBER) < 0
                || size.compareTo(MAX_NUMBER) > 0
                || size.stripTrailingZeros().precision() > MAX_DIGITS)) {
          throw wrong(
              name,
              "must be a number from 10^-128 to 10^126 with at most " + MAX_DIGITS + " digits");
        }
      }
      if (!XmlText.isValid(attribute.value)) {
        throw wrong(name, "contains characters that XML does not allow");
      }
    } catch (IllegalArgumentException e) {
      throw wrong(name, "has a value that is no " + type);
    }
    return attribute;
  }

  private static SqsException wrong(String name, String what) {
    return new SqsException(
        SqsError.INVALID_PARAMETER, "The message attribute '" + name + "' " + what + ".");
  }

  /** Returns the attributes that a topic has stored with a message. */
  static MessageAttributes ofTexts(SortedMap<String, String> texts) {
    if (texts.isEmpty()) {
      return NONE;
    }
    TreeMap<String, Attribute> all = new TreeMap<>();
    texts.forEach((name, value) -> {
      if (NAME.matcher(name).matches()) {
        all.put(name, readable(new Attribute(texts.getOrDefault(name + TYPE, STRING), value)));
      }
    });
    return new MessageAttributes(all);
  }

  /** Other APIs can store any text, also one that is not the base64 that its type announces. */
  private static Attribute readable(Attribute stored) {
    try {
      var _ = stored.bytes();
      return stored;
    } catch (IllegalArgumentException e) {
      return new Attribute(STRING, stored.value);
    }
  }

  /** Returns the attributes as a topic stores them. */
  SortedMap<String, String> texts() {
    TreeMap<String, String> texts = new TreeMap<>();
    all.forEach((name, attribute) -> {
      texts.put(name, attribute.value);
      if (!attribute.type.equals(STRING)) {
        texts.put(name + TYPE, attribute.type);
      }
    });
    return texts;
  }

  /** Returns those that a consumer asks for, by name, {@code prefix.*} or {@code All}. */
  MessageAttributes select(List<String> wanted) {
    if (!Collections.disjoint(wanted, List.of("All", "*", ".*"))) {
      return this;
    }
    Predicate<String> isWanted =
        name ->
            wanted.stream()
                .anyMatch(each ->
                    each.equals(name)
                        || (each.endsWith(".*")
                            && name.startsWith(each.substring(0, each.length() - 2))));
    TreeMap<String, Attribute> selected = new TreeMap<>(all);
    selected.keySet().removeIf(isWanted.negate());
    return new MessageAttributes(selected);
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** Returns the attributes as a response contains them. */
  Map<String, Object> fields() {
    TreeMap<String, Object> fields = new TreeMap<>();
    all.forEach((name, attribute) -> fields.put(name, attribute.fields()));
    return fields;
  }

  /** Returns the digest with which SDKs verify the attributes. */
  String md5() {
    MessageDigest digest = newMd5();
    all.forEach((name, attribute) -> {
      update(digest, name.getBytes(StandardCharsets.UTF_8));
      update(digest, attribute.type.getBytes(StandardCharsets.UTF_8));
      digest.update((byte) (attribute.isBinary() ? 2 : 1));
      update(digest, attribute.bytes());
    });
    return HexFormat.of().formatHex(digest.digest());
  }

  private static void update(MessageDigest digest, byte[] bytes) {
    digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes.length));
    digest.update(bytes);
  }

  /** Returns the digest with which SDKs verify a body. */
  static String md5(byte[] body) {
    return HexFormat.of().formatHex(newMd5().digest(body));
  }

  private static MessageDigest newMd5() {
    try {
      return (MessageDigest) MD5.clone();
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("every Java runtime can copy an MD5 digest", e);
    }
  }

  /** Returns the size that counts for the limit of a message. */
  int size() {
    int size = 0;
    for (Map.Entry<String, Attribute> entry : all.entrySet()) {
      Attribute attribute = entry.getValue();
      size += entry.getKey().length() + attribute.type.length() + attribute.bytes().length;
    }
    return size;
  }
}
