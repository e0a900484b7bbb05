package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cluster.kube.Pods;
import io.mq.shared.config.UsersFile;
import io.mq.shared.wire.Version;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The Helm chart as helm renders it, without a cluster. */
class ChartIT {

  private static final String CHART = Tool.root().resolve("mqnode/chart").toString();

  private static Tool.Ended helm(String... words) throws Exception {
    Path helm = RequiredProgram.find("helm");
    try (Tool tool = new Tool(Map.of("KUBECONFIG", "/dev/null"))) {
      return tool.runProgram(helm, words);
    }
  }

  private static Tool.Ended template(String... options) throws Exception {
    return helm(
        Stream.concat(
                Stream.of("template", "orders", CHART, "--namespace=shop", "--kube-version=1.28.0"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private static List<String> values(String yaml, String key) {
    return Pattern.compile("(?m)^" + key + ": \"?([^\"\n]*)")
        .matcher(yaml)
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  private static byte[] secret(String yaml, String key) {
    return Base64.getDecoder().decode(values(yaml, "  " + key).getFirst());
  }

  private static X509Certificate certificate(String yaml, String key) throws Exception {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(secret(yaml, key)));
  }

  @Test
  void helm_finds_nothing_wrong() throws Exception {
    var _ = helm("lint", "--strict", "--kube-version=1.28.0", CHART).done();
  }

  @Test
  void by_default_it_has_tls_a_user_and_no_faults_and_never_deletes_a_volume() throws Exception {
    String yaml = template().done();

    X509Certificate node = certificate(yaml, "tls.crt");
    node.verify(certificate(yaml, "ca.crt").getPublicKey());
    List<Object> names =
        node.getSubjectAlternativeNames().stream().<Object>map(name -> name.get(1)).toList();
    assertTrue(names.contains("*.orders-mq-nodes.shop.svc.cluster.local"), names.toString());
    assertTrue(names.contains("orders-mq.shop.svc"), names.toString());
    String users = new String(secret(yaml, "users.yaml"), StandardCharsets.UTF_8);
    assertEquals("app", UsersFile.parse(Path.of("users.yaml"), users).getFirst().name());
    assertTrue(yaml.contains("--users="));
    assertFalse(yaml.contains("--allow-faults"));
    assertEquals(List.of("Retain", "Retain"), values(yaml, " +when(?:Deleted|Scaled)"));
    assertEquals(
        List.of("keep", "keep", "keep", "keep"), values(yaml, " +helm.sh/resource-policy"));
    assertEquals(List.of("localhost/mqnode:" + Version.current()), values(yaml, " +image"));
    assertTrue(yaml.contains("--port=" + Pods.CLIENT_PORT));
    assertTrue(yaml.contains("--internal-port=" + Pods.INTERNAL_PORT));
  }

  @Test
  void with_the_users_own_secrets_it_generates_none() throws Exception {
    String yaml =
        template(
                "--set=existingSecrets.cluster=a,existingSecrets.tls=b,existingSecrets.users=c",
                "--set=initialNodes=5,spread=required,podMonitor.enabled=true,storage.className=")
            .done();

    assertEquals(
        List.of(
            "ConfigMap", "PodDisruptionBudget", "PodMonitor", "Service", "Service", "StatefulSet"),
        values(yaml, "kind").stream().sorted().toList());
    assertTrue(yaml.contains("secretName: \"b\""), yaml);
    assertEquals(List.of("5", "5"), values(yaml, "  (?:nodes|replicas)"));
    assertEquals(List.of(""), values(yaml, " +storageClassName"));
    assertTrue(yaml.contains("requiredDuringScheduling"), yaml);
  }

  @Test
  void a_value_that_it_does_not_have_is_refused() throws Exception {
    Tool.Ended ended = template("--set=replicas=5");

    assertNotEquals(0, ended.status());
    assertTrue(ended.err().contains("replicas"), ended.toString());
  }
}
