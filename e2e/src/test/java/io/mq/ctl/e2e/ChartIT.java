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
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
    assertFalse(yaml.contains("--metrics-public-topics"));
    assertEquals(List.of("Retain", "Retain"), values(yaml, " +when(?:Deleted|Scaled)"));
    assertEquals(List.of("keep"), values(yaml, " +helm.sh/resource-policy"));
    assertEquals(List.of("false"), values(yaml, "  testing"));
    assertEquals(List.of("10001"), values(yaml, " +runAsUser"));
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
            "ConfigMap",
            "ConfigMap",
            "PodDisruptionBudget",
            "PodMonitor",
            "Service",
            "Service",
            "StatefulSet"),
        values(yaml, "kind").stream().sorted().toList());
    assertTrue(yaml.contains("secretName: \"b\""), yaml);
    assertEquals(List.of("5", "5"), values(yaml, "  (?:nodes|replicas)"));
    assertEquals(List.of(""), values(yaml, " +storageClassName"));
    assertTrue(yaml.contains("requiredDuringScheduling"), yaml);
  }

  @Test
  void addresses_among_the_host_names_are_addresses_in_the_certificate() throws Exception {
    String yaml = template("--set=hostNames={192.0.2.7,2001:db8::7,7.example}").done();

    int dnsName = 2;
    int address = 7;
    var names = List.copyOf(certificate(yaml, "tls.crt").getSubjectAlternativeNames());
    assertTrue(names.contains(List.of(address, "192.0.2.7")), names.toString());
    assertTrue(names.contains(List.of(address, "2001:db8:0:0:0:0:0:7")), names.toString());
    assertTrue(names.contains(List.of(dnsName, "7.example")), names.toString());
    assertFalse(names.contains(List.of(dnsName, "192.0.2.7")), names.toString());
    assertNotEquals(0, template("--set=hostNames={192.0.2.777}").status());
  }

  @Test
  void openshift_or_a_value_chooses_the_user() throws Exception {
    String ids = " +(?:runAsUser|runAsGroup|fsGroup)";
    String openShift = template("--api-versions=security.openshift.io/v1").done();

    assertEquals(List.of(), values(openShift, ids));
    assertEquals(List.of("true"), values(openShift, " +runAsNonRoot"));
    assertEquals(List.of("7"), values(template("--set=podSecurityContext.fsGroup=7").done(), ids));
  }

  @Test
  void another_chart_can_depend_on_it_twice_and_under_conditions(@TempDir Path parent)
      throws Exception {
    Files.writeString(
        parent.resolve("Chart.yaml"),
        """
        apiVersion: v2
        name: shop
        version: 1.0.0
        dependencies:
          - {name: mq, version: ">=0.0.0-0", condition: mq.enabled}
          - {name: mq, version: ">=0.0.0-0", alias: audit, condition: audit.enabled}
        """);
    Files.writeString(
        parent.resolve("values.yaml"),
        """
        global: {region: eu}
        mq: {enabled: true, clusterName: orders, initialNodes: 5}
        audit: {enabled: true, clusterName: audit}
        """);
    Files.createSymbolicLink(
        Files.createDirectory(parent.resolve("charts")).resolve("mq"), Path.of(CHART));

    String yaml = helm("template", "shop.eu", parent.toString(), "--kube-version=1.28.0").done();

    assertEquals(List.of("audit-mq-nodes", "orders-mq-nodes"), values(yaml, "  serviceName"));
    assertEquals(List.of("3", "5"), values(yaml, "  replicas"));
  }

  @Test
  void a_value_that_it_does_not_have_is_refused() throws Exception {
    Tool.Ended ended = template("--set=replicas=5");

    assertNotEquals(0, ended.status());
    assertTrue(ended.err().contains("replicas"), ended.toString());
  }
}
