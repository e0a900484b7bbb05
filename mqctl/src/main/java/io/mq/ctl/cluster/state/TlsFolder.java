package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.cluster.state.CertificateAuthority.Pem;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A CA and the certificates that it has issued. Only their owner can read the files.
 *
 * <pre>
 * ca.pem          the trusted authorities; two of them while the CA is replaced
 * ca.key          the certificate and key of the CA that signs
 * n1.pem, n1.key  of node n1
 * clients/        NAME.pem and NAME.key of each client
 * </pre>
 */
public record TlsFolder(Path path) {

  private static final String CLIENTS = "clients/";

  /** The client certificate with which mqctl reaches a cluster that requires one. */
  private static final String TOOL = "mqctl";

  public static final String CERT_OPTION = "--tls-cert";
  private static final String OPTIONAL_OPTION = "--tls-optional";
  public static final String MUTUAL_OPTION = "--tls-require-client-cert";

  public TlsFolder {
    path = path.toAbsolutePath();
  }

  public Path caFile() {
    return path.resolve("ca.pem");
  }

  private Path signerFile() {
    return path.resolve("ca.key");
  }

  public Path certificateFile(String name) {
    return path.resolve(name + ".pem");
  }

  public Path keyFile(String name) {
    return path.resolve(name + ".key");
  }

  /** Creates the CA, unless there is one. */
  public void ensureAuthority(String name) {
    if (!Files.exists(caFile())) {
      CertificateAuthority created = CertificateAuthority.create(name);
      signWith(created);
      trustOnly(created);
    }
  }

  /** Adds a CA to the trusted ones. */
  public void trust(CertificateAuthority added) {
    ClusterFolder.writePrivately(
        caFile(), read(caFile()).strip() + "\n" + added.pem().certificate());
  }

  public void trustOnly(CertificateAuthority only) {
    ClusterFolder.writePrivately(caFile(), only.pem().certificate());
  }

  /** Makes a CA sign the certificates that are issued from now on. */
  public void signWith(CertificateAuthority signer) {
    ClusterFolder.writePrivately(signerFile(), signer.pem().certificate() + signer.pem().key());
  }

  /** Writes a new certificate and its key, and replaces earlier ones of that name. */
  public void issue(String name, String commonName, List<String> hosts) {
    Pem issued;
    try {
      issued = CertificateAuthority.read(read(signerFile())).issue(commonName, hosts);
    } catch (IllegalArgumentException e) {
      throw ClusterException.failed(
          signerFile() + " is not the certificate and key of a CA; run mqctl tls rotate --ca.");
    }
    ClusterFolder.writePrivately(keyFile(name), issued.key());
    ClusterFolder.writePrivately(certificateFile(name), issued.certificate());
  }

  /** Issues the certificate of a node. Its common name has a space, so no user can have it. */
  public void issue(ClusterState state, NodeRecord node) {
    List<String> hosts = new ArrayList<>(List.of(node.ip()));
    hosts.addAll(state.setup().hostNames());
    if (node.ip().matches("127\\..*|0\\.0\\.0\\.0|\\[::1?]|localhost")) {
      hosts.addAll(List.of("localhost", "127.0.0.1", "::1"));
    }
    issue(node.id().toString(), "mqnode " + node.id(), hosts);
  }

  /** Issues a client certificate, and returns credentials with it. */
  public Credentials issueClient(String name) {
    issue(CLIENTS + name, name, List.of());
    return client(name);
  }

  /** Issues or renews the client certificate of mqctl. */
  public void issueForTool() {
    var _ = issueClient(TOOL);
  }

  private Credentials client(String name) {
    return Credentials.NONE
        .withCa(caFile())
        .withCertificate(certificateFile(CLIENTS + name), keyFile(CLIENTS + name));
  }

  /** Returns the names of the client certificates. */
  public List<String> clients() {
    Path clients = path.resolve(CLIENTS);
    try (Stream<Path> files = Files.exists(clients) ? Files.list(clients) : Stream.empty()) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".pem"))
          .map(name -> name.substring(0, name.length() - ".pem".length()))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw ClusterException.failed("cannot list " + clients + ".");
    }
  }

  /** Returns a state whose nodes use the files of this folder in the given way. */
  public ClusterState with(ClusterState state, Tls tls) {
    Credentials files =
        switch (tls) {
          case OFF -> Credentials.NONE;
          case MUTUAL -> client(TOOL);
          case STARTING, OPTIONAL, REQUIRED -> Credentials.NONE.withCa(caFile());
        };
    Optional<String> token = state.access().credentials().token();
    return state.with(state.access().with(tls).with(token.map(files::withToken).orElse(files)));
  }

  /** Creates the files that a node needs to start, and mqctl to reach it, unless they exist. */
  public void prepare(ClusterState state, NodeRecord node) {
    if (state.access().tls() == Tls.OFF) {
      return;
    }
    ensureAuthority(state.name());
    if (!Files.exists(certificateFile(node.id().toString()))) {
      issue(state, node);
    }
    if (state.access().tls() == Tls.MUTUAL && !clients().contains(TOOL)) {
      issueForTool();
    }
  }

  /** Returns the options of mqnode. */
  public List<String> options(Tls tls, NodeRecord node) {
    if (tls == Tls.OFF) {
      return List.of();
    }
    String name = node.id().toString();
    List<String> options = new ArrayList<>();
    options.addAll(List.of(CERT_OPTION, certificateFile(name).toString()));
    options.addAll(List.of("--tls-key", keyFile(name).toString()));
    options.addAll(List.of("--tls-ca", caFile().toString()));
    if (tls != Tls.REQUIRED) {
      options.add(tls == Tls.MUTUAL ? MUTUAL_OPTION : OPTIONAL_OPTION);
    }
    return List.copyOf(options);
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw ClusterException.failed("cannot read " + file + ".");
    }
  }
}
