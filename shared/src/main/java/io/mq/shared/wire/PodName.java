package io.mq.shared.wire;

import java.util.List;

/**
 * Gives a node's name to the empty volume of a pod, through {@code POST /admin/pod}.
 *
 * @param volume the only volume that may take the name
 * @param founders the volumes of n1, n2 and so on if they start a new cluster; empty for a node
 *     that joins one
 */
public record PodName(String volume, String clusterId, String node, List<String> founders) {

  /** The route that a pod serves while it runs no node. */
  public static final String PATH = "/admin/pod";

  /** The route at which an empty volume takes the backup from which its cluster will start. */
  public static final String BACKUP_PATH = PATH + "/backup";

  /** The most bytes of a backup in one request. */
  public static final int BACKUP_PART_BYTES = 256 << 10;

  /** Treats missing founders as none. */
  public PodName {
    founders = founders == null ? List.of() : List.copyOf(founders);
  }
}
