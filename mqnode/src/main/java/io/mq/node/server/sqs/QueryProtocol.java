package io.mq.node.server.sqs;

import io.mq.node.queue.command.XmlText;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.PercentEncoding;
import io.mq.node.server.http.Transfer;
import io.mq.shared.json.JsonLimits;
import io.mq.shared.wire.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The older protocol: form fields and XML. It writes a list or map as repeated fields with the
 * singular of its name: {@code Attribute.1.Name=DelaySeconds&Attribute.1.Value=5}.
 */
record QueryProtocol() implements Protocol {

  private static final String CONTENT_TYPE = "text/xml";

  /** What clients of this protocol look for. */
  private static final String QUEUE_UNKNOWN =
      "The specified queue does not exist for this wsdl version.";

  private static final String NAMESPACE = "http://queue.amazonaws.com/doc/2012-11-05/";

  /** The deepest field is the value of a message attribute in a batch. */
  private static final int MAX_DEPTH = 8;

  private static final int FIELDS_PER_STEP = 16;

  @Override
  public Request read(HttpRequest http, String id) throws SqsException, ApiException {
    Map<String, Object> fields = new LinkedHashMap<>();
    Transfer transfer = http.memory();
    String inUrl = http.query() == null ? "" : http.query();
    int count = 0;
    for (byte[] form : List.of(inUrl.getBytes(StandardCharsets.UTF_8), http.body())) {
      for (int start = 0; start < form.length; ) {
        int end = indexOf(form, '&', start, form.length);
        if (end > start) {
          admit(++count, transfer);
          int equals = indexOf(form, '=', start, end);
          if (equals - start > JsonLimits.MAX_NAME_LENGTH) {
            throw tooLarge(
                "the name of a parameter exceeds " + JsonLimits.MAX_NAME_LENGTH + " bytes");
          }
          add(fields, decode(form, start, equals), decode(form, Math.min(equals + 1, end), end));
        }
        start = end + 1;
      }
    }
    if (!(fields.remove("Action") instanceof String operation)) {
      throw new SqsException(
          SqsError.INVALID_ACTION,
          "The request names no operation, neither in the header "
              + JsonProtocol.TARGET
              + " nor in the parameter Action.");
    }
    return new Request(http, this, operation, new Parameters(structure(fields)), id);
  }

  /** Returns false for a request that is not meant for SQS, or names no operation. */
  static boolean isCall(HttpRequest http) {
    return (http.method().equals("POST") && http.path().equals("/"))
        || (http.query() != null && http.query().contains("Action="))
        || new String(http.body(), StandardCharsets.ISO_8859_1).contains("Action=");
  }

  /** Returns what AWS answers at the URL of a queue if no operation is named. */
  static HttpResponse unknownOperation() {
    return Responses.of(
        404, CONTENT_TYPE, "<UnknownOperationException/>", Responses.newRequestId());
  }

  /** Reserves memory for the fields, each of which may be a chain of nested maps. */
  private static void admit(int count, Transfer transfer) throws ApiException {
    if (count > Parameters.MAX_VALUES) {
      throw tooLarge("the request has more than " + Parameters.MAX_VALUES + " parameters");
    }
    long bytes = (long) FIELDS_PER_STEP * MAX_DEPTH * JsonLimits.VALUE_BYTES;
    if (count % FIELDS_PER_STEP == 0 && !transfer.reserveForRequest(bytes)) {
      throw new ApiException(ErrorCode.BUSY, "no memory for more request bodies; try again");
    }
  }

  private static ApiException tooLarge(String what) {
    return new ApiException(ErrorCode.TOO_LARGE, what);
  }

  /** Returns {@code end} if the character does not occur. */
  private static int indexOf(byte[] form, char wanted, int start, int end) {
    int index = start;
    while (index < end && form[index] != wanted) {
      index++;
    }
    return index;
  }

  private static String decode(byte[] form, int start, int end) throws SqsException {
    return PercentEncoding.field(form, start, end)
        .orElseThrow(() ->
            new SqsException(
                SqsError.MALFORMED, "invalid form field: it is not percent-encoded UTF-8"));
  }

  /** Adds the value of a name such as {@code Tag.1.Key} to nested maps. */
  @SuppressWarnings("unchecked")
  private static void add(Map<String, Object> fields, String name, String value)
      throws SqsException {
    Map<String, Object> parent = fields;
    String[] parts = name.split("\\.", MAX_DEPTH);
    for (int i = 0; i < parts.length - 1; i++) {
      if (!(parent.computeIfAbsent(parts[i], _ -> new LinkedHashMap<>())
          instanceof Map<?, ?> map)) {
        throw new SqsException(SqsError.MALFORMED, parts[i] + " has a value and fields.");
      }
      parent = (Map<String, Object>) map;
    }
    parent.put(parts[parts.length - 1], value);
  }

