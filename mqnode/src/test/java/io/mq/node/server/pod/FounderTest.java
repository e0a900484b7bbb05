package io.mq.node.server.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.wire.PodName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three pods with real volumes, which reach each other without a network. */
class FounderTest implements Founder.Pods {

  @TempDir Path folder;

  private final List<Volume> volumes = new ArrayList<>();
  private final Set<Integer> down = new HashSet<>();
  private final Set<Integer> refusingNames = new HashSet<>();

  @BeforeEach
  void createVolumes() throws IOException {
    for (int i = 0; i < 3; i++) {
      volumes.add(newVolume());
    }
  }

  private Volume newVolume() throws IOException {
    return Volume.open(Files.createTempDirectory(folder, "volume"));
  }

  @Override
  public Optional<String> emptyVolume(int ordinal) throws IOException {
    if (down.contains(ordinal)) {
      throw new IOException("connection refused");
    }
    Volume volume = volumes.get(ordinal);
    return volume.name().isEmpty() ? Optional.of(volume.id()) : Optional.empty();
  }

  @Override
  public void name(int ordinal, PodName name) throws IOException {
    if (refusingNames.contains(ordinal) || !volumes.get(ordinal).take(name)) {
      throw new IOException("refused");
    }
  }

  /** Starts pod 0 again, with what its volume has. */
  private Founder startPod0() throws IOException {
    volumes.set(0, Volume.open(volumes.getFirst().data().getParent()));
    return new Founder(volumes.getFirst(), this, _ -> {});
  }

  private List<String> names() {
    return volumes.stream().map(each -> each.name().map(PodName::node).orElse("-")).toList();
  }

  private String clusterId(int ordinal) {
    return volumes.get(ordinal).name().orElseThrow().clusterId();
  }

  @Test
  void empty_volumes_wait_if_a_cluster_has_existed_until_they_get_a_backup() throws IOException {
    Founder founder = startPod0();
    Optional<String> objection = Optional.of("these pods belong to cluster c");
    assertFalse(founder.step(3, objection));
    assertEquals(List.of("-", "-", "-"), names());

    String id = UUID.randomUUID().toString();
    for (Volume volume : volumes) {
      assertTrue(volume.store(UUID.randomUUID().toString(), 0, new byte[] {9}));
      assertFalse(volume.store(id, 1, new byte[] {2}), "the first part is missing");
      assertTrue(volume.store(id, 0, new byte[] {1}));
      assertTrue(volume.store(id, 1, new byte[] {2}));
    }
    List<String> founders = volumes.stream().map(Volume::id).toList();
    name(0, new PodName(founders.getFirst(), id, "n1", founders));

    assertTrue(startPod0().step(3, objection));
    assertEquals(List.of("n1", "n2", "n3"), names());
    for (Volume volume : volumes) {
      assertFalse(volume.store(id, 0, new byte[] {7}), "it has a name");
      assertEquals("\1\2", Files.readString(volume.backup().orElseThrow()));
    }
  }

  @Test
  void empty_volumes_become_one_cluster_once_all_pods_answer() throws IOException {
    Founder founder = startPod0();
    down.add(2);
    assertFalse(founder.step(3, Optional.empty()));
    assertEquals(List.of("-", "-", "-"), names());

    down.clear();
    assertTrue(founder.step(3, Optional.empty()));
    assertEquals(List.of("n1", "n2", "n3"), names());
    assertEquals(clusterId(0), clusterId(1));
    assertEquals(clusterId(0), clusterId(2));
  }

  @Test
  void a_majority_that_lost_its_volumes_takes_no_names_whether_or_not_the_third_answers()
      throws IOException {
    assertTrue(startPod0().step(3, Optional.empty()));
    volumes.set(0, newVolume());
    volumes.set(1, newVolume());

    Founder founder = startPod0();
    down.add(2);
    assertFalse(founder.step(3, Optional.empty()));
    down.clear();
    assertFalse(founder.step(3, Optional.empty()));
    assertEquals(List.of("-", "-", "n3"), names());
  }

  @Test
  void pod_0_finishes_after_a_restart_but_names_no_volume_that_has_been_replaced()
      throws IOException {
    refusingNames.add(2);
    assertFalse(startPod0().step(3, Optional.empty()));
    assertEquals(List.of("n1", "n2", "-"), names());

    volumes.set(1, newVolume());
    refusingNames.clear();
    assertTrue(startPod0().step(3, Optional.empty()));
    assertEquals(List.of("n1", "-", "n3"), names());
    assertEquals(clusterId(0), clusterId(2));
  }

  @Test
  void a_cluster_that_lost_all_volumes_is_followed_by_one_with_another_id() throws IOException {
    assertTrue(startPod0().step(3, Optional.empty()));
    String before = clusterId(0);
    volumes.clear();
    createVolumes();

    assertTrue(startPod0().step(3, Optional.empty()));
    assertNotEquals(before, clusterId(0));
  }

  @Test
  void a_volume_takes_only_the_first_name_that_is_meant_for_it() throws IOException {
    Volume volume = volumes.get(1);
    PodName n4 = new PodName(volume.id(), "c", "n4", List.of());

    assertFalse(volume.take(new PodName("another", "c", "n4", List.of())));
    assertTrue(volume.take(n4));
    assertTrue(volume.take(n4));
    assertFalse(volume.take(new PodName(volume.id(), "c", "n5", List.of())));
  }

  @Test
  void a_volume_with_data_never_counts_as_empty() throws IOException {
    Volume volume = volumes.get(1);
    assertTrue(startPod0().step(3, Optional.empty()));
    Files.createDirectory(volume.data());
    volume.complete();
    Path root = volume.data().getParent();
    assertTrue(Volume.open(root).isComplete());

    Files.writeString(root.resolve("name.json"), "{");
    assertThrows(IOException.class, () -> Volume.open(root));
    Files.delete(root.resolve("name.json"));
    String error = assertThrows(IOException.class, () -> Volume.open(root)).getMessage();
    assertTrue(error.endsWith("replace the node with mqctl node rejoin"), error);
  }
}
