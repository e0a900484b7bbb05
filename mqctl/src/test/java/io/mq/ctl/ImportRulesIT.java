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
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.NodeRunner;
import io.mq.ctl.search.judge.Judge;
import io.mq.ctl.search.judge.Ledger;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Quote;
import io.mq.ctl.support.Renamer;
import io.mq.shared.json.JsonText;
import java.util.Map;
import java.util.Random;
import java.util.Scanner;
import java.util.Timer;
import org.junit.jupiter.api.Test;

/** The import rules that the packages of mqctl state in their package-info.java. */
class ImportRulesIT {

  private static final JavaClasses MAIN =
      new ClassFileImporter()
          .withImportOption(location -> !location.contains("test-classes"))
          .importPackages("io.mq.ctl");

  /** Each wing, and the wings that it may import. All may import {@code support}. */
  private static final Map<String, String> WINGS =
      Map.of(
          "main", "cli|search|chaos|crash|cluster|checker|os",
          "cli", "search|chaos|crash|cluster|checker|os",
          "search", "chaos|cluster|checker|os",
          "chaos", "cluster|checker|os",
          "crash", "os",
          "cluster", "os",
          "checker", "checker",
          "os", "os",
          "support", "support");

  @Test
  void a_wing_imports_only_those_below_it() {
    classes().should().resideInAPackage(anyOf(String.join("|", WINGS.keySet()))).check(MAIN);
    WINGS.forEach((wing, below) ->
        usesOnly(
            "io.mq.ctl." + wing + "..",
            not(resideInAPackage("io.mq.ctl..")).or(resideInAPackage(anyOf(below + "|support")))));
  }

  private static String anyOf(String wings) {
    return "io.mq.ctl.[" + wings + "]..";
  }

  @Test
  void libraries_stay_in_the_packages_that_wrap_them() {
    neverUses("io.mq.ctl..", resideInAPackage("tools.jackson.."));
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

  @Test
  void services_know_nothing_of_the_command_line() {
    neverUses(
        "io.mq.ctl.[search|chaos|crash|cluster|checker|os|support]..",
        resideInAnyPackage("picocli..", "org.jline..", "io.mq.ctl.cli.."));
    usesOnly(
        "io.mq.ctl.cli.ui",
        not(resideInAnyPackage("picocli..", "org.jline..", "io.mq.ctl.cli.."))
            .or(resideInAPackage("io.mq.ctl.cli.watch")));
  }

  @Test
  void the_root_of_the_command_line_leaves_the_services_to_its_commands() {
    usesOnly(
        "io.mq.ctl.cli",
        resideInAnyPackage(
            "java..",
            "picocli..",
            "io.mq.ctl.cli..",
            "io.mq.ctl.cluster.script",
            "io.mq.ctl.chaos.faults"));
  }

  @Test
  void cluster_files_are_read_without_the_rest_of_mqctl() {
    usesOnly(
        "io.mq.ctl.cluster.config",
        resideInAnyPackage("java..", "io.mq.shared..", "io.mq.ctl.support"));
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
        "io.mq.ctl.crash.drive.record",
        others.or(
            resideInAnyPackage(
                "io.mq.ctl.crash.[events|plan]", "io.mq.ctl.os.[disk|linux|trace]")));
    usesOnly(
        "io.mq.ctl.os.sandbox..",
        others.or(resideInAnyPackage("io.mq.ctl.os.[linux|point|sidecar]", "io.mq.ctl.support")));
    usesOnly("io.mq.ctl.os.sandbox.sql", others);
    usesOnly("io.mq.ctl.os.sandbox.view", others.or(resideInAPackage("io.mq.ctl.os.linux")));
    usesOnly(
        "io.mq.ctl.os.sidecar",
        others.or(resideInAnyPackage("io.mq.ctl.os.[clock|disk|point]", "io.mq.ctl.support")));
    usesOnly("io.mq.ctl.os.proxy", others.or(resideInAPackage("io.mq.ctl.os.sidecar")));
  }

  @Test
  void only_the_launcher_of_a_chaos_run_knows_what_system_it_tests() {
    DescribedPredicate<JavaClass> outer =
        resideInAPackage(
            "io.mq.ctl.chaos.[drive.launch|words.report|drive.session|drive.adapters]..");
    noClasses()
        .that(resideInAPackage("io.mq.ctl.chaos..").and(not(outer)))
        .should()
        .dependOnClassesThat(
            outer
                .or(belongToAnyOf(Cluster.class, AdminClient.class))
                .or(resideInAPackage("okhttp3..")))
        .check(MAIN);
  }

