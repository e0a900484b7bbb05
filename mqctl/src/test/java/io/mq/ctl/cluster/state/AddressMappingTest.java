package io.mq.ctl.cluster.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cluster.state.AddressMapping.Address;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressMappingTest {

  private static final List<AddressMapping> MAPPINGS =
      Stream.of("MQ1=192.0.2.1", "mq1:5001=localhost:9001", "[fd00::1]:4001=gate")
          .map(text -> AddressMapping.parse(text).orElseThrow())
          .toList();

  @ParameterizedTest
  @CsvSource({
    "mq1:4001, 192.0.2.1:4001",
    "mq1:5001, localhost:9001",
    "[fd00:0::1]:4001, gate:4001",
    "mq2:5001, mq2:5001"
  })
  void the_mapping_of_a_port_counts_before_that_of_its_host(String address, String target) {
    assertEquals(
        target, AddressMapping.apply(MAPPINGS, Address.parse(address).orElseThrow()).toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a",
        "a=",
        "a=b=c",
        "a=b:1",
        "a:0=b",
        "a:65536=b",
        "http://a=b",
        "[1]=b",
        "[:::]=b",
        "::1=b"
      })
  void anything_else_is_no_mapping(String text) {
    assertEquals(Optional.empty(), AddressMapping.parse(text));
  }

  @Test
  void a_mapping_is_read_back_from_its_text() {
    for (AddressMapping mapping : MAPPINGS) {
      assertEquals(Optional.of(mapping), AddressMapping.parse(mapping.toString()));
    }
  }
}
