package io.mq.ctl.cluster.doctor;

import io.mq.ctl.cluster.admin.AccessFindings;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.state.ClusterState;
import java.util.ArrayList;
import java.util.List;

/** Checks who can use the running clusters. */
final class AccessChecks {

  private AccessChecks() {}

  static List<CheckResult> users(List<ClusterState> clusters) {
    List<CheckResult> failures = new ArrayList<>();
    for (ClusterState cluster : clusters) {
      if (cluster.kind().isMqnode()) {
        try (AdminClient admin = new AdminClient(cluster)) {
          AccessFindings.of(cluster, ClusterHealth.of(cluster, admin))
              .forEach(
                  each -> failures.add(CheckResult.warning("users", each.found(), each.advice())));
        }
      }
    }
    return CheckResult.orOk(failures, "users", "no running node reports that it is open to all");
  }
}