  /** Turns repeated fields into lists and maps with the names of the JSON protocol. */
  private static Map<String, Object> structure(Map<?, ?> fields) {
    Map<String, Object> structure = new LinkedHashMap<>();
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      String name = field.getKey().toString();
      if (!(field.getValue() instanceof Map<?, ?> inner)) {
        structure.put(name, field.getValue());
      } else if (isEntry(inner)) {
        structure.put(plural(name), collection(List.of(structure(inner))));
      } else if (inner.keySet().stream().allMatch(key -> key.toString().matches("[0-9]{1,9}"))) {
        TreeMap<Integer, Object> elements = new TreeMap<>();
        inner.forEach((key, value) -> elements.put(Integer.valueOf(key.toString()), value));
        structure.put(
            plural(name),
            collection(elements.values().stream().map(QueryProtocol::element).toList()));
      } else {
        structure.put(name, structure(inner));
      }
    }
    return structure;
  }

  private static Object element(Object value) {
    return value instanceof Map<?, ?> map ? structure(map) : value;
  }

  /** Returns a map if all elements are entries of one, otherwise the list. */
  private static Object collection(List<Object> elements) {
    Map<String, Object> map = new LinkedHashMap<>();
    for (Object element : elements) {
      if (!(element instanceof Map<?, ?> entry) || !isEntry(entry)) {
        return elements;
      }
      Object name = entry.containsKey("Name") ? entry.get("Name") : entry.get("Key");
      map.put(name.toString(), entry.get("Value"));
    }
    return map;
  }

  private static boolean isEntry(Map<?, ?> fields) {
    return fields.containsKey("Name") || fields.containsKey("Key");
  }

  private static String plural(String name) {
    if (name.equals("ActionName")) {
      return "Actions";
    }
    if (name.endsWith("RequestEntry")) {
      return "Entries";
    }
    return name.endsWith("s") ? name : name + "s";
  }

  @Override
  public HttpResponse success(String operation, Map<String, Object> result) {
    String requestId = Responses.newRequestId();
    Xml xml = new Xml(operation);
    xml.open(operation + "Response xmlns=\"" + NAMESPACE + "\"");
    // SDKs fail without this element, even if it is empty.
    if (result.isEmpty()) {
      xml.open(operation + "Result/");
    } else {
      xml.open(operation + "Result");
      xml.structure(result);
      xml.close(operation + "Result");
    }
    xml.open("ResponseMetadata");
    xml.text("RequestId", requestId);
    xml.close("ResponseMetadata");
    xml.close(operation + "Response");
    return Responses.of(200, CONTENT_TYPE, xml.text.toString(), requestId);
  }

  @Override
  public HttpResponse error(SqsException e) {
    SqsError error = e.error();
    String requestId = Responses.newRequestId();
    Xml xml = new Xml("");
    xml.open("ErrorResponse xmlns=\"" + NAMESPACE + "\"");
    xml.open("Error");
    xml.text("Type", error.isSenderFault() ? "Sender" : "Receiver");
    xml.text("Code", error.code());
    xml.text(
        "Message", error == SqsError.QUEUE_UNKNOWN ? QUEUE_UNKNOWN : XmlText.valid(e.getMessage()));
    xml.open("Detail/");
    xml.close("Error");
    xml.text("RequestId", requestId);
    xml.close("ErrorResponse");
    return Responses.of(error.httpStatus(), CONTENT_TYPE, xml.text.toString(), requestId)
        .errorCode(error.type());
  }

  /** Writes XML. */
  private record Xml(String operation, StringBuilder text) {

    Xml(String operation) {
      this(operation, new StringBuilder("<?xml version=\"1.0\"?>"));
    }

    void open(String tag) {
      text.append('<').append(tag).append('>');
    }

    void close(String tag) {
      text.append("</").append(tag).append('>');
    }

    void text(String tag, Object value) {
      open(tag);
      escape(value.toString());
      close(tag);
    }

    void structure(Map<?, ?> fields) {
      fields.forEach((name, value) -> {
        switch (value) {
          case List<?> list -> list.forEach(each -> element(singular(name), each));
          case Map<?, ?> map -> map.forEach((key, each) -> entry(singular(name), key, each));
          default -> text(name.toString(), value);
        }
      });
    }

    private void element(String tag, Object value) {
      if (value instanceof Map<?, ?> fields) {
        open(tag);
        structure(fields);
        close(tag);
      } else {
        text(tag, value);
      }
    }

    private void entry(String tag, Object key, Object value) {
      open(tag);
      text(tag.equals("Tag") ? "Key" : "Name", key);
      element("Value", value);
      close(tag);
    }

    private String singular(Object name) {
      return switch (name.toString()) {
        case "Successful" -> operation + "ResultEntry";
        case "Failed" -> "BatchResultErrorEntry";
        case "Results" -> operation + "ResultEntry";
        case "queueUrls" -> "QueueUrl";
        case String plural -> plural.substring(0, plural.length() - 1);
      };
    }

    /** Escapes a carriage return, too, which parsers would turn into a line feed. */
    private void escape(String value) {
      for (int i = 0; i < value.length(); i++) {
        char c = value.charAt(i);
        switch (c) {
          case '<' -> text.append("&lt;");
          case '>' -> text.append("&gt;");
          case '&' -> text.append("&amp;");
          case '"' -> text.append("&quot;");
          case '\r' -> text.append("&#xD;");
          default -> text.append(c);
        }
      }
    }
  }
}
