package io.mq.ctl.os.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ObstacleTest {

  private static final String REFUSED = "unshare: unshare failed: Operation not permitted";
  private static final String UBUNTU = "/proc/sys/kernel/apparmor_restrict_unprivileged_userns";

  private static String remedy(String error, Map<String, String> files) {
    return Obstacle.explain(error, name -> Optional.ofNullable(files.get(name))).remedy();
  }

  @Test
  void other_systems_and_old_kernels_are_named() {
    assertEquals(
        "the sandbox needs Linux, but this is Mac OS X",
        Obstacle.ofSystem("Mac OS X", "15.1").orElseThrow().cause());
    assertTrue(Obstacle.ofSystem("Linux", "5.4.0-150").orElseThrow().cause().contains("5.12"));
    assertEquals(Optional.empty(), Obstacle.ofSystem("Linux", "6.1.0"));
  }

  @Test
  void the_setting_that_forbids_user_namespaces_is_named() {
    assertEquals(
        "run sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0",
        remedy(REFUSED, Map.of(UBUNTU, "1")));
    assertEquals(
        "run sudo sysctl -w user.max_user_namespaces=15000",
        remedy(REFUSED, Map.of(UBUNTU, "0", "/proc/sys/user/max_user_namespaces", "0")));
    assertTrue(remedy(REFUSED, Map.of()).contains("remove sandbox: true"));
  }

  @Test
  void a_container_is_blamed_first_but_only_while_it_has_a_profile() {
    String status = "/proc/self/status";
    assertTrue(
        remedy(REFUSED, Map.of("/.dockerenv", "", status, "Seccomp:\t2", UBUNTU, "1"))
            .contains("--security-opt seccomp=unconfined"));
    assertTrue(
        remedy(REFUSED, Map.of("/.dockerenv", "", status, "Seccomp:\t0", UBUNTU, "1"))
            .contains("sysctl"));
  }

  @Test
  void a_missing_program_is_not_taken_for_a_restriction() {
    assertEquals(
        "install or upgrade these packages", remedy("unshare: not found", Map.of(UBUNTU, "1")));
  }

  @Test
  void the_programs_of_a_trial_are_asked_to_speak_english() {
    List<String> trial = List.of("sh", "-c", "echo $LC_ALL; exit 1");

    assertEquals(Optional.of("C"), UserNamespace.failure(trial));
  }
}
