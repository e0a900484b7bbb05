package io.mq.node;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftStatus;
import io.mq.shared.backup.BackupContent;
import io.mq.shared.backup.BackupId;
import io.mq.shared.backup.BackupMessage;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Scanner;
import java.util.Timer;
import org.junit.jupiter.api.Test;

/** The import rules that the packages of mqnode and shared state in their package-info.java. */
class ImportRulesIT {

  private static final JavaClasses MAIN =
      new ClassFileImporter()
          .withImportOption(location -> !location.contains("test-classes"))
          .importPackages("io.mq");

  private static final DescribedPredicate<JavaClass> HTTP_LIBRARIES =
      resideInAnyPackage("io.javalin..", "okhttp3..");

  /** Collections, functions and bytes: nothing that waits, reads a clock or touches the world. */
  private static final DescribedPredicate<JavaClass> PURE =
      resideInAnyPackage(
              "java.lang..",
              "java.math",
              "java.nio",
              "java.nio.charset",
              "java.util",
              "java.util.[function|stream|random|zip]")
          .or(belongToAnyOf(MessageDigest.class, NoSuchAlgorithmException.class))
          .and(DescribedPredicate.not(belongToAnyOf(Timer.class, Random.class, Scanner.class)));

  /** From the top down. A new package belongs into one of these. */
  private static final List<String> WINGS =
      List.of("main", "sim", "server", "tools", "replica", "storage", "raft", "queue");

  @Test
  void a_wing_imports_only_those_below_it() {
    classes()
        .that()
        .resideInAPackage("io.mq.node..")
        .should()
        .resideInAnyPackage(packagesOf(WINGS))
        .check(MAIN);
    for (int i = 1; i < WINGS.size(); i++) {
      neverUses(packagesOf(WINGS)[i], resideInAnyPackage(packagesOf(WINGS.subList(0, i))));
    }
  }

  private static String[] packagesOf(List<String> wings) {
    return wings.stream().map(wing -> "io.mq.node." + wing + "..").toArray(String[]::new);
  }

  @Test
  void the_vocabulary_and_the_checkers_of_shared_use_little_but_the_jdk() {
    usesOnly(
        "io.mq.shared.id", resideInAnyPackage("java.lang..", "java.util", "java.util.function"));
    usesOnly("io.mq.shared.wire", resideInAnyPackage("java..", "io.mq.shared.id"));
    usesOnly("io.mq.shared.fault", resideInAnyPackage("java..", "io.mq.shared.[id|json]"));
    usesOnly("io.mq.shared.check", PURE.or(resideInAPackage("io.mq.shared.[id|history]")));
    usesOnly("io.mq.shared.check.raft", PURE);
    neverUses("io.mq.shared.[config|history]", HTTP_LIBRARIES);
  }

  @Test
  void raft_and_the_queues_are_pure() {
    usesOnly("io.mq.node.raft", PURE.or(resideInAPackage("io.mq.shared.id")));
    usesOnly(
        "io.mq.node.queue..",
        PURE.or(resideInAPackage("io.mq.shared.[id|wire]"))
            .or(belongToAnyOf(BackupContent.class, BackupMessage.class, BackupId.class)));
  }

  @Test
  void what_the_simulator_runs_leaves_threads_and_clocks_to_the_loop() {
    neverUses(
        "io.mq.node.replica..",
        resideInAnyPackage("java.util.concurrent", "java.util.concurrent.locks")
            .or(belongToAnyOf(Clock.class, Instant.class)));
    neverUses("io.mq.node.sim..", resideInAPackage("java.time.."));
  }

  @Test
  void the_decisions_of_the_client_need_no_thread_clock_or_socket() {
    String pure =
        "Call|Route|Link|Deadline|Numbering|PutQueue|PutWindow|SessionClock|Consumption|Fetches"
            + "|Leases|Court|Prefetch|RetryPauses";
    String drivers = "Clock|Background|Http|Caller|Transfers|Lane|PutBuffer|MqClient|MqConsumer";
    noClasses()
        .that()
        .haveNameMatching("io.mq.shared.client.(" + pure + ")([$].*)?")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "io.mq.shared.client.("
                + drivers
                + ")|java.lang.(Thread|System)|java.net.Socket|java.util.concurrent.locks.*")
        .check(MAIN);
  }

  @Test
  void no_packages_form_a_cycle() {
    slices().matching("io.mq.(**)").should().beFreeOfCycles().check(MAIN);
  }

  @Test
  void what_lies_below_the_ports_knows_no_http() {
    neverUses("io.mq.node.sim..", resideInAPackage("io.mq.node.server.."));
    neverUses("io.mq.node.[sim|tools|replica|storage]..", HTTP_LIBRARIES);
    neverUses("io.mq.node.server.loop", HTTP_LIBRARIES);
  }

  @Test
  void storage_knows_only_files_and_the_entries_of_raft() {
    neverUses("io.mq.node.storage..", resideInAnyPackage("io.mq.node.queue..", "java.net.."));
  }

  @Test
  void the_ports_reach_the_replica_through_the_loop_and_never_the_files() {
    neverUses(
        "io.mq.node.server.[api|sqs|peer|admin|monitor]",
        resideInAnyPackage("io.mq.node.[storage|raft]..", "java.nio.[channels|file]..")
            .and(DescribedPredicate.not(belongToAnyOf(RaftStatus.class, Configuration.class))));
  }

  @Test
  void only_the_monitor_knows_prometheus() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.mq.node.server.monitor")
        .should()
        .dependOnClassesThat(resideInAPackage("io.prometheus.."))
        .check(MAIN);
  }

  private static void usesOnly(String packages, DescribedPredicate<JavaClass> allowed) {
    classes()
        .that()
        .resideInAPackage(packages)
        .should()
        .onlyDependOnClassesThat(allowed.or(resideInAPackage(packages)))
        .check(MAIN);
  }

  private static void neverUses(String packages, DescribedPredicate<JavaClass> forbidden) {
    noClasses()
        .that()
        .resideInAPackage(packages)
        .should()
        .dependOnClassesThat(forbidden)
        .check(MAIN);
  }
}
