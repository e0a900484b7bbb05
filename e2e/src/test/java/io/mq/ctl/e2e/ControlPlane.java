package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cluster.state.CertificateAuthority;
import io.mq.shared.client.Credentials;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.HttpResponse;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Kubernetes without machines: etcd, the API server, and the controllers that create and delete the
 * pods and volume claims of a StatefulSet. Everything listens on loopback.
 */
final class ControlPlane implements AutoCloseable {

  /** The name of the only context. */
  static final String CONTEXT = "test";

  /** Lets the programs of Kubernetes, which are written in Go, trade memory for processor time. */
  static final String GOGC = "1000";

  private final Path folder;
  private final String token = UUID.randomUUID().toString();
  private final List<Integer> ports;
  private final List<Process> processes = new ArrayList<>();
  private final Http http;

  ControlPlane(Path folder) throws IOException {
    this.folder = folder;
    ports = RealCluster.freePorts(3);
    CertificateAuthority ca = CertificateAuthority.create("kubernetes");
    CertificateAuthority.Pem server = ca.issue("server", List.of("127.0.0.1"));
    Files.writeString(folder.resolve("ca.crt"), ca.pem().certificate());
    Files.writeString(folder.resolve("server.crt"), server.certificate());
    Files.writeString(folder.resolve("server.key"), server.key());
    Files.writeString(folder.resolve("tokens.csv"), token + ",admin,1,system:masters\n");
    Files.writeString(
        kubeconfig(),
        """
        apiVersion: v1
        kind: Config
        current-context: %1$s
        clusters: [{name: c, cluster: {server: "%2$s", certificate-authority: ca.crt}}]
        users: [{name: u, user: {token: %3$s}}]
        contexts: [{name: %1$s, context: {cluster: c, user: u}}]
        """
            .formatted(CONTEXT, url(), token));
    http = new Http(5_000, 4, Credentials.NONE.withCa(folder.resolve("ca.crt")));
  }

  /** Returns when the API server is ready. */
  void start() throws IOException {
    String etcd = "http://127.0.0.1:" + ports.get(1);
    String peers = "http://127.0.0.1:" + ports.get(2);
    launch(
        "etcd",
        "--data-dir=etcd-data",
        "--listen-client-urls=" + etcd,
        "--advertise-client-urls=" + etcd,
        "--listen-peer-urls=" + peers);
    launch(
        "kube-apiserver",
        "--etcd-servers=" + etcd,
        "--bind-address=127.0.0.1",
        "--advertise-address=127.0.0.1",
        "--endpoint-reconciler-type=none",
        "--secure-port=" + ports.get(0),
        "--tls-cert-file=server.crt",
        "--tls-private-key-file=server.key",
        "--token-auth-file=tokens.csv",
        "--service-account-key-file=server.crt",
        "--service-account-signing-key-file=server.key",
        "--service-account-issuer=" + url(),
        "--service-cluster-ip-range=192.0.2.0/24",
        "--enable-priority-and-fairness=false",
        "--disable-admission-plugins=ServiceAccount");
    waitFor("the API server")
        .ignoreExceptions()
        .until(() -> send(HttpRequest.of("GET", "/readyz")).isSuccess());
    launch(
        "kube-controller-manager",
        "--kubeconfig=" + kubeconfig(),
        "--secure-port=0",
        "--leader-elect=false",
        "--controllers=statefulset,garbagecollector,pvc-protection");
  }

  private void launch(String program, String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of(RequiredProgram.find(program).toString()));
    command.addAll(List.of(options));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("GOGC", GOGC);
    processes.add(
        builder
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve(program + ".log").toFile())
            .start());
  }

  Path kubeconfig() {
    return folder.resolve("kubeconfig");
  }

  private String url() {
    return "https://127.0.0.1:" + ports.get(0);
  }

  private HttpResponse send(HttpRequest request) throws IOException {
    return http.send(url(), request.with("Authorization", "Bearer " + token), 60_000);
  }

  /** Returns the objects of a kind of the core API, such as {@code pods}, by name. */
  Map<String, JsonObject> list(String namespace, String kind) throws IOException {
    HttpResponse response =
        send(HttpRequest.of("GET", "/api/v1/namespaces/" + namespace + "/" + kind));
    if (!response.isSuccess()) {
      throw new IOException(response.body());
    }
    Map<String, JsonObject> objects = new TreeMap<>();
    for (JsonObject item : response.json().objects("items")) {
      objects.put(item.object("metadata").text("name"), item);
    }
    return objects;
  }

  /** Returns the UIDs of the objects of a kind, by name. */
  Map<String, String> uids(String namespace, String kind) throws IOException {
    Map<String, String> uids = new TreeMap<>();
    for (var object : list(namespace, kind).entrySet()) {
      uids.put(object.getKey(), object.getValue().object("metadata").text("uid"));
    }
    return uids;
  }

  /** Sets the status of a pod, unless the pod has changed since it was read. */
  void setStatus(JsonObject pod, Map<String, Object> status) throws IOException {
    JsonObject metadata = pod.object("metadata");
    String path =
        "/api/v1/namespaces/%s/pods/%s/status"
            .formatted(metadata.text("namespace"), metadata.text("name"));
    Map<String, Object> changed = new TreeMap<>(pod.fields());
    changed.put("status", status);
    var _ = send(HttpRequest.json("PUT", path, Json.write(changed)));
  }

  @Override
  public void close() {
    http.close();
    processes.reversed().forEach(process -> process.destroyForcibly().onExit().join());
  }
}
