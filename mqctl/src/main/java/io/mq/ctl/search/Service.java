package io.mq.ctl.search;

import io.mq.ctl.chaos.trial.Subject;
import io.mq.ctl.config.Container;
import io.mq.ctl.config.Fields;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A node under the name that its user knows.
 *
 * @param name of a service, of one of its replicas, or of a node of a cluster file
 * @param group the name of the service, also for a replica
 * @param selector stands for it alone in a schedule
 * @param hasVolumes false for a container whose data a power loss cannot reach
 */
record Service(
    NodeId node,
    String name,
    String group,
    String selector,
    boolean hasVolumes,
    boolean isContainer) {

  /** Returns all nodes of a temporary cluster. Those on which faults act come first. */
  static List<Service> of(Subject system) {
    List<Service> all = new ArrayList<>();
    if (system instanceof Subject.Mqnodes(int nodes)) {
      for (int i = 1; i <= nodes; i++) {
        all.add(named(new NodeId(i), Optional.empty()));
      }
    } else if (system instanceof Subject.FromFile from) {
      List<Container> containers = from.file().description().get(Fields.CONTAINERS);
      for (int i = 1; i <= from.file().nodes().size(); i++) {
        NodeId node = new NodeId(i);
        all.add(
            containers.isEmpty()
                ? named(node, from.file().program().map(other -> other.names(node).getFirst()))
                : of(node, containers));
      }
    }
    boolean areDistinct = all.stream().map(Service::name).distinct().count() == all.size();
    return areDistinct ? all : all.stream().map(Service::numbered).toList();
  }

  /** Tells nodes apart that share a host name. */
  private Service numbered() {
    return new Service(node, name + "." + node, group, selector, hasVolumes, isContainer);
  }

  private static Service named(NodeId node, Optional<String> hostName) {
    String name = hostName.orElse(node.toString());
    return new Service(node, name, name, node.toString(), true, false);
  }

  private static Service of(NodeId node, List<Container> all) {
    Container container = all.get(node.number() - 1);
    String service = container.service();
    long earlier = replicas(all.subList(0, node.number()), service);
    String name = replicas(all, service) == 1 ? service : service + "-" + earlier;
    boolean isUnique =
        container.names().contains(name)
            && all.stream().filter(each -> each.names().contains(name)).count() == 1
            && !name.matches("n[0-9]+");
    return new Service(
        node,
        name,
        service,
        isUnique ? name : node.toString(),
        container.data() == Container.Data.IN_OWN_VOLUMES,
        true);
  }

  private static long replicas(List<Container> containers, String service) {
    return containers.stream().filter(each -> each.service().equals(service)).count();
  }
}
