package io.mq.ctl.search.drive;

import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Container;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.search.model.Service;
import io.mq.shared.id.NodeId;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes of a temporary cluster under the names that its user knows.
 *
 * @param all those on which faults act come first. {@link Grid} removes the outages that the system
 *     does not support
 * @param hasOneProgram whether all are started with the same command
 * @param areIsolated whether two such clusters cannot meet on a port or in a file
 */
public record Nodes(List<Service> all, boolean hasOneProgram, boolean areIsolated) {
  /**
   * An interpreter, or a program beside the cluster file. Shell scripts mostly start a ready-made
   * one.
   */
  private static final Pattern OWN_CODE =
      Pattern.compile(
          "(.*/)?(python[0-9.]*|node|npm|bun|deno|java|ruby|php|dotnet)|[{]folder[}]/[^.]*");

  public static Nodes of(Subject system) {
    if (system instanceof Subject.Mqnodes(int size)) {
      return new Nodes(
          ids(size).map(id -> named(id, Optional.empty(), false)).toList(), true, true);
    }
    ClusterFile file = ((Subject.FromFile) system).file();
    List<Container> containers = file.description().get(Fields.CONTAINERS);
    List<Service> all =
        ids(file.nodes().size())
            .map(id ->
                containers.isEmpty()
                    ? named(
                        id,
                        file.program().map(other -> other.names(id).getFirst()),
                        isStock(id, file))
                    : of(id, containers))
            .toList();
    boolean areDistinct = all.stream().map(Service::name).distinct().count() == all.size();
    return new Nodes(
        areDistinct ? all : all.stream().map(Nodes::numbered).toList(),
        containers.isEmpty()
            && file.description().get(Fields.PER_NODE).values().stream()
                .allMatch(it -> it.command().isEmpty()),
        file.program().filter(OtherProgram::isSandboxed).isPresent()
            && file.description().get(Fields.WRITABLE).isEmpty());
  }

  /** Tells nodes apart that share a host name. */
  private static Service numbered(Service it) {
    return it.with(it.name() + "." + it.node(), it.fits());
  }

  private static boolean runsOwnCode(List<String> command) {
    return command.stream()
        .flatMap(word -> Stream.of(word.split(" ")))
        .anyMatch(OWN_CODE.asMatchPredicate());
  }

  private static boolean isStock(NodeId id, ClusterFile file) {
    Function<NodeId, List<String>> command =
        node -> file.program().map(it -> it.command(node, Map.of())).orElse(List.of());
    return !runsOwnCode(command.apply(id))
        && ids(file.nodes().size())
                .map(command)
                .map(words ->
                    words.stream().filter(word -> !word.matches("(.*/)?(ba)?sh|-c")).findFirst())
                .distinct()
                .count()
            > 1;
  }

  private static Stream<NodeId> ids(int size) {
    return IntStream.rangeClosed(1, size).mapToObj(NodeId::new);
  }

  private static Service named(NodeId id, Optional<String> hostName, boolean isStock) {
    String name = hostName.orElse(id.toString());
    return new Service(
        id.toString(), name, name, id.toString(), false, EnumSet.allOf(Outage.class), isStock);
  }

  private static Service of(NodeId id, List<Container> all) {
    Container container = all.get(id.number() - 1);
    String service = container.service();
    long earlier = replicas(all.subList(0, id.number()), service);
    String name = replicas(all, service) == 1 ? service : service + "-" + earlier;
    boolean isUnique =
        container.names().contains(name)
            && all.stream().filter(each -> each.names().contains(name)).count() == 1
            && !name.matches("n[0-9]+");
    Set<Outage> fits = EnumSet.allOf(Outage.class);
    fits.removeIf(it -> it.needsDisk() && container.data() != Container.Data.IN_OWN_VOLUMES);
    return new Service(
        id.toString(),
        name,
        service,
        isUnique ? name : id.toString(),
        true,
        fits,
        container.image().context().isEmpty()
            && !runsOwnCode(container.program().command())
            && all.stream()
                .anyMatch(it -> !it.isSpared() && !it.image().equals(container.image())));
  }

  private static long replicas(List<Container> containers, String service) {
    return containers.stream().filter(each -> each.service().equals(service)).count();
  }
}
