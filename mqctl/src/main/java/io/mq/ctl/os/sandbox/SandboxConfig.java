package io.mq.ctl.os.sandbox;

import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The configuration of a {@link Sandbox}, in the cluster's folder. That folder also has a folder
 * for each machine, and the file {@link #HOSTS}.
 *
 * @param ports those to publish. The sandbox fills in the ones that it has chosen
 * @param onClients those to publish on the loopback address of the clients' machine
 * @param names those of the nodes that are containers
 */
public record SandboxConfig(List<Port> ports, List<Port> onClients, List<Names> names) {

  /** The address at which a container finds its name server, as under Docker. */
  public static final String NAME_SERVER = "127.0.0.11";

  /** The file that all machines see as {@code /etc/hosts}. */
  public static final String HOSTS = "hosts";

  /** The file beside {@link Names#stopped} with the host name that a new container has got. */
  public static final String HOST_NAME = "host-name";

  private static final String FILE = "sandbox.json";

  /**
   * A published TCP port.
   *
   * @param outside on the loopback address of this machine; 0 for any free one
   */
  public record Port(NodeId node, int inside, int outside) {}

  /**
   * The names of a container.
   *
   * @param stopped a file that exists while the node runs, but its container does not
   * @param hasServer whether its machine gets a {@link NameServer}
   */
  public record Names(NodeId node, List<String> names, String stopped, boolean hasServer) {}

  public static SandboxConfig read(Path folder) throws IOException {
    return Json.parse(Files.readString(folder.resolve(FILE))).as(SandboxConfig.class);
  }

  public void write(Path folder) throws IOException {
    Files.writeString(folder.resolve(FILE), Json.writePretty(Json.fields(this)) + "\n");
  }
}
