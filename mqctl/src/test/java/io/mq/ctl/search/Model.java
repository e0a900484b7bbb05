package io.mq.ctl.search;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.os.disk.DiskError;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.search.model.FaultVariant;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Topology;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A stand-in for a real system: its services, what its steps cost, the points that it reaches, and
 * a bug or none. It tests the order of work and the judging, and says nothing about real faults.
 */
public final class Model {

  /** What brings a point about. */
  enum Occasion {
    /** The load, every so often since the node has started. */
    WORK,
    RESTART,
    /** The return after ten seconds or more. */
    CATCH_UP,
    /** Its time, once: its name has a part that varies unnoticed, so no fault can wait for it. */
    PHANTOM,
    /** The first use of a new cluster, before any fault can strike. */
    FIRST_USE
  }

  record Spot(List<String> nodes, Point point, Occasion occasion, long periodMillis) {}

  /**
   * A fault that a cluster has suffered.
   *
   * @param spot empty for a fault at no point
   * @param occurrence how often the cluster has been at that point, this time included
   */
  public record Hit(Move move, String node, Optional<Spot> spot, long occurrence) {

    boolean is(Outage outage, String point) {
      return move.outage() == outage
          && spot.filter(it -> it.point().name().startsWith(point)).isPresent();
    }

    boolean is(FaultVariant manner, String point) {
      return is(move.outage(), point) && move.aim().orElseThrow().manner() == manner;
    }

    boolean hasError(DiskError error, String point) {
      return is(move.outage(), point)
          && move.aim().orElseThrow().manner().error().equals(Optional.of(error));
    }

    boolean isCatchingUp() {
      return spot.filter(it -> it.occasion() == Occasion.CATCH_UP).isPresent();
    }

    public boolean stops() {
      return move.outage().stopsNodes();
    }

    boolean crashesAt(String point) {
      return is(Outage.KILL, point) || is(Outage.POWER_LOSS, point);
    }
  }

  /** How a bug shows. */
  public enum Effect {
    EXITS,
    /** Acknowledged data is gone, or the system has stopped working. Tests fail from then on. */
    DAMAGE,
    /** One request gets a wrong answer. */
    WRONG_ONCE
  }

  /** Says whether the latest of some faults sets the bug off. */
  public interface Trigger {
    boolean fires(Hit latest, List<Hit> earlier, Random random);
  }

  final String name;
  final List<Service> services = new ArrayList<>();
  private final List<Layout.Misfit> misfits = new ArrayList<>();
  final List<Spot> spots = new ArrayList<>();

  /** How long a run of the tests takes; 0 for a built-in workload. */
  long suiteMillis;

  long startMillis = 2_500;
  long restartMillis = 300;

  /** How many of the machine's two processors one cluster keeps busy, and how many others do. */
  double processors = 0.4;

  double otherLoad;

  /** Whether a case of the tests fails while a service is away, as most do. */
  boolean failsInOutage;

  /** The probabilities that a run of the tests fails for no reason, or because another one runs. */
  double flakiness;

  double collisions;

  /** Whether its requests are plain HTTP, whose statuses tell an outage from a wrong answer. */
  boolean speaksHttp;

  /** Whether the tests fail on a cluster on which they have passed before. */
  boolean passesOnce;

  /** How long its clients need to get over an outage that closes no connection. */
  long noticeMillis;

  /** The nodes whose outages neither fail a test nor hold it up. */
  List<String> unused = List.of();

  Topology topology = Topology.UNKNOWN;
  boolean elects;
  boolean failsOver = true;

  /** Names one occurrence of a point at work, if requests have ids that may show in their names. */
  Optional<Function<Spot, String>> naming = Optional.empty();

  Trigger trigger = (_, _, _) -> false;
  Effect effect = Effect.DAMAGE;
  long effectMillis;

  /** How old the lost data is. A checker misses it unless that was written in its own run. */
  long lostAgeMillis;

  /** How many runs its clusters have had. Each gets a folder of its own. */
  int runs;

  public Model(String name, long suiteMillis) {
    this.name = name;
    this.suiteMillis = suiteMillis;
  }

  /** Adds the nodes of a cluster file. */
  public Model nodes(int count) {
    Set<Outage> fits = EnumSet.complementOf(EnumSet.of(Outage.RECREATE));
    fits.removeIf(outage -> count == 1 && outage.needsCallers());
    for (int i = 1; i <= count; i++) {
      services.add(new Service("n" + i, "n" + i, "n" + i, "n" + i, false, fits, false));
    }
    return this;
  }

  /** Adds a service of a compose file. One with data is a ready-made one. */
  public Model service(String group, int replicas, boolean hasData) {
    Set<Outage> fits = EnumSet.allOf(Outage.class);
    fits.removeIf(outage -> !hasData && outage.needsDisk());
    for (int i = 1; i <= replicas; i++) {
      String own = replicas == 1 ? group : group + "-" + i;
      services.add(new Service("n" + (services.size() + 1), own, group, own, true, fits, hasData));
    }
    return this;
  }

  /** Adds points that some nodes reach every so often. */
  Model at(String nodes, long periodMillis, String... names) {
    return at(nodes, Occasion.WORK, periodMillis, 1, List.of(names));
  }

  Model at(
      String nodes, Occasion occasion, long periodMillis, long unsyncedBytes, List<String> names) {
    for (String each : names) {
      boolean isFile = Point.Kind.of(each).orElseThrow() == Point.Kind.FILE;
      boolean syncs = each.startsWith("sync");
      boolean grows = each.startsWith("write") || each.startsWith("create");
      Point point =
          new Point(each, syncs, grows, isFile ? unsyncedBytes : 0, syncs ? unsyncedBytes : 0);
      spots.add(new Spot(List.of(nodes.split(" ")), point, occasion, periodMillis));
    }
    return this;
  }

  String nextName(Spot spot) {
    return naming.map(it -> it.apply(spot)).orElse(spot.point().name());
  }

  Model with(Consumer<Model> change) {
    change.accept(this);
    return this;
  }

  Model bug(Effect shown, Trigger cause) {
    effect = shown;
    trigger = cause;
    return this;
  }

  /** Removes the bug. */
  Model fixed() {
    return bug(effect, (_, _, _) -> false);
  }

  /** Makes it a cluster whose file lacks {@code keeps_data}. */
  Model forgetful() {
    for (Outage outage : Outage.values()) {
      if (outage.stopsNodes()) {
        misfits.add(new Layout.Misfit(outage, List.of("it needs keeps_data: true")));
      }
    }
    services.replaceAll(it ->
        it.with(
            it.name(),
            it.fits().stream().filter(outage -> !outage.stopsNodes()).collect(Collectors.toSet())));
    return this;
  }

  public Layout layout() {
    return new Layout(
        services,
        services.size(),
        suiteMillis == 0 ? Layout.Load.WORKLOAD : Layout.Load.TESTS,
        true,
        true,
        !services.getFirst().isContainer(),
        suiteMillis == 0 ? List.of(Situation.values()) : List.of(),
        misfits);
  }
}