  @Test
  void the_judge_of_a_run_is_pure_and_knows_neither_its_folder_nor_its_words() {
    neverUses(
        "io.mq.ctl.chaos.judge",
        resideInAnyPackage(
                "io.mq.ctl.chaos.[drive|store|words]..", "java.[io|net|time]..", "java.nio.file..")
            .or(belongToAnyOf(Thread.class, System.class, Process.class)));
    neverUses("io.mq.ctl.chaos.store", resideInAPackage("io.mq.ctl.chaos.[drive|judge|words].."));
    neverUses("io.mq.ctl.chaos.words", resideInAPackage("io.mq.ctl.chaos.drive.."));
  }

  @Test
  void only_the_reader_of_old_runs_rewrites_the_sentences_of_a_run() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "io.mq.ctl.[search|chaos|crash|checker|os|cli.chaos]..", "io.mq.ctl.cluster")
        .and()
        .doNotHaveSimpleName("OldEvidence")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(Renamer.class)
        .check(MAIN);
  }

  @Test
  void the_events_of_a_run_are_only_values() {
    neverUses(
        "io.mq.ctl.chaos.events..",
        resideInAnyPackage(
                "io.mq.ctl.chaos.[drive|store|judge|words]..",
                "java.[io|net|time]..",
                "java.nio.file..",
                "java.util.concurrent..")
            .or(belongToAnyOf(Thread.class, System.class, Process.class)));
  }

  @Test
  void the_judge_of_a_crash_is_pure_and_only_results_are_put_into_words() {
    neverUses("..crash.[events|judge|plan]..", resideInAPackage("..crash.[drive|store|words].."));
    neverUses("..crash.drive..", resideInAPackage("..crash.words"));
    neverUses("..crash.words", resideInAPackage("..crash.[drive|store].."));
    noClasses()
        .that()
        .resideInAPackage("..crash.[events|judge]..")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "java.lang.(Thread|Process.*)|java.nio.file.Files|java.io.(?!.*IOException).*"
                + "|java.time.(Clock|Instant)|java.util.concurrent.(?!ConcurrentHashMap).*|.*[.]CommandInput")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .check(MAIN);
  }

  @Test
  void the_judge_of_the_users_tests_is_pure() {
    usesOnly(
        "io.mq.ctl.chaos.judge.tests",
        resideInAnyPackage("java.lang..", "java.util", "java.util.[function|regex|stream]")
            .and(not(belongToAnyOf(Thread.class, System.class, Timer.class, Random.class)))
            .or(
                resideInAnyPackage(
                    "io.mq.ctl.chaos.events..",
                    "io.mq.ctl.checker.workload",
                    "io.mq.ctl.os.[point|sidecar]",
                    "io.mq.ctl.support..")));
  }

  @Test
  void the_checker_of_transactions_is_pure() {
    usesOnly(
        "io.mq.ctl.checker.txn",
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
  void each_form_of_the_result_of_a_search_is_made_from_its_summary() {
    noClasses()
        .that()
        .haveNameMatching(".*[.]search[.]words[.](Result(Lines|Json|Cases)|SearchPage)")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(Progress.class, Ledger.class)
        .check(MAIN);
  }

  @Test
  void a_search_is_worded_last() {
    neverUses(
        "..search.[model|judge|plan|order|loop|drive|store]", resideInAPackage("..search.words"));
    neverUses("..search.[words|store]", resideInAPackage("..search.drive"));
    neverUses("..search.drive", resideInAPackage("..search.store"));
    // The words of a run are not those of its outcome, once the search has overruled that run.
    noClasses()
        .that()
        .haveNameMatching(".*[.]search[.]words[.](?!OutcomeText).*")
        .should()
        .callMethod(Quote.class, "headline")
        .check(MAIN);
  }

  @Test
  void the_loop_of_a_search_is_pure() {
    usesOnly(
        "io.mq.ctl.search.[model|judge|plan|order|loop]",
        resideInAnyPackage("java.lang..", "java.util", "java.util.[function|regex|stream]")
            .and(
                not(
                    belongToAnyOf(
                        Thread.class, System.class, Timer.class, Random.class, Scanner.class)))
            .or(
                resideInAnyPackage(
                    "io.mq.ctl.chaos.[faults|events|judge]",
                    "io.mq.ctl.os.[point|disk]",
                    "io.mq.ctl.support.finding"))
            .or(belongToAnyOf(JsonText.class)));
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
