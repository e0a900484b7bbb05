package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.CommandGroup;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.change.TlsChange;
import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.Credentials;
import io.mq.shared.json.Json;
import io.mq.shared.wire.AdminState;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl tls}, a group of commands. */
@Command(
    name = "tls",
    description = "Manage TLS and the certificates of a cluster",
    footer = {"  mqctl tls enable", "  mqctl tls status", "  mqctl tls rotate --ca"})
public final class TlsCommand extends CommandGroup {

  /** Returns the command with its subcommands. */
  public static CommandLine create() {
    return group(
        new TlsCommand(),
        new Status(),
        new Ca(),
        new Enable(),
        new Disable(),
        new Rotate(),
        new Issue());
  }

  @Command(
      name = "status",
      description = "Show each node's certificate and when it expires",
      footer = "  mqctl tls status")
  static final class Status extends BaseCommand {

    @Override
    protected ExitCode run() {
      Table table = new Table("node", "tls", "serial", "expires", "issuer", "ca_expires");
      for (NodeHealth node : cluster().health().nodes()) {
        Optional<AdminState.Tls> tls = node.tls();
        table.add(
            node.id().toString(),
            node.answers() ? tls.map(AdminState.Tls::mode).orElse(Tls.OFF.word()) : null,
            tls.map(AdminState.Tls::serial).orElse(null),
            tls.map(AdminState.Tls::expiresAt).orElse(null),
            tls.map(AdminState.Tls::issuer).orElse(null),
            tls.map(AdminState.Tls::caExpiresAt).orElse(null));
      }
      printer().rows(table);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "ca",
      description = "Print the path of the CA file that clients must trust",
      footer = "  mqctl tls ca")
  static final class Ca extends BaseCommand {

    @Override
    protected ExitCode run() {
      ClusterState state = cluster().state();
      Path ca =
          state
              .credentials()
              .ca()
              .orElseThrow(() ->
                  ClusterException.usage("cluster " + state.name() + " has no CA of its own."));
      if (isTable()) {
        out().println(ca);
      } else {
        printer().record(Json.object("ca", ca.toString()));
      }
      return ExitCode.OK;
    }
  }

  /** A command that waits for the nodes. */
  abstract static class Change extends BaseCommand {

    @Option(
        names = "--timeout",
        paramLabel = "TIME",
        description = "Timeout per node (default: 60s)")
    TimeSpan timeout = TimeSpan.parse("60s");

    TlsChange change(Cluster cluster) {
      return new TlsChange(cluster, timeout.millis(), progress());
    }
  }

  @Command(
      name = "enable",
      description = {
        "Move a cluster from plain text to TLS, node by node",
        "",
        "Makes a CA and certificates. The cluster serves during two rolling restarts."
      },
      footer = {"  mqctl tls enable", "  mqctl tls enable --optional"})
  static final class Enable extends Change {

    @Option(
        names = "--optional",
        description = "Keep accepting plain text, until all clients have moved")
    boolean optional;

    @Option(names = "--mutual", description = "Also require a certificate from clients")
    boolean mutual;

    @Override
    protected ExitCode run() {
      if (optional && mutual) {
        throw ClusterException.usage("--mutual cannot be combined with --optional.");
      }
      Cluster cluster = cluster();
      Tls strict =
          mutual || cluster.state().access().tls() == Tls.MUTUAL ? Tls.MUTUAL : Tls.REQUIRED;
      Tls target = optional ? Tls.OPTIONAL : strict;
      change(cluster).moveTo(target, STOP_MILLIS);
      note(
          "TLS is "
              + target.word()
              + ". Clients must trust "
              + cluster.folder().tls().caFile()
              + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "disable",
      description = "Move a cluster back to plain text, node by node",
      footer = "  mqctl tls disable")
  static final class Disable extends Change {

    @Override
    protected ExitCode run() {
      change(cluster()).moveTo(Tls.OFF, STOP_MILLIS);
      note("TLS is off.");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "rotate",
      description = "Replace all certificates and keys, without a restart",
      footer = {"  mqctl tls rotate", "  mqctl tls rotate --ca"})
  static final class Rotate extends Change {

    @Option(names = "--ca", description = "Also replace the CA; clients need the new CA file")
    boolean withCa;

    @Override
    protected ExitCode run() {
      change(cluster()).rotate(withCa);
      note(withCa ? "Replaced the CA and all certificates." : "Replaced all certificates.");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "issue",
      description = "Issue a client certificate and print the paths of its files",
      footer = "  mqctl tls issue shop")
  static final class Issue extends BaseCommand {

    @Parameters(paramLabel = "NAME", description = "Common name of the certificate")
    String name;

    @Override
    protected ExitCode run() {
      if (!name.matches("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}")) {
        throw ClusterException.usage(
            "NAME must be up to 64 letters, digits and . _ @ -, starting with a letter or digit;"
                + " got \""
                + name
                + "\".");
      }
      Credentials files = new TlsChange(cluster(), 0, progress()).issueClient(name);
      printer()
          .record(
              Json.object(
                  "certificate", files.certificate().orElseThrow().toString(),
                  "key", files.key().orElseThrow().toString(),
                  "ca", files.ca().orElseThrow().toString()));
      return ExitCode.OK;
    }
  }
}
