package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What mqctl and the chart create and delete, as a real API server sees it. */
class KubernetesIT {

  private static final String CHART = Tool.root().resolve("mqnode/chart").toString();
  private static final String CLAIMS = "persistentvolumeclaims";
  private static final int KILLED = 128 + 9;

  /** The exit code of {@code cluster up} if no pod runs. */
  private static final int UNREACHABLE = 3;

  @TempDir static Path controlFolder;
  private static ControlPlane kubernetes;
  private static int namespaces;

  @TempDir Path folder;
  private final String namespace = "shop" + ++namespaces;
  private final String up = "cluster up --name q --kube " + ControlPlane.CONTEXT + "/" + namespace;
  private Tool tool;

  private interface Check {
    void run() throws Exception;
  }

  @BeforeAll
  static void startKubernetes() throws IOException {
    kubernetes = new ControlPlane(controlFolder);
    kubernetes.start();
  }

  @AfterAll
  static void stopKubernetes() {
    kubernetes.close();
  }

  @BeforeEach
  void wrapKubectlAndHelm() throws IOException {
    Path bin = Files.createDirectory(folder.resolve("bin"));
    for (String program : List.of("kubectl", "helm")) {
      String script = wrapper(RequiredProgram.find(program));
      assertTrue(Files.writeString(bin.resolve(program), script).toFile().setExecutable(true));
    }
    tool =
        new Tool(
            Map.of(
                "KUBECONFIG",
                kubernetes.kubeconfig().toString(),
                "GOGC",
                ControlPlane.GOGC,
                "KUBECACHEDIR",
                controlFolder.resolve("cache").toString(),
                "PATH",
                bin + ":" + System.getenv("PATH")));
  }

  /**
   * Returns a script that stands in front of kubectl or helm. While the file {@code steps} exists,
   * it kills mqctl after each change that is not listed there yet. While {@code hang} exists, helm
   * install never ends. While the folder {@code answers} exists, a repeated command gets its
   * earlier answer at once: that from before helm install, or from after it.
   */
  private String wrapper(Path program) {
    return """
    #!/bin/sh
    folder='%s'
    case $3 in
      port-forward)
        echo "Forwarding from 127.0.0.1:$(cat "$folder/${5#pod/}$6") -> $6"
        exec sleep 600 ;;
      exec)
        export MQ_RUN_DIRECTORY="$folder/run/$4"
        shift 7
        exec '%s' "$@" ;;
      logs) exit 0 ;;
    esac
    if [ -d "$folder/answers" ]; then
      answer="$folder/answers/$({ ls "$folder/installed" 2>&1; echo "$*"; } | cksum)"
      [ -e "$answer" ] || '%3$s' "$@" > "$answer" || { rm "$answer"; exit 1; }
      [ "$3" != install ] || touch "$folder/installed"
      exec cat "$answer"
    fi
    case $3 in
      install) [ ! -e "$folder/hang" ] || exec '%3$s' "$@" --wait ;;
      get | status) exec '%3$s' "$@" ;;
    esac
    '%3$s' "$@" || exit
    if [ -e "$folder/steps" ] && ! grep -qxF -- "$*" "$folder/steps"; then
      echo "$*" >> "$folder/steps"
      kill -s KILL "$PPID"
    fi
    """
        .formatted(folder, LocalKubelet.SCRIPT, program);
  }

  @AfterEach
  void closeTool() throws IOException {
    if (tool != null) {
      tool.close();
    }
  }

  private Tool.Ended mqctl(String words) throws Exception {
    return tool.runProgram(tool.launcher(), words.split(" "));
  }

  private String kubectl(String words) throws Exception {
    String line = "--namespace=" + namespace + " " + words;
    return tool.runProgram(RequiredProgram.find("kubectl"), line.split(" ")).done();
  }

  private String helm(String words) throws Exception {
    String line = "--namespace=" + namespace + " " + words.replace("CHART", CHART);
    return tool.runProgram(RequiredProgram.find("helm"), line.split(" ")).done();
  }

  /** Kills a command after each of its changes, and repeats it until it ends by itself. */
  private Tool.Ended interrupted(String words, Check afterEachStep) throws Exception {
    Path steps = Files.createFile(folder.resolve("steps"));
    Tool.Ended ended = mqctl(words);
    assertEquals(KILLED, ended.status(), ended.toString());
    while (ended.status() == KILLED) {
      afterEachStep.run();
      ended = mqctl(words);
    }
    Files.delete(steps);
    return ended;
  }

  /** Runs {@code cluster up} where no pod will ever run. */
  private void upWithoutPods(String words) throws Exception {
    Tool.Ended ended = mqctl(words + " --timeout 1ms");
    assertEquals(UNREACHABLE, ended.status(), ended.toString());
    assertTrue(ended.err().contains("no leader has committed"), ended.toString());
  }

  private Map<String, String> claims() throws IOException {
    return kubernetes.uids(namespace, CLAIMS);
  }

  private void awaitClaims(int count) {
    waitFor(count + " volume claims").until(() -> claims().size() == count);
  }

