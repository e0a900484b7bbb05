package io.mq.ctl.cluster.doctor;

import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.TlsWarnings;
import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.TlsFolder;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Checks the certificates of all clusters with TLS, whether they run or not. */
final class CertificateChecks {

  private static final String CHECK = "certificates";

  private CertificateChecks() {}

  static List<CheckResult> of(StateHome home, List<ClusterState> clusters) {
    List<ClusterState> secure =
        clusters.stream().filter(cluster -> cluster.access().tls() != Tls.OFF).toList();
    List<CheckResult> failures = new ArrayList<>();
    for (ClusterState cluster : secure) {
      TlsFolder files = home.folder(cluster.name()).tls();
      String advice =
          Files.exists(files.certificateFile(cluster.nodeIds().getFirst().toString()))
              ? "mqctl tls rotate --cluster " + cluster.name() + ", with --ca for a new CA"
              : "replace the files, which the nodes reload by themselves";
      try (AdminClient admin = new AdminClient(cluster)) {
        for (TlsWarnings.Warning each :
            TlsWarnings.of(cluster, files, ClusterHealth.of(cluster, admin), Instant.now())) {
          String found = "cluster " + cluster.name() + ": " + each.text();
          failures.add(
              each.isFailure()
                  ? CheckResult.problem(CHECK, found, advice)
                  : CheckResult.warning(CHECK, found, advice));
        }
      }
    }
    return CheckResult.orOk(
        failures, CHECK, secure.isEmpty() ? "no cluster uses TLS" : "no certificate expires soon");
  }
}
