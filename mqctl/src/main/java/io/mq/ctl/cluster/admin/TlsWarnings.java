package io.mq.ctl.cluster.admin;

import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.TlsFolder;
import io.mq.shared.client.Credentials;
import io.mq.shared.tls.TlsContext;
import io.mq.shared.tls.TlsFileException;
import io.mq.shared.wire.AdminState;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Finds certificates that expire soon, and files that nodes or mqctl cannot use. */
public final class TlsWarnings {

  /**
   * Less than the 30 days before their end at which cert-manager renews certificates by default.
   */
  private static final Duration NOTICE = Duration.ofDays(21);

  /**
   * One finding.
   *
   * @param isFailure true if connections fail already
   */
  public record Warning(String text, boolean isFailure) {}

  private final Instant now;
  private final List<Warning> warnings = new ArrayList<>();

  private TlsWarnings(Instant now) {
    this.now = now;
  }

  /** Uses what the nodes report, and for those that do not answer, the files in the folder. */
  public static List<Warning> of(
      ClusterState state, TlsFolder folder, ClusterHealth health, Instant now) {
    TlsWarnings found = new TlsWarnings(now);
    for (NodeHealth node : health.nodes()) {
      String name = node.id().toString();
      node.tls().ifPresent(tls -> found.reported(name, tls));
      if (node.state().isEmpty() && node.node().secure()) {
        if (node.condition() != Condition.DOWN && node.trouble().matches(".*(certificate|TLS).*")) {
          found.warnings.add(
              new Warning("cannot connect to " + name + ": " + node.trouble(), true));
        }
        if (Files.exists(folder.certificateFile(name))) {
          found.files(
              name,
              Credentials.NONE
                  .withCa(folder.caFile())
                  .withCertificate(folder.certificateFile(name), folder.keyFile(name)));
        }
      }
    }
    if (state.access().tls().isUsed()) {
      found.files("mqctl", state.access().credentials());
    }
    return found.warnings.stream().distinct().toList();
  }

  private void reported(String node, AdminState.Tls tls) {
    expiry("the certificate of " + node, Instant.parse(tls.expiresAt()));
    expiry("the certificate of the CA", Instant.parse(tls.caExpiresAt()));
    if (tls.problem() != null) {
      String text = node + " keeps its old TLS files, because " + tls.problem();
      warnings.add(new Warning(text, false));
    }
  }

  private void files(String owner, Credentials files) {
    try {
      TlsContext.load(files.ca(), files.certificate(), files.key()).chain().stream()
          .map(certificate -> certificate.getNotAfter().toInstant())
          .min(Instant::compareTo)
          .ifPresent(end -> expiry("the certificate of " + owner, end));
    } catch (TlsFileException e) {
      warnings.add(new Warning(e.getMessage(), true));
    }
  }

  private void expiry(String what, Instant end) {
    Duration left = Duration.between(now, end);
    if (left.isNegative()) {
      warnings.add(new Warning(what + " expired at " + end, true));
    } else if (left.compareTo(NOTICE) < 0) {
      String time = left.toHours() < 48 ? left.toHours() + " h" : left.toDays() + " days";
      warnings.add(new Warning(what + " expires in " + time + ", at " + end, false));
    }
  }
}