  private Set<String> everything() throws IOException {
    Set<String> names = new TreeSet<>();
    for (String kind : List.of(CLAIMS, "secrets", "configmaps", "services", "pods")) {
      kubernetes.uids(namespace, kind).keySet().forEach(name -> names.add(kind + "/" + name));
    }
    return names;
  }

  private String secrets() throws Exception {
    return kubectl("get secrets q-mq-cluster q-mq-tls q-mq-users -o=jsonpath={..data}");
  }

  private String replicas() throws Exception {
    return kubectl("get statefulset q-mq -o=jsonpath={.spec.replicas}");
  }

  private void assertRefused(String words, String reason) throws Exception {
    Set<String> before = everything();
    Map<String, String> claims = claims();
    Tool.Ended ended = mqctl(words);

    assertNotEquals(0, ended.status(), ended.toString());
    assertTrue(ended.err().contains(reason), ended.toString());
    assertEquals(claims, claims());
    before.removeIf(name -> name.startsWith("pods/"));
    assertTrue(everything().containsAll(before), everything().toString());
  }

  @Test
  void a_release_that_was_installed_over_the_volumes_of_a_test_is_production() throws Exception {
    upWithoutPods(up + " -n 1");
    awaitClaims(1);
    helm("uninstall q");
    helm("install q CHART --set=allowFaults=true");

    assertRefused("--yes cluster down --purge", "may be in production");
    assertRefused("--yes wipe n1", "may be in production");
    assertRefused("cluster down", "confirm with --yes");
    for (String signal :
        List.of(
            "kill n1", "stop n1", "pause n1", "restart n1", "crash-loop n1", "cluster restart")) {
      assertRefused(signal, "confirm with --yes");
    }
    helm("uninstall q");
    assertRefused("--yes cluster down --purge", "may be in production");
    upWithoutPods("cluster up");
    assertRefused("--yes cluster down --purge", "may be in production");
  }

  @Test
  void an_installation_that_takes_no_time_is_not_taken_for_missing() throws Exception {
    upWithoutPods(up + " -n 1");
    awaitClaims(1);
    helm("uninstall q");
    Files.createDirectory(folder.resolve("answers"));
    upWithoutPods("cluster up");
    Files.delete(folder.resolve("installed"));

    upWithoutPods("cluster up");
  }

  @Test
  void a_rollback_keeps_the_users_and_does_not_make_production_a_test_again() throws Exception {
    upWithoutPods(up + " -n 1");
    awaitClaims(1);
    helm("upgrade q CHART --reuse-values --set=allowFaults=false");
    assertRefused("--yes cluster down --purge", "may be in production");
    kubectl("patch secret q-mq-users -p {\"stringData\":{\"users.yaml\":\"{}\"}}");
    String changed = secrets();

    helm("rollback q 1");

    assertEquals(changed, secrets());
    assertRefused("--yes cluster down --purge", "may be in production");
  }

  @Test
  void volume_claims_that_were_made_by_hand_are_not_for_testing() throws Exception {
    kubectl("create namespace " + namespace);
    Path claim =
        Files.writeString(
            folder.resolve("claim.yaml"),
            """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: data-q-mq-0}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """);
    kubectl("create -f " + claim);
    upWithoutPods(up + " -n 1");

    assertRefused("--yes wipe n1", "may be in production");
  }

  /** Presses Ctrl-C while Helm's release is pending, and has all its objects. */
  private void interruptInstallation() throws Exception {
    Path hang = Files.createFile(folder.resolve("hang"));
    Process process = tool.begin(up + " -n 2 --image registry.example/mqnode:7");
    awaitClaims(2);
    List<ProcessHandle> helm = process.descendants().toList();
    tool.runProgram(Path.of("/bin/sh"), "-c", "kill -s INT " + process.pid()).done();
    process.waitFor();
    helm.forEach(ProcessHandle::destroyForcibly);
    Files.delete(hang);
    String said = Files.readString(tool.state().resolve("begun-stderr"));
    assertTrue(said.contains("release q stays in " + ControlPlane.CONTEXT + "/" + namespace), said);
    assertTrue(helm("status q").contains("pending-install"));
  }

  private void assertInstalled() throws Exception {
    assertTrue(helm("status q").contains("STATUS: deployed"));
    assertEquals("2", replicas());
    assertEquals(
        "registry.example/mqnode:7", kubectl("get statefulset q-mq -o=jsonpath={..image}"));
  }

