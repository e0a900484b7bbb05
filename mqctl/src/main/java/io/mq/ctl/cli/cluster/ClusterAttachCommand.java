package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.observe.StatusCommand;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.FoundingFindings;
import io.mq.ctl.cluster.change.Attacher;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.cluster.state.AddressMapping;
import io.mq.ctl.cluster.state.Attachment;
import io.mq.ctl.cluster.state.ClusterAccess;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ServerFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl cluster attach}. */
@Command(
    name = "attach",
    description = {
      "Use a cluster that runs elsewhere",
      "",
      "Asks the nodes at the URLs for the other members. All commands that speak HTTP",
      "then work. Faults and chaos runs ask first, and no command deletes its data.",
      "Attach it again to change the options."
    },
    footer = {
      "  mqctl cluster attach prod https://mq1:5001 --ca ca.pem --token-file token",
      "  mqctl cluster attach lab http://mq1:5001 --map mq1=203.0.113.7 --testing"
    })
final class ClusterAttachCommand extends BaseCommand {

  private static final String TOKEN_VARIABLE = "MQ_ADMIN_TOKEN";
  private static final int MAX_TOKEN_BYTES = 4_096;

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "Name for the cluster on this machine")
  String name;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "URL",
      description = "Internal or client port of a node")
  List<String> urls;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "File with the admin token (default: MQ_ADMIN_TOKEN has it)")
  Path tokenFile;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description = "CA to trust, in PEM (default: those of Java)")
  Path ca;

  @Option(names = "--cert", paramLabel = "FILE", description = "Client certificate, in PEM")
  Path certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "Its key (default: in the same file)")
  Path key;

  @Option(
      names = "--map",
      paramLabel = "FROM=TO",
      description = "Reach a node's HOST:PORT, or all ports of its HOST, at another address")
  List<String> mappings = List.of();

  @Option(names = "--testing", description = "Allow faults and chaos runs without asking")
  boolean testing;

  @Override
  protected ExitCode run() throws IOException {
    requireRange("the number of URLs", urls.size(), 1, 2 * ClusterFile.MAX_NODES);
    requireRange("the number of --map options", mappings.size(), 0, 4 * ClusterFile.MAX_NODES);
    boolean usesTls = urls.getFirst().startsWith("https://");
    Attachment attachment =
        new Attachment(testing, mappings.stream().map(ClusterAttachCommand::mapping).toList());
    ClusterAccess access =
        new ClusterAccess(usesTls ? Tls.REQUIRED : Tls.OFF, credentials(usesTls)).with(attachment);
    ClusterHealth health =
        new Attacher(context().clusters(), name, access, token(), this::warn).attach(urls);
    printer().rows(StatusCommand.table(health, isTable()));
    FoundingFindings.of(health).forEach(this::note);
    health
        .states()
        .filter(state -> tokenFile != null && state.lastTerm() > 0)
        .findFirst()
        .flatMap(state -> ServerFolder.around(tokenFile, state.clusterId()))
        .ifPresent(folder -> compareWithRecord(folder, health.foundingId()));
    boolean isInUse =
        clusterName()
            .or(() -> context().clusters().home().inUse().map(ClusterFolder::name))
            .equals(Optional.of(name));
    note(
        "Attached cluster "
            + name
            + (isInUse
                ? "."
                : "; select it with --cluster, or with mqctl cluster use " + name + "."));
    return ExitCode.OK;
  }

  /** The cluster may have been founded without {@code cluster init}, which must not repeat that. */
  private void compareWithRecord(ServerFolder folder, Optional<String> id) {
    Optional<String> recorded = folder.recordedId();
    if (id.isPresent() && recorded.isPresent() && !id.equals(recorded)) {
      warn(
          ("these nodes are of founding %s, but the cluster was founded as %s; they may run"
                  + " without their disks. To manage the first cluster, attach one of its nodes.")
              .formatted(id.get(), recorded.get()));
    }
    try {
      folder.recordFounding(id);
    } catch (ClusterException readOnly) {
      // A copy of the folder that cannot be written still serves to attach.
    }
  }

  private static AddressMapping mapping(String text) {
    return AddressMapping.parse(text)
        .orElseThrow(() ->
            ClusterException.usage(
                "--map must be HOST:PORT=HOST:PORT or HOST=HOST; got \"" + text + "\"."));
  }

  /** The files stay where they are, so that renewed ones count. */
  private Credentials credentials(boolean usesTls) {
    if (!usesTls && (ca != null || certificate != null || key != null)) {
      throw ClusterException.usage("--ca, --cert and --key need URLs that begin with https://.");
    }
    if (key != null && certificate == null) {
      throw ClusterException.usage("--key needs --cert.");
    }
    Credentials credentials =
        new Credentials(
            absolute(ca),
            absolute(certificate),
            absolute(key).or(() -> absolute(certificate)),
            Optional.empty());
    try {
      if (usesTls) {
        credentials.check();
      }
      return credentials;
    } catch (IOException e) {
      throw ClusterException.usage(e.getMessage() + ".");
    }
  }

  private static Optional<Path> absolute(Path file) {
    return Optional.ofNullable(file).map(Path::toAbsolutePath);
  }

  /** No option takes the token itself, because other users can see command lines. */
  private String token() throws IOException {
    String token = context().environment().getOrDefault(TOKEN_VARIABLE, "");
    if (tokenFile != null) {
      try (InputStream in = Files.newInputStream(requireFile(tokenFile))) {
        token = new String(in.readNBytes(MAX_TOKEN_BYTES + 2), StandardCharsets.ISO_8859_1);
      }
    } else if (token.isBlank()) {
      throw ClusterException.usage(
          "the admin token of the nodes is missing; set "
              + TOKEN_VARIABLE
              + ", or give --token-file.");
    }
    if (!token.strip().matches("[ -~]{1," + MAX_TOKEN_BYTES + "}")) {
      throw ClusterException.usage(
          "%s must hold one line of up to %d printable ASCII characters."
              .formatted(tokenFile == null ? TOKEN_VARIABLE : tokenFile, MAX_TOKEN_BYTES));
    }
    return token.strip();
  }
}
