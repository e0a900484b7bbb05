package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.raft.Configuration;
import io.mq.node.replica.link.MemberAddress;
import io.mq.shared.id.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class MemberAddressesTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);

  @Test
  void a_node_that_stays_announces_nothing_so_that_proxies_stay_in_the_path() {
    MemberAddresses addresses =
        new MemberAddresses(N1, at("a", "proxy"), Configuration.of(at("a", "proxy")));

    assertEquals(Optional.empty(), addresses.own());
    assertEquals(at("a", "proxy"), addresses.current());
  }

  @Test
  void a_node_that_was_added_under_a_public_address_keeps_it() {
    MemberAddresses addresses =
        new MemberAddresses(N1, at("private", "b"), Configuration.joining(at("private", "b")));

    addresses.setRecorded(at("public", "b"));

    assertEquals(Optional.empty(), addresses.own());
    assertEquals(at("public", "b"), addresses.current());
  }

  @Test
  void a_wildcard_is_never_announced_and_the_file_stands_in_for_a_recorded_one() {
    MemberAddresses addresses =
        new MemberAddresses(N1, at("0.0.0.0", "b"), Configuration.of(at("a", "b")));

    addresses.setRecorded(at("a", "0.0.0.0"));

    assertEquals(Optional.empty(), addresses.own());
    assertEquals(at("a", "b"), addresses.current());
  }

  @Test
  void an_outdated_file_does_not_replace_the_recorded_address_of_a_peer() {
    MemberAddresses addresses =
        new MemberAddresses(N1, at("a", "old"), Configuration.of(at("a", "first")));

    addresses.setRecorded(at("a", "new"));

    assertEquals(at("a", "new"), addresses.current());
    assertEquals(Map.of(), addresses.unrecorded());
  }

  private static SortedMap<NodeId, String> at(String first, String second) {
    return new TreeMap<>(Map.of(N1, address(first), N2, address(second)));
  }

  private static String address(String host) {
    return new MemberAddress("http://" + host + ":1", "http://" + host + ":2").text();
  }
}
