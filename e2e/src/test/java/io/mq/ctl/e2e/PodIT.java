package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.state.CertificateAuthority;
import io.mq.shared.client.Credentials;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.NoResponseException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What runs in the pods of the chart, as three processes with loopback addresses of their own. */
class PodIT {

  private static final Path SCRIPT = Tool.root().resolve("mqnode/image/bin/mqnode-pod");

  @TempDir Path folder;

  private final Map<Integer, Process> pods = new TreeMap<>();
  private List<Integer> ports;
  private Http http;

  private static String ip(int pod) {
    return "127.0.36." + (pod + 1);
  }

  @BeforeEach
  void writeWhatTheChartMounts() throws IOException {
    ports = RealCluster.freePorts(3);
    CertificateAuthority ca = CertificateAuthority.create("pods");
    CertificateAuthority.Pem node = ca.issue("node", List.of("*.nodes.test", ip(1)));
    Files.writeString(folder.resolve("ca.crt"), ca.pem().certificate());
    Files.writeString(folder.resolve("tls.crt"), node.certificate());
    Files.writeString(folder.resolve("tls.key"), node.key());
    Files.writeString(folder.resolve("nodes"), "3");
    Files.writeString(folder.resolve("config.json"), "{}");
    Files.writeString(folder.resolve("users.yaml"), "users: []");
    List<String> hosts = new ArrayList<>();
    for (int pod = 0; pod < 3; pod++) {
      hosts.add(ip(pod) + " q-" + pod + ".nodes.test");
    }
    Files.write(folder.resolve("hosts"), hosts);
    http = new Http(5_000, 0, Credentials.NONE.withCa(folder.resolve("ca.crt")));
  }

  @AfterEach
  void killPods() {
    List.copyOf(pods.keySet()).forEach(this::killPod);
    http.close();
  }

  private void killPod(int pod) {
    Process shell = pods.remove(pod);
    List<ProcessHandle> nodes = shell.descendants().toList();
    shell.destroyForcibly().onExit().join();
    nodes.forEach(ProcessHandle::destroyForcibly);
    waitFor("the end of pod " + pod).until(() -> probe(pod, "/livez").equals("closed"));
  }

  private ProcessBuilder script(int pod, List<String> words) throws IOException {
    List<String> command = new ArrayList<>(List.of(SCRIPT.toString()));
    command.addAll(words);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    environment.put("PATH", Tool.root().resolve("mqnode/bin") + ":" + System.getenv("PATH"));
    environment.put(
        "MQ_RUN_DIRECTORY", Files.createDirectories(folder.resolve("run" + pod)).toString());
    environment.put("MQ_CLUSTER_SECRET", "secret");
    environment.put("MQ_ADMIN_TOKEN", "token");
    environment.merge(
        "MQ_JAVA_OPTS", "-Djdk.net.hosts.file=" + folder.resolve("hosts"), (a, b) -> a + " " + b);
    return builder;
  }

  private void startPod(int pod, String volume) throws IOException {
    List<String> words =
        List.of(
            "run",
            "--host=q-" + pod + ".nodes.test",
            "--listen=" + ip(pod),
            "--port=" + ports.get(0),
            "--internal-port=" + ports.get(1),
            "--metrics-port=" + ports.get(2),
            "--volume=" + Files.createDirectories(folder.resolve(volume)),
            "--settings=" + folder,
            "--tls=" + folder,
            "--stop-wait=600",
            "--",
            "--users=" + folder.resolve("users.yaml"));
    pods.put(pod, script(pod, words).redirectOutput(Redirect.to(logFile(pod).toFile())).start());
  }

  private Path logFile(int pod) {
    return folder.resolve("log" + pod);
  }

  private String exec(int pod, String... words) throws Exception {
    Process process = script(pod, List.of(words)).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output.strip();
  }

  private String probe(int pod, String path) {
    try {
      String url = "http://" + ip(pod) + ":" + ports.get(2);
      return http.send(url, HttpRequest.of("GET", path), 5_000).body().strip();
    } catch (NoResponseException e) {
      return "closed";
    }
  }

  private void awaitReadiness(int pod, String text) {
    waitFor("pod " + pod + " to say " + text).until(() -> probe(pod, "/readyz").contains(text));
  }

  private void awaitLog(int pod, String text) {
    waitFor("pod " + pod + " to log " + text)
        .until(() -> Files.readString(logFile(pod)).contains(text));
  }

  @Test
  void pods_found_a_cluster_keep_its_quorum_and_take_no_name_after_losing_their_volumes()
      throws Exception {
    for (int pod = 0; pod < 3; pod++) {
      startPod(pod, "volume" + pod);
    }
    for (int pod = 0; pod < 3; pod++) {
      waitForOk(pod);
    }

    // A node that mqctl kills stays down, in a pod that is alive.
    var _ = exec(0, "end", "KILL");
    awaitReadiness(0, "n1 was stopped");
    assertEquals("yes", exec(0, "ended"));
    waitFor("pod 0 to be alive").until(() -> probe(0, "/livez"), "ok"::equals);

    // A rollout deletes the last pod all the same. Its node stays until the first is back.
    waitFor("a leader that misses n1")
        .until(() -> probe(2, "/safe-to-stop").startsWith("QUORUM_AT_RISK"));
    pods.get(2).destroy();
    awaitLog(2, "stopping would cost the quorum");
    assertTrue(pods.get(2).isAlive());
    var _ = exec(0, "release");
    waitFor("the end of pod 2").until(() -> !pods.get(2).isAlive());
    assertEquals(0, pods.remove(2).exitValue());

    killPod(0);
    killPod(1);
    startPod(0, "new0");
    startPod(1, "new1");
    startPod(2, "volume2");
    awaitLog(0, "pod 2 has data, so no new cluster is started");
    awaitReadiness(1, "has an empty volume");
    assertEquals(401, name("wrong", Files.readString(folder.resolve("new1/volume-id"))));
    assertEquals(409, name("token", Files.readString(folder.resolve("volume1/volume-id"))));
    assertFalse(Files.exists(folder.resolve("new0/node")));
    assertFalse(Files.exists(folder.resolve("new1/node")));
  }

  private void waitForOk(int pod) {
    waitFor("pod " + pod + " to be ready").until(() -> probe(pod, "/readyz").equals("ok"));
  }

  private int name(String token, String volume) throws IOException {
    String body = "{\"volume\":\"%s\",\"clusterId\":\"c\",\"node\":\"n2\"}".formatted(volume);
    HttpRequest request =
        HttpRequest.json("POST", "/admin/pod", body).with("Authorization", "Bearer " + token);
    return http.send("https://" + ip(1) + ":" + ports.get(1), request, 60_000).status();
  }
}
