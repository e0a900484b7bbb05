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
import io.mq.ctl.chaos.evidence.SeenFailure;
import io.mq.ctl.chaos.faults.Cue;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.search.judge.Judge;
import io.mq.ctl.chaos.verdict.Symptom;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.NodeRunner;
import io.mq.ctl.os.disk.DiskError;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.PointPattern;
import io.mq.ctl.os.point.Points;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.os.point.Trap;
import io.mq.ctl.support.finding.FindingKey;
import java.util.List;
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

  /** From the top down. A new package belongs into one of the five wings between the ends. */
  private static final List<String> LAYERS =
      List.of("main", "cli", "chaos", "crash", "cluster", "os", "support");

  @Test
  void a_wing_imports_only_those_below_it() {
    classes().should().resideInAPackage(anyOf(LAYERS)).check(MAIN);
    for (int i = 1; i < LAYERS.size(); i++) {
      neverUses(anyOf(List.of(LAYERS.get(i))), resideInAPackage(anyOf(LAYERS.subList(0, i))));
    }
  }

  private static String anyOf(List<String> layers) {
    return layers.size() == 1
        ? "io.mq.ctl." + layers.getFirst() + ".."
        : "io.mq.ctl.[" + String.join("|", layers) + "]..";
  }

  @Test
  void libraries_stay_in_the_packages_that_wrap_them() {
    neverUses("io.mq.ctl..", resideInAPackage("com.fasterxml.."));
    neverUses("io.mq.ctl.cli..", resideInAPackage("okhttp3.."));
    noClasses()
        .that()
        .resideOutsideOfPackage("io.mq.ctl.cli.ui")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.javalin..")
        .check(MAIN);
  }

  @Test
  void no_packages_use_each_other_in_a_circle() {
    slices().matching("io.mq.ctl.(**)").should().beFreeOfCycles().check(MAIN);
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

  /** A program that mqctl only waits for needs a time limit, which ExternalCommand enforces. */
  @Test
  void only_external_command_and_the_owners_of_long_lived_processes_start_one() {
    String nodes = "DetachedProcess|Hosts|Machine|MaelstromDisks|MaelstromSystem";
    String helpers = "Views|Tunnel|CleanUpGuard|PauseGuard|Tty";
    String programsOfTheUser =
        "ClientProgram|TestProcess|Job|StayingChecker|SavedStates|ExecCommand|ConsumeCommand|UiCommand";
    String owners = String.join("|", "ExternalCommand", nodes, helpers, programsOfTheUser);
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(" + owners + ")(\\$.*)?")
        .should()
        .accessTargetWhere(
            DescribedPredicate.describe(
                "it starts a process",
                use ->
                    use.getTarget()
                        .getFullName()
                        .matches("java.lang.(ProcessBuilder.start|Runtime.exec).*")))
        .because("ExternalCommand runs short commands")
        .check(MAIN);
  }

  @Test
  void services_know_nothing_of_the_command_line() {
    neverUses(
        "io.mq.ctl.[chaos|crash|cluster|os|support]..",
        resideInAnyPackage("picocli..", "org.jline..", "io.mq.ctl.cli.."));
    usesOnly(
        "io.mq.ctl.cli.ui",
        not(resideInAnyPackage("picocli..", "org.jline..", "io.mq.ctl.cli.."))
            .or(resideInAPackage("io.mq.ctl.cli.watch")));
  }

  @Test
  void the_sidecar_and_the_supervisor_know_nothing_of_the_rest() {
    DescribedPredicate<JavaClass> others = not(resideInAPackage("io.mq.ctl.."));
    usesOnly("io.mq.ctl.os.linux", others);
    usesOnly("io.mq.ctl.os.point", others);
    usesOnly("io.mq.ctl.os.clock", others.or(resideInAPackage("io.mq.ctl.os.linux")));
    usesOnly("io.mq.ctl.os.trace", others.or(resideInAPackage("io.mq.ctl.os.[clock|linux]")));
    usesOnly(
        "io.mq.ctl.os.disk", others.or(resideInAPackage("io.mq.ctl.os.[clock|linux|point|trace]")));
    usesOnly(
        "io.mq.ctl.crash.record",
        others.or(resideInAnyPackage("io.mq.ctl.crash.model", "io.mq.ctl.os.[disk|linux|trace]")));
    usesOnly(
        "io.mq.ctl.os.sandbox..",
        others.or(resideInAnyPackage("io.mq.ctl.os.[linux|point|sidecar]", "io.mq.ctl.support")));
    usesOnly("io.mq.ctl.os.sandbox.view", others.or(resideInAPackage("io.mq.ctl.os.linux")));
    usesOnly(
        "io.mq.ctl.os.sidecar",
        others.or(resideInAnyPackage("io.mq.ctl.os.[clock|disk|point]", "io.mq.ctl.support")));
    usesOnly("io.mq.ctl.os.proxy", others.or(resideInAPackage("io.mq.ctl.os.sidecar")));
  }

  @Test
  void the_doctor_asks_only_the_cluster_and_the_machine() {
    usesOnly(
        "io.mq.ctl.cluster.doctor",
        resideInAnyPackage(
            "java..",
            "com.sun.management",
            "io.mq.shared..",
            "io.mq.ctl.[cluster|support]",
            "io.mq.ctl.cluster.[admin|compose|config|fault|host|kube|state]",
            "io.mq.ctl.os.sandbox.."));
  }

  @Test
  void only_the_launcher_of_a_chaos_run_knows_what_system_it_tests() {
    usesOnly("io.mq.ctl.chaos.launch", resideInAnyPackage("java..", "io.mq.."));
    DescribedPredicate<JavaClass> engine =
        resideInAPackage("io.mq.ctl.chaos..")
            .and(
                not(
                    resideInAPackage(
                        "io.mq.ctl.chaos.[jepsen|launch|report|search|session|systems]..")));
    DescribedPredicate<JavaClass> below =
        resideInAnyPackage(
                "java..",
                "javax.xml.stream",
                "io.mq.ctl.support.finding",
                "io.mq.shared..",
                "io.mq.ctl.[cluster|support]",
                "io.mq.ctl.cluster.[admin|config|fault|host|state|trigger]",
                "io.mq.ctl.os.[clock|disk|point|sidecar]")
            .and(not(belongToAnyOf(Cluster.class, AdminClient.class)));
    classes().that(engine).should().onlyDependOnClassesThat(engine.or(below)).check(MAIN);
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
  void the_judge_of_a_search_knows_neither_its_plan_nor_its_order() {
    neverUses("..search.[model|judge]", resideInAPackage("..search.[plan|order|loop]"));
    neverUses("..search.plan", resideInAPackage("..search.[order|loop]"));
    neverUses("..search.order", belongToAnyOf(Judge.class));
  }

  @Test
  void only_the_list_of_outages_names_one() {
    for (Outage outage : Outage.values()) {
      noClasses()
          .that()
          .doNotBelongToAnyOf(Outage.class)
          .should()
          .accessField(Outage.class, outage.name())
          .check(MAIN);
    }
  }

  @Test
  void the_loop_of_a_search_is_pure() {
    usesOnly(
        "io.mq.ctl.chaos.search.[model|judge|plan|order|loop]",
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
                    Outage.class,
                    OutagePart.class,
                    Situation.class,
                    Cued.class,
                    SeenFailure.class,
                    Course.Asked.class,
                    Course.FailedRuns.class,
                    DiskError.class,
                    Trap.class,
                    StableText.class,
                    FindingKey.class,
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
