package io.mq.node.server.tls;

import io.mq.shared.tls.TlsContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import okhttp3.tls.HeldCertificate;

/** A folder with a certificate, its key and trusted authorities, laid out as Kubernetes does. */
public final class TestCertificates {

  private static final AtomicLong SERIALS = new AtomicLong();

  public final Path certificate;
  public final Path key;
  public final Path ca;
  private final Path folder;

  public TestCertificates(Path folder, HeldCertificate own, HeldCertificate... trusted)
      throws IOException {
    this.folder = Files.createDirectories(folder);
    replace(own, trusted);
    certificate = link("tls.crt");
    key = link("tls.key");
    ca = link("ca.crt");
  }

  private Path link(String name) throws IOException {
    return Files.createSymbolicLink(folder.resolve(name), Path.of("..data", name));
  }

  /** Replaces all three files at once, by renaming a link to their folder. */
  public void replace(HeldCertificate own, HeldCertificate... trusted) throws IOException {
    Path data = Files.createTempDirectory(folder, "..");
    Files.writeString(data.resolve("tls.crt"), own.certificatePem());
    Files.writeString(data.resolve("tls.key"), own.privateKeyPkcs8Pem());
    Files.writeString(
        data.resolve("ca.crt"),
        Stream.of(trusted).map(HeldCertificate::certificatePem).collect(Collectors.joining()));
    Path next = Files.createSymbolicLink(folder.resolve("..data_tmp"), data.getFileName());
    Files.move(next, folder.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Replaces certificate and key by a pair from openssl, which can write any extension. */
  public void replaceByOpenssl(HeldCertificate authority, String keyType, String... extensions)
      throws IOException, InterruptedException {
    Path signer = folder.resolve("signer.pem");
    Files.writeString(signer, authority.certificatePem() + authority.privateKeyPkcs8Pem());
    List<String> command = new ArrayList<>(List.of("openssl", "req", "-x509", "-nodes"));
    command.addAll(
        List.of("-config", "/dev/null", "-subj", "/CN=127.0.0.1", "-CA", signer.toString()));
    command.addAll(List.of("-out", certificate.toString(), "-keyout", key.toString(), "-newkey"));
    command.addAll(List.of(keyType.split(" ")));
    Stream.of(extensions).forEach(each -> command.addAll(List.of("-addext", each)));
    Process openssl = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (openssl.waitFor() != 0) {
      throw new IOException(output);
    }
  }

  public TlsSettings settings(TlsSettings.Mode mode) {
    return new TlsSettings(certificate, key, ca, mode);
  }

  /** Returns what the files contain now. */
  public TlsContext context() {
    try {
      return TlsContext.load(Optional.of(ca), Optional.of(certificate), Optional.of(key));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static HeldCertificate authority(String name) {
    return certificate(name).certificateAuthority(1).build();
  }

  /** Returns a certificate for 127.0.0.1. */
  public static HeldCertificate issue(HeldCertificate authority, String name) {
    return certificate(name).addSubjectAlternativeName("127.0.0.1").signedBy(authority).build();
  }

  public static HeldCertificate.Builder certificate(String name) {
    return new HeldCertificate.Builder().commonName(name).serialNumber(SERIALS.incrementAndGet());
  }

  public static String serial(HeldCertificate held) {
    return held.certificate().getSerialNumber().toString(16);
  }
}
