package io.mq.node.server.sqs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mq.shared.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class MessageAttributesTest {

  private static MessageAttributes read(String json) throws Exception {
    return MessageAttributes.read(new Parameters(Json.parse(json).fields()), "MessageAttributes");
  }

  /** The attributes of the example in the documentation of SQS. */
  private static MessageAttributes example() throws Exception {
    return read(
        """
        {"MessageAttributes":{
          "City":{"DataType":"String","StringValue":"Any City"},
          "Population":{"DataType":"Number","StringValue":"1250800"},
          "Greeting":{"DataType":"Binary","BinaryValue":"SGVsbG8sIFdvcmxkIQ=="}}}
        """);
  }

  @Test
  void digests_are_those_that_sdks_compute() throws Exception {
    assertEquals("28eb0e573cf8e8a77e349a2f968eac4a", example().md5());
    assertEquals(
        "2e2e4876d8e0bd6b8c2c8f556831c349",
        read("""
        {"MessageAttributes":{"timestamp":
          {"DataType":"Number.java.lang.Long","StringValue":"1493147359900"}}}
        """)
            .md5());
    assertEquals(
        "5eb63bbbe01eeed093cb22bb8f5acdc3",
        MessageAttributes.md5("hello world".getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void a_topic_stores_them_as_texts() throws Exception {
    Map<String, String> texts = example().texts();

    assertEquals(
        Map.of(
            "City", "Any City",
            "Population", "1250800",
            "Population:type", "Number",
            "Greeting", "SGVsbG8sIFdvcmxkIQ==",
            "Greeting:type", "Binary"),
        texts);
    assertEquals(example(), MessageAttributes.ofTexts(new TreeMap<>(texts)));
  }

  @Test
  void consumers_select_them_by_name_or_prefix() throws Exception {
    assertEquals(List.of("City"), List.copyOf(example().select(List.of("City")).all().keySet()));
    assertEquals(
        List.of("Population"), List.copyOf(example().select(List.of("Pop.*")).all().keySet()));
    assertEquals(example(), example().select(List.of("All")));
    assertEquals(MessageAttributes.NONE, example().select(List.of()));
  }

  @Test
  void wrong_attributes_are_refused() {
    for (String attribute :
        List.of(
            "\"a b\":{\"DataType\":\"String\",\"StringValue\":\"x\"}",
            "\"a\":{\"StringValue\":\"x\"}",
            "\"a\":{\"DataType\":\"Text\",\"StringValue\":\"x\"}",
            "\"a\":{\"DataType\":\"Number\",\"StringValue\":\"x\"}",
            "\"a\":{\"DataType\":\"String\",\"StringValue\":\"\"}",
            "\"a\":{\"DataType\":\"Binary\",\"BinaryValue\":\"?\"}")) {
      assertThrows(
          SqsException.class, () -> read("{\"MessageAttributes\":{" + attribute + "}}"), attribute);
    }
  }
}
