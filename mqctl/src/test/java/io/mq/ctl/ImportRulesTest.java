package io.mq.ctl;

import static com.tngtech.archunit.base.DescribedPredicate.not;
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
import io.mq.ctl.chaos.evidence.Course;
import io.mq.ctl.chaos.evidence.Cued;
import io.mq.ctl.chaos.faults.Cue;
import io.mq.ctl.chaos.verdict.Symptom;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.NodeRunner;
import io.mq.ctl.disk.DiskError;
import io.mq.ctl.point.Point;
import io.mq.ctl.point.PointPattern;
import io.mq.ctl.point.Points;
import io.mq.ctl.point.StableText;
import io.mq.ctl.point.Trap;
import java.util.Random;
import java.util.Scanner;
import java.util.Timer;
import org.junit.jupiter.api.Test;

/** The import rules that the packages of mqctl state in their package-info.java. */
class ImportRulesTest {

  private static final JavaClasses MAIN =
      new ClassFileImporter()
          .withImportOption(location -> !location.contains("test-classes"))
          .importPackages("io.mq.ctl");

  @Test
  void libraries_stay_in_the_packages_that_wrap_them() {
    neverUses("io.mq.ctl..", resideInAPackage("com.fasterxml.."));
    neverUses("io.mq.ctl.[cli|shell]..", resideInAPackage("okhttp3.."));
    noClasses()
        .that()
        .resideOutsideOfPackage("io.mq.ctl.ui")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.javalin..")
        .check(MAIN);
  }

  @Test
  void no_packages_use_each_other_in_a_circle() {
    slices().matching("io.mq.ctl.(**)").should().beFreeOfCycles().check(MAIN);
    slices().matching("io.mq.ctl.(*)..").should().beFreeOfCycles().check(MAIN);
  }

  /** Code that cannot name the class of a host cannot test for it, by instanceof or otherwise. */
  @Test
  void only_their_own_package_knows_the_classes_of_hosts() {
    classes()
        .that()
        .implement(Host.class)
        .or()
        .implement(NodeRunner.class)
        .should()
        .resideInAPackage(Host.class.getPackageName())
        .andShould()
        .notBePublic()
        .check(MAIN);
  }

  @Test
  void services_know_nothing_of_the_command_line() {
    neverUses(
        "io.mq.ctl.[cluster|fault|trigger|sidecar|proxy|sandbox|disk|trace|clock|linux|doctor|chaos|crash|compose|config|support|systems|launch|search|jepsen|report|ui]..",
        resideInAnyPackage("picocli..", "org.jline..", "io.mq.ctl.cli.."));
  }

  @Test
  void the_sidecar_and_the_supervisor_know_nothing_of_the_rest() {
    DescribedPredicate<JavaClass> others = not(resideInAPackage("io.mq.ctl.."));
    usesOnly("io.mq.ctl.linux", others);
    usesOnly("io.mq.ctl.point", others);
    usesOnly("io.mq.ctl.clock", others.or(resideInAPackage("io.mq.ctl.linux")));
    usesOnly("io.mq.ctl.trace", others.or(resideInAPackage("io.mq.ctl.[clock|linux]")));
    usesOnly("io.mq.ctl.disk", others.or(resideInAPackage("io.mq.ctl.[clock|linux|point|trace]")));
    usesOnly(
        "io.mq.ctl.crash.record",
        others.or(resideInAnyPackage("io.mq.ctl.crash.model", "io.mq.ctl.[disk|linux|trace]")));
    usesOnly("io.mq.ctl.sandbox..", others.or(resideInAPackage("io.mq.ctl.[linux|point|sidecar]")));
    usesOnly("io.mq.ctl.sandbox.view", others.or(resideInAPackage("io.mq.ctl.linux")));
    usesOnly("io.mq.ctl.sidecar", others.or(resideInAPackage("io.mq.ctl.[clock|disk|point]")));
    usesOnly("io.mq.ctl.proxy", others.or(resideInAPackage("io.mq.ctl.sidecar")));
  }

  @Test
  void the_doctor_asks_only_the_cluster_and_the_machine() {
    usesOnly(
        "io.mq.ctl.doctor",
        resideInAnyPackage(
            "java..",
            "com.sun.management",
            "io.mq.shared..",
            "io.mq.ctl.[cluster|compose|config|fault|sandbox|support].."));
  }

  @Test
  void only_the_launcher_of_a_chaos_run_knows_what_system_it_tests() {
    usesOnly("io.mq.ctl.launch", resideInAnyPackage("java..", "io.mq.."));
    usesOnly(
        "io.mq.ctl.chaos..",
        resideInAnyPackage(
                "java..",
                "javax.xml.stream",
                "io.mq.shared..",
                "io.mq.ctl.[chaos|clock|cluster|config|fault|disk|point|sidecar|support|trigger]..")
            .and(not(belongToAnyOf(Cluster.class, AdminClient.class))));
  }

  @Test
  void the_checker_of_transactions_is_pure() {
    usesOnly(
        "io.mq.ctl.chaos.txn",
        resideInAnyPackage(
                "java.lang..",
                "java.util",
                "java.util.[function|stream]",
                "io.mq.shared.[history|check]")
            .and(not(belongToAnyOf(Timer.class, Random.class, Scanner.class))));
  }

  @Test
  void the_loop_of_a_search_is_pure() {
    usesOnly(
        "io.mq.ctl.search.loop",
        resideInAnyPackage("java.lang..", "java.util", "java.util.[function|regex|stream]")
            .and(
                not(
                    belongToAnyOf(
                        Thread.class, System.class, Timer.class, Random.class, Scanner.class)))
            .or(
                belongToAnyOf(
                    Point.class,
                    PointPattern.class,
                    Points.class,
                    Cue.class,
                    Cued.class,
                    Course.class,
                    DiskError.class,
                    Trap.class,
                    StableText.class,
                    Symptom.class)));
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
