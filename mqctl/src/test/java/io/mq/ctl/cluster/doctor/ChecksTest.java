package io.mq.ctl.cluster.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.doctor.CheckResult.Level;
import io.mq.ctl.cluster.doctor.ClusterChecks.Pinned;
import io.mq.ctl.cluster.doctor.MachineChecks.FsyncTimes;
import io.mq.ctl.cluster.host.PortOwners.Owner;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChecksTest {

  private static final Path FOLDER = Path.of("/s");
  private static final long MIB = 1L << 20;

  @TempDir Path temporary;

  private static void assertResult(Level level, String part, CheckResult result) {
    assertEquals(level, result.level(), result.toString());
    assertTrue((result.found() + " -> " + result.advice()).contains(part), result.toString());
    assertEquals(level == Level.OK, result.advice().isEmpty(), "only failures have advice");
  }

  @Test
  void nodes_are_known_to_use_the_same_java_only_under_the_launcher() {
    assertResult(
        Level.OK, "JDK " + Runtime.version(), InstallationChecks.java(Optional.of(temporary)));
    assertResult(Level.WARNING, "launcher", InstallationChecks.java(Optional.empty()));
  }

  private Path file(String name, long modifiedMillis, String text) throws Exception {
    Path file = temporary.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setLastModifiedTime(file, FileTime.fromMillis(modifiedMillis));
    return file;
  }

  @Test
  void a_build_is_complete_or_replaced() throws Exception {
    Optional<Path> project = Optional.of(temporary);
    for (String program : List.of("mqctl", "mqnode")) {
      file(program + "/bin/" + program, 1_000, "");
      assertResult(
          Level.PROBLEM, program + ".jar", InstallationChecks.build(project, Map.of("MQNODE", "")));
      file(program + "/target/" + program + ".jar", 1_000, "");
    }
    assertResult(Level.OK, "built in " + temporary, InstallationChecks.build(project, Map.of()));
    assertResult(
        Level.OK,
        "/bin/sh (MQNODE)",
        InstallationChecks.build(project, Map.of("MQNODE", "/bin/sh")));
    assertResult(
        Level.PROBLEM,
        "not executable",
        InstallationChecks.build(project, Map.of("MQNODE", "/no")));
  }

  private void assertCaches(Level level, String part) {
    for (CheckResult each : InstallationChecks.caches(Optional.of(temporary))) {
      assertResult(level, part, each);
    }
  }

  @Test
  void a_cache_must_be_newer_than_its_sources_and_created_by_this_jvm() throws Exception {
    String thisJvm = "JVM (" + System.getProperty("java.vm.version") + ")";
    assertCaches(Level.WARNING, ".aot does not exist");
    for (String program : List.of("mqctl", "mqnode")) {
      file(program + "/target/lib/a.jar", 1_000, "");
      file(program + "/target/" + program + ".jar", 1_000, "");
      file(program + "/target/" + program + ".aot", 2_000, "JVM (1.0)");
    }
    assertCaches(Level.WARNING, "another JVM");
    file("mqctl/target/mqctl.aot", 2_000, thisJvm);
    file("mqnode/target/mqnode.aot", 2_000, thisJvm);
    assertCaches(Level.OK, "up to date");
    file("mqctl/target/lib/a.jar", 2_000, "");
    file("mqnode/target/lib/a.jar", 2_000, "");
    assertCaches(Level.WARNING, "lib/a.jar");
  }

  @Test
  void the_state_folder_must_be_writable() {
    Path missing = Path.of("/s/x");
    assertResult(Level.OK, "/s", ClusterChecks.stateFolder(FOLDER, FOLDER, true));
    assertResult(
        Level.OK, "first cluster creates", ClusterChecks.stateFolder(missing, FOLDER, true));
    assertResult(
        Level.PROBLEM, "XDG_STATE_HOME", ClusterChecks.stateFolder(missing, FOLDER, false));
  }

  @Test
  void only_the_owner_may_read_secrets() {
    Path file = Path.of("/s/cluster.json");
    assertEquals(
        Optional.empty(), ClusterChecks.secret(file, PosixFilePermissions.fromString("rw-------")));
    for (String open : List.of("rw-r-----", "rw----r--", "rw--w----", "rw-rw-rw-")) {
      assertResult(
          Level.PROBLEM,
          "chmod 600 /s/cluster.json",
          ClusterChecks.secret(file, PosixFilePermissions.fromString(open)).orElseThrow());
    }
  }

  private static void assertDisk(
      Level level, String part, double median, double p99, String fileSystem) {
    FsyncTimes times = new FsyncTimes(300, median, p99);
    assertResult(level, part, MachineChecks.diskSpeed(FOLDER, times, fileSystem, 50));
  }

  @Test
  void a_disk_must_be_faster_than_heartbeats_and_must_not_be_memory() {
    assertDisk(Level.OK, "takes 0.8 ms (median) and 49.0 ms (99th percentile)", 0.8, 49, "ext4");
    assertDisk(Level.WARNING, "slow for heartbeats every 50 ms", 0.8, 51, "ext4");
    assertDisk(Level.WARNING, "slow", 21, 30, "ext4");
    assertDisk(Level.WARNING, "a power loss deletes everything", 0.01, 0.02, "tmpfs");
  }

  @Test
  void fsync_times_are_the_median_and_the_99th_percentile() throws Exception {
    long[] nanos = new long[100];
    for (int i = 0; i < nanos.length; i++) {
      nanos[i] = (100 - i) * 1_000_000L;
    }
    assertEquals(new FsyncTimes(100, 50, 99), FsyncTimes.of(nanos));
    assertEquals(new FsyncTimes(1, 7, 7), FsyncTimes.of(new long[] {7_000_000}));

    FsyncTimes measured = FsyncTimes.measure(temporary);

    assertTrue(measured.count() >= 1 && measured.medianMillis() > 0, measured.toString());
    assertTrue(measured.p99Millis() >= measured.medianMillis(), measured.toString());
    try (var files = Files.list(temporary)) {
      assertEquals(List.of(), files.toList());
    }
  }

  @Test
  void disk_space_is_judged_by_the_limits_of_the_nodes() {
    assertResult(Level.OK, "1024 MiB", MachineChecks.diskSpace(FOLDER, 1_024 * MIB));
    assertResult(Level.WARNING, "288 MiB", MachineChecks.diskSpace(FOLDER, 300 * MIB));
    assertResult(Level.PROBLEM, "refuse messages", MachineChecks.diskSpace(FOLDER, 64 * MIB - 1));
    assertResult(Level.PROBLEM, "stop writing", MachineChecks.diskSpace(FOLDER, 16 * MIB - 1));
  }

  @Test
  void a_node_needs_256_open_files_and_should_have_1024() {
    assertResult(Level.OK, "1024", MachineChecks.openFiles(1_024));
    assertResult(Level.WARNING, "a few clients", MachineChecks.openFiles(1_023));
    assertResult(Level.PROBLEM, "too few for a node", MachineChecks.openFiles(255));
  }

  @Test
  void names_the_process_that_uses_the_port_of_a_node() {
    Pinned port = new Pinned("demo", "n1", "127.0.0.1", 4_001);
    Optional<Owner> owner = Optional.of(new Owner(42, List.of("python3", "-m", "http.server")));

    assertResult(Level.PROBLEM, "kill 42", ClusterChecks.portInUse(port, owner));
    assertResult(
        Level.PROBLEM,
        "used by pid 42 (python3 -m http.server)",
        ClusterChecks.portInUse(port, owner));
    assertResult(Level.PROBLEM, "unknown process", ClusterChecks.portInUse(port, Optional.empty()));
  }

  @Test
  void reports_crashed_processes_and_damaged_states() {
    assertResult(Level.WARNING, "pid 42 is gone", ClusterChecks.crashed("demo", "n1", 42));
    var folder = StateHome.from(Map.of("XDG_STATE_HOME", "/s")).folder("demo");
    assertResult(Level.WARNING, "rm -r " + folder.path(), ClusterChecks.withoutState(folder));
    assertResult(Level.PROBLEM, "no good", ClusterChecks.unreadable(folder, "no good."));
  }

  @Test
  void reports_active_faults_and_paused_nodes() {
    NodeId n2 = new NodeId(2);
    FaultView view = new FaultView("f1", FaultSpec.network(new Block(), 90_000), 61_000);

    CheckResult active = ClusterChecks.active("demo", new NodeId(1), view);

    assertResult(Level.WARNING, "for another 61 s", active);
    assertResult(Level.WARNING, "mqctl heal --cluster demo", active);
    assertResult(Level.WARNING, "mqctl resume n2 --cluster demo", ClusterChecks.paused("demo", n2));
    assertResult(Level.WARNING, "does not answer: why", ClusterChecks.silent("demo", n2, "why"));
  }
}