  @Test
  void an_interrupted_installation_is_completed_and_an_interrupted_purge_too() throws Exception {
    interruptInstallation();
    Map<String, String> pods = kubernetes.uids(namespace, "pods");
    upWithoutPods("cluster up");
    assertInstalled();
    upWithoutPods(up + " -n 2 --image registry.example/mqnode:7");
    assertRefused(up + " --image registry.example/mqnode:8", "would have no effect");
    assertTrue(kubernetes.uids(namespace, "pods").entrySet().containsAll(pods.entrySet()));

    // These belong to a release with a similar name, and to the user.
    helm("install q-mq CHART --set=initialNodes=1");
    kubectl("create secret generic q-mq-own");
    awaitClaims(3);
    waitFor("the other pod").until(() -> everything().contains("pods/q-mq-mq-0"));
    Set<String> others = everything();
    others.removeIf(name -> !name.matches(".*(q-mq-mq.*|v1\\.q-mq\\.v1|-own)"));

    interrupted("cluster down q --purge", () -> assertTrue(everything().containsAll(others)))
        .done();

    assertEquals(others, everything());
    assertFalse(Files.exists(tool.folder("q")));
  }

  @Test
  void an_installation_that_stopped_before_the_statefulset_is_repeated_with_its_options()
      throws Exception {
    interruptInstallation();
    String secrets = secrets();
    kubectl("delete statefulset,service,pvc --all");

    Tool.Ended ended =
        interrupted("cluster up --timeout 1ms", () -> assertEquals(secrets, secrets()));

    assertEquals(UNREACHABLE, ended.status(), ended.toString());
    assertInstalled();
    mqctl("cluster down q --purge").done();
    assertEquals(Set.of(), everything());
  }

  @Test
  void an_installation_can_be_purged_however_far_it_came() throws Exception {
    for (String missing :
        List.of(
            "poddisruptionbudget q-mq",
            "statefulset,service,pvc,configmap,secret -l app.kubernetes.io/name=mq")) {
      interruptInstallation();
      kubectl("delete " + missing);

      mqctl("cluster down q --purge").done();

      waitFor("an empty namespace").until(this::everything, Set::isEmpty);
    }
  }

  @Test
  void values_that_the_chart_refuses_leave_nothing() throws Exception {
    Tool.Ended ended = mqctl(up + " --set replicas=5");

    assertTrue(ended.err().contains("replicas"), ended.toString());
    assertFalse(Files.exists(tool.folder("q")));
  }

  @Test
  void interrupted_changes_delete_no_volume_of_a_member_and_a_backup_replaces_lost_ones()
      throws Exception {
    kubectl("create namespace " + namespace);
    // As echo writes them.
    Path secret = Files.writeString(folder.resolve("secret"), "a-secret-with-a-newline\n");
    kubectl(
        "create secret generic own --from-file=cluster-secret=%1$s --from-file=admin-token=%1$s"
            .formatted(secret));
    try (LocalKubelet _ = new LocalKubelet(kubernetes, namespace, "q", folder)) {
      mqctl(up + " -n 1 --set existingSecrets.cluster=own").done();
      mqctl("topic create jobs").done();
      // More than one part of a backup.
      String message = "m".repeat(100_000);
      mqctl("put jobs 0%1$s 1%1$s 2%1$s".formatted(message)).done();
      Map<String, String> first = claims();
      Check keepsFirst = () -> assertTrue(claims().entrySet().containsAll(first.entrySet()));

      String token = tool.written("q").text("adminToken");
      String old = kubectl("get secret own -o=jsonpath={.data.cluster-secret}");
      mqctl("cluster rotate").done();
      assertNotEquals(token, tool.written("q").text("adminToken"));
      assertNotEquals(old, kubectl("get secret own -o=jsonpath={.data.cluster-secret}"));
      assertEquals(old, kubectl("get secret own -o=jsonpath={.data.session-key}"));
      assertFalse(kubectl("get secret own -o=jsonpath={.data}").contains("next-"));

      interrupted("--yes --cluster q cluster scale 2", keepsFirst).done();
      helm("rollback q 1");
      assertEquals("2", replicas());
      assertEquals("2", kubectl("get configmap q-mq -o=jsonpath={.data.nodes}"));

      String second = claims().get("data-q-mq-1");
      interrupted("--yes --cluster q node rejoin n2", keepsFirst).done();
      assertNotEquals(second, claims().get("data-q-mq-1"));
      assertEquals(List.of("n1", "n3"), tool.nodes("q"));

      Path backup = folder.resolve("backup");
      mqctl("cluster backup " + backup).done();
      assertRefused(up + " --from " + backup, "a backup can only start a new cluster");

      // Every volume is lost.
      kubectl("scale statefulset q-mq --replicas=0");
      kubectl("delete pvc --all");
      Tool.Ended empty = mqctl("cluster up");
      assertTrue(empty.err().contains("all volumes of cluster q are empty"), empty.toString());
      interrupted(up + " --from " + backup, () -> {}).done();
      assertEquals(List.of("n1", "n2"), tool.nodes("q"));

      String restored = claims().get("data-q-mq-0");
      interrupted(
              "--yes --cluster q cluster scale 1",
              () -> assertEquals(restored, claims().get("data-q-mq-0")))
          .done();
      assertEquals(List.of("n1"), tool.nodes("q"));
      helm("rollback q 1");
      assertEquals("1", replicas());
      assertEquals("0" + message, mqctl("get jobs").done());

      mqctl("cluster down q --purge").done();
      assertEquals(Set.of("secrets/own"), everything());
    }
  }
}
