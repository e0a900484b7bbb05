package io.mq.ctl.cluster.doctor;

import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.admin.AccessFindings;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.TlsWarnings;
import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.cluster.doctor.CheckResult.Level;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.TlsFolder;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Checks who can use the clusters, and their certificates. */
final class AccessChecks {

  private AccessChecks() {}

  static List<CheckResult> users(List<ClusterState> clusters) {
    List<CheckResult> failures = new ArrayList<>();
    for (ClusterState cluster : clusters) {
      if (cluster.kind().isMqnode()) {
        AccessFindings.of(cluster, ClusterHealth.of(cluster))
            .forEach(
                each -> failures.add(CheckResult.warning("users", each.found(), each.advice())));
      }
    }
    return CheckResult.orOk(failures, "users", "no running node reports that it is open to all");
  }

  /** Checks all clusters with TLS, whether they run or not. */
  static List<CheckResult> certificates(StateHome home, List<ClusterState> clusters) {
    List<ClusterState> secure =
        clusters.stream().filter(cluster -> cluster.access().tls() != Tls.OFF).toList();
    List<CheckResult> failures = new ArrayList<>();
    for (ClusterState cluster : secure) {
      TlsFolder files = home.folder(cluster.name()).tls();
      String advice =
          Files.exists(files.certificateFile(cluster.nodeIds().getFirst().toString()))
              ? "mqctl tls rotate --cluster " + cluster.name() + ", with --ca for a new CA"
              : "replace the files, which the nodes reload by themselves";
      for (TlsWarnings.Warning each :
          TlsWarnings.of(cluster, files, ClusterHealth.of(cluster), Instant.now())) {
        Level level = each.isFailure() ? Level.PROBLEM : Level.WARNING;
        String found = "cluster " + cluster.name() + ": " + each.text();
        failures.add(new CheckResult("certificates", level, found, advice));
      }
    }
    String fine = secure.isEmpty() ? "no cluster uses TLS" : "no certificate expires soon";
    return CheckResult.orOk(failures, "certificates", fine);
  }
}
