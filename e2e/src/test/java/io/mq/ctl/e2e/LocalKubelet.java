package io.mq.ctl.e2e;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Runs the pods of one release as local processes, with the arguments, variables and files that the
 * chart gives them. A volume claim is a folder, and each pod has a loopback address of its own. A
 * real kubelet would need root and a container runtime.
 *
 * <p>For {@code kubectl port-forward} and {@code exec}, which go through a kubelet, it keeps the
 * files {@code POD:PORT}, with the local port of a relay, and the folders {@code run/POD}.
 */
final class LocalKubelet implements AutoCloseable {

  /** The program that runs in a pod. */
  static final Path SCRIPT = Tool.root().resolve("mqnode/image/bin/mqnode-pod");

  private static final int MAX_PODS = 4;

  private final ControlPlane kubernetes;
  private final String namespace;
  private final String set;
  private final Path folder;

  /** The chart's ports are fixed, so the addresses are not. */
  private final String network =
      "127.%d.%d."
          .formatted(
              ThreadLocalRandom.current().nextInt(100, 250),
              ThreadLocalRandom.current().nextInt(250));

  private final Map<String, Process> processesByUid = new HashMap<>();
  private final List<ServerSocket> relays = new ArrayList<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  LocalKubelet(ControlPlane kubernetes, String namespace, String release, Path folder)
      throws IOException {
    this.kubernetes = kubernetes;
    this.namespace = namespace;
    this.set = release + "-mq";
    this.folder = folder;
    List<String> hosts = new ArrayList<>();
    for (int ordinal = 0; ordinal < MAX_PODS; ordinal++) {
      String pod = set + "-" + ordinal;
      hosts.add("%s %s.%s-nodes.%s.svc.cluster.local".formatted(ip(pod), pod, set, namespace));
      relay(pod, 8443);
      relay(pod, 18443);
    }
    Files.write(folder.resolve("hosts"), hosts);
    var _ = timer.scheduleWithFixedDelay(this::poll, 0, 300, TimeUnit.MILLISECONDS);
  }

  private String ip(String pod) {
    return network + (1 + Integer.parseInt(pod.substring(set.length() + 1)));
  }

  private void poll() {
    try {
      Map<String, JsonObject> pods = kubernetes.list(namespace, "pods");
      Map<String, String> claims = kubernetes.uids(namespace, "persistentvolumeclaims");
      Map<String, Process> obsolete = new HashMap<>(processesByUid);
      for (JsonObject pod : pods.values()) {
        obsolete.remove(pod.object("metadata").text("uid"));
      }
      obsolete.keySet().forEach(uid -> kill(processesByUid.remove(uid)));
      for (var pod : pods.entrySet()) {
        String uid = pod.getValue().object("metadata").text("uid");
        String claim = claims.get("data-" + pod.getKey());
        if (claim != null && !processesByUid.containsKey(uid)) {
          processesByUid.put(uid, start(pod.getKey(), pod.getValue().object("spec"), claim));
        }
        if (claim != null && !pod.getValue().object("status").has("containerStatuses")) {
          kubernetes.setStatus(pod.getValue(), running(uid));
        }
      }
    } catch (IOException e) {
      System.err.println("The kubelet tries again: " + e);
    }
  }

  private static Map<String, Object> running(String uid) {
    Map<String, Object> container =
        Json.object("name", "mqnode", "containerID", "local://" + uid, "started", true);
    container.put("state", Map.of("running", Map.of()));
    return Json.object(
        "phase",
        "Running",
        "conditions",
        List.of(Map.of("type", "Ready", "status", "True")),
        "containerStatuses",
        List.of(container));
  }

  private Process start(String pod, JsonObject spec, String claim) throws IOException {
    Map<String, JsonObject> secrets = kubernetes.list(namespace, "secrets");
    Map<String, JsonObject> configMaps = kubernetes.list(namespace, "configmaps");
    Path mounts = Files.createTempDirectory(folder, pod);
    for (JsonObject volume : spec.objects("volumes")) {
      Path mount = Files.createDirectory(mounts.resolve(volume.text("name")));
      if (volume.has("secret")) {
        JsonObject data = secrets.get(volume.object("secret").text("secretName")).object("data");
        for (String key : data.fields().keySet()) {
          Files.write(mount.resolve(key), Base64.getDecoder().decode(data.text(key)));
        }
      } else if (volume.has("projected")) {
        for (JsonObject source : volume.object("projected").objects("sources")) {
          JsonObject data = configMaps.get(source.object("configMap").text("name")).object("data");
          for (String key : data.fields().keySet()) {
            Files.writeString(mount.resolve(key), data.text(key));
          }
        }
      }
    }
    JsonObject container = spec.objects("containers").getFirst();
    Path volume = Files.createDirectories(folder.resolve(claim));
    List<String> command =
        new ArrayList<>(List.of(SCRIPT.toString(), "run", "--listen=" + ip(pod)));
    for (String argument : container.texts("args")) {
      command.add(
          argument
              .replace("$(POD_NAME)", pod)
              .replace("=/etc/mq", "=" + mounts)
              .replace("=/data", "=" + volume));
    }
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    for (JsonObject variable : container.objects("env")) {
      if (variable.object("valueFrom").has("secretKeyRef")) {
        JsonObject key = variable.object("valueFrom").object("secretKeyRef");
        String value = secrets.get(key.text("name")).object("data").text(key.text("key"), "");
        environment.put(
            variable.text("name"),
            new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8));
      }
    }
    Path run = Files.createDirectories(folder.resolve("run").resolve(pod));
    Files.deleteIfExists(run.resolve("hold"));
    environment.put("MQ_RUN_DIRECTORY", run.toString());
    environment.put("PATH", Tool.root().resolve("mqnode/bin") + ":" + System.getenv("PATH"));
    environment.merge(
        "MQ_JAVA_OPTS", "-Djdk.net.hosts.file=" + folder.resolve("hosts"), (a, b) -> a + " " + b);
    return builder.redirectOutput(Redirect.appendTo(folder.resolve(pod + ".log").toFile())).start();
  }

  private static void kill(Process shell) {
    List<ProcessHandle> nodes = shell.descendants().toList();
    // The nodes go first, so that their shell reaps them.
    nodes.forEach(ProcessHandle::destroyForcibly);
    shell.destroy();
    shell.onExit().completeOnTimeout(shell, 10, TimeUnit.SECONDS).join();
    shell.descendants().forEach(ProcessHandle::destroyForcibly);
    shell.destroyForcibly();
  }

  private void relay(String pod, int port) throws IOException {
    ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    relays.add(server);
    Files.writeString(folder.resolve(pod + ":" + port), Integer.toString(server.getLocalPort()));
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          Socket client = server.accept();
          Thread.startVirtualThread(() -> connect(client, ip(pod), port));
        }
      } catch (IOException e) {
        // The kubelet was closed.
      }
    });
  }

  private static void connect(Socket client, String ip, int port) {
    try (client;
        Socket pod = new Socket(InetAddress.ofLiteral(ip), port)) {
      Thread.startVirtualThread(() -> copy(client, pod));
      copy(pod, client);
    } catch (IOException e) {
      // The client sees a closed connection, as it does behind kubectl.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // One side has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    timer.close();
    processesByUid.values().forEach(LocalKubelet::kill);
    for (ServerSocket relay : relays) {
      relay.close();
    }
  }
}
