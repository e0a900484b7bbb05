package io.mq.ctl.chaos.drive.adapters.mqnode;

import io.mq.ctl.chaos.drive.adapters.base.ProgramClient;
import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.Offers;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.sidecar.ClientProgram;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A cluster of mqnode whose clients are programs with boto3, the AWS SDK for Python. They use the
 * address that all nodes share.
 */
public final class MqnodeSqs extends Mqnode {

  private static final Offers SQS_OFFERS =
      OFFERS.without("SQS may deliver a message twice if a clock runs fast", Need.CLOCKS);

  private final List<String> command;

  private MqnodeSqs(Cluster cluster, Traits traits, List<String> command) {
    super(cluster, traits);
    this.command = command;
  }

  /**
   * Opens a running cluster.
   *
   * @throws ClusterException if boto3 is not installed
   */
  public static MqnodeSqs open(Cluster cluster, Traits traits) {
    try (InputStream script =
        MqnodeSqs.class.getResourceAsStream("/io/mq/ctl/chaos/adapters/client.py")) {
      String text = new String(script.readAllBytes(), StandardCharsets.UTF_8);
      List<String> command = new ArrayList<>(List.of("python3", "-c", text));
      command.addAll(tlsArguments(cluster.state()));
      try (ClientProgram program = ClientProgram.of("setup", command, address(cluster), _ -> {})) {
        program.start();
      } catch (IOException e) {
        throw ClusterException.usage(
            "cannot start a client with boto3, the AWS SDK for Python: %s. To install it, run pip install boto3."
                .formatted(e.getMessage()));
      }
      return new MqnodeSqs(cluster, traits, command);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> tlsArguments(ClusterState state) {
    if (!state.access().tls().isUsed()) {
      return List.of();
    }
    Credentials files = state.credentials();
    List<String> arguments = new ArrayList<>(List.of("--tls"));
    files.ca().ifPresent(file -> arguments.add("--ca=" + file));
    files.certificate().ifPresent(file -> arguments.add("--cert=" + file));
    files.key().ifPresent(file -> arguments.add("--key=" + file));
    return List.copyOf(arguments);
  }

  public static Traits traits(int nodes) {
    return traits(nodes, SQS_OFFERS);
  }

  private static List<SidecarConfig.Node> address(Cluster cluster) {
    NodeRecord first = cluster.state().nodes().getFirst();
    return List.of(
        new SidecarConfig.Node(first.id(), cluster.state().sharedUrl().orElse(first.clientUrl())));
  }

  @Override
  public Client connect(String name, int firstNode, boolean withSession) {
    List<SidecarConfig.Node> address = address(cluster());
    ClientProgram program = startClient(name, command, address);
    return new ProgramClient(program, address.getFirst().id().toString(), null);
  }

  /** SQS cannot peek. */
  @Override
  public Optional<Client> connectReader() {
    return Optional.empty();
  }

  @Override
  public Optional<String> delete(List<String> queues) {
    return super.delete(queues.stream().map(queue -> queue + ".fifo").toList());
  }
}
