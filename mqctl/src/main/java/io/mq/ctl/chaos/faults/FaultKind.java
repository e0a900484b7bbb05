package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.os.disk.FileDamage;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The definition of one way to break a system. Commands, schedules, verdicts and the manual take
 * all that they know about a fault from here.
 *
 * @param name in schedules and on the command line
 * @param aliases other names that are accepted there
 * @param summary what it does, as a line of help
 * @param example arguments for the example in the help of {@code fault add}
 * @param planner chooses victims, settings and duration at random
 * @param usualMillis how long it lasts unless the user says so; empty if its name does not imply
 *     that
 * @param wiring what it does to the links of its victims, if it does nothing else
 * @param effect what the nodes do until a lease expires, if the fault consists of that
 * @param links narrows the effect to the links that this kind is about
 * @param damage what it does to the files of a stopped node, if anything
 */
public record FaultKind(
    String name,
    List<String> aliases,
    String summary,
    String example,
    List<Setting<?>> settings,
    Set<Need> needs,
    Set<Impact> impacts,
    Function<RandomFault, PlannedFault> planner,
    OptionalLong usualMillis,
    Optional<Wiring> wiring,
    Optional<Function<Settings, Effect>> effect,
    UnaryOperator<FaultSpec> links,
    Optional<FileDamage> damage,
    Injector injector) {

  /** The consequences of a fault that matter to a verdict. */
  public enum Impact {
    /** Its victims are new processes afterwards. */
    RESTARTS,
    /** The same, except on mqnode, which keeps running. */
    RESTARTS_OTHER_PROGRAMS,
    /** Its victims lose what they have not synced. A correct program recovers from that. */
    DROPS_UNSYNCED,
    /** It may leave files on which even a correct program refuses to start. */
    DAMAGES,
    /** It disturbs the network, and nothing else. */
    LINKS,
    /** It disturbs the links between its victims and the clients, and no others. */
    CLIENT_LINKS,
    /** It disturbs all links of its victims, and in a sandbox also those to the clients. */
    ALL_LINKS,
    /** It acts on the clients, not on the nodes. */
    CLIENTS
  }

  /** Plans a fault of links without touching a node, so that commands and runs inject the same. */
  public interface Wiring {
    FaultPlan plan(Settings settings, LinkScope scope);
  }

  /** Injects a fault into a running system. */
  public interface Injector {
    /** Throws a {@code ClusterException} if it could not, and then leaves no trace. */
    Injected inject(PlannedFault fault, Target target);
  }

  /** Begins the definition of a fault. */
  public static Builder named(String name, String summary) {
    return new Builder(name, List.of(), summary);
  }

  /** Begins the definition of a fault that has the names of an effect in the admin API. */
  static Builder named(Effect.Type type, String summary) {
    // People know disk-full. The API keeps full-disk, which nodes of all releases understand.
    List<String> names = new ArrayList<>(type.aliases());
    names.add(type.toString());
    return new Builder(names.removeFirst(), List.copyOf(names), summary);
  }

  /** Returns true if this is its name or an alias. */
  boolean isNamed(String word) {
    return name.equals(word) || aliases.contains(word);
  }

  /** Returns true if the fault has one of these impacts. */
  public boolean has(Impact... some) {
    return Stream.of(some).anyMatch(impacts::contains);
  }

  public List<String> settingNames() {
    return settings.stream().map(Setting::name).toList();
  }

  /** Returns its setting of that name. */
  public Optional<Setting<?>> setting(String field) {
    return settings.stream().filter(each -> each.name().equals(field)).findFirst();
  }

  /**
   * Reads its settings. The caller refuses other names than {@link #settingNames}.
   *
   * @throws IllegalArgumentException if they are invalid
   */
  public Settings read(Map<String, String> written) {
    Settings values = new Settings(written);
    settings.forEach(values::get);
    if (effect.isPresent()) {
      var _ = Effects.spec(this, values);
    }
    if (wiring.isPresent()) {
      // The ranges of values are checked where a plan is made of them.
      List<NodeId> two = List.of(new NodeId(1), new NodeId(2));
      var _ = wiring.get().plan(values, new LinkScope(two, two, false, 1));
    }
    return values;
  }

  @Override
  public String toString() {
    return name;
  }

  /** Collects the parts of a definition. */
  public static final class Builder {

    private final String name;
    private final List<String> aliases;
    private final String summary;
    private final List<Setting<?>> settings = new ArrayList<>();
    private final Set<Need> needs = EnumSet.noneOf(Need.class);
    private final Set<Impact> impacts = EnumSet.noneOf(Impact.class);
    private String example = "n2 --for 30s";
    private Function<RandomFault, PlannedFault> planner = RandomFault::onLeaderOrNode;
    private OptionalLong usualMillis = OptionalLong.empty();
    private Optional<Wiring> wiring = Optional.empty();
    private Optional<Function<Settings, Effect>> effect = Optional.empty();
    private UnaryOperator<FaultSpec> links = UnaryOperator.identity();
    private Optional<FileDamage> damage = Optional.empty();
    private Injector injector = Effects::inject;

    private Builder(String name, List<String> aliases, String summary) {
      this.name = name;
      this.aliases = aliases;
      this.summary = summary;
    }

    public Builder settings(Setting<?>... more) {
      settings.addAll(List.of(more));
      return this;
    }

    public Builder needs(Need... more) {
      needs.addAll(List.of(more));
      return this;
    }

    public Builder impacts(Impact... more) {
      impacts.addAll(List.of(more));
      return this;
    }

    /** Makes it a fault of the network that can be limited to some links and some traffic. */
    public Builder onLinks() {
      return needs(Need.NETWORK)
          .impacts(Impact.LINKS)
          .settings(Effects.DIRECTION, Effects.PEERS, Effects.MESSAGES, Effects.PORT);
    }

    /** Makes it a fault between nodes and the clients, in a direction as seen from the nodes. */
    Builder onClientLinks(Direction way) {
      links = spec -> spec.between(List.of(NodeId.CLIENT)).with(way);
      return needs(Need.SANDBOX).impacts(Impact.LINKS, Impact.CLIENT_LINKS).settings(Effects.PORT);
    }

    /** Says how random schedules draw it. By default, it hits the leader or any node. */
    public Builder planner(Function<RandomFault, PlannedFault> other) {
      planner = other;
      return this;
    }

    Builder lasts(long millis) {
      usualMillis = OptionalLong.of(millis);
      return this;
    }

    /** Makes it a fault of its victims' links, which a history describes with these words. */
    Builder wiring(Wiring other, Function<Settings, String> words) {
      wiring = Optional.of(other);
      return injector((fault, target) -> Effects.inject(other, words, fault, target));
    }

    /** Lets {@code fault add} inject an effect. So do schedules, unless there is an injector. */
    public Builder effect(Function<Settings, Effect> other) {
      effect = Optional.of(other);
      return this;
    }

    /** Lets {@code fault add} damage the files of stopped nodes. */
    public Builder damage(FileDamage other) {
      damage = Optional.of(other);
      return this;
    }

    public Builder example(String arguments) {
      example = arguments;
      return this;
    }

    public Builder injector(Injector other) {
      injector = other;
      return this;
    }

    public FaultKind build() {
      return new FaultKind(
          name,
          aliases,
          summary,
          example,
          List.copyOf(settings),
          Set.copyOf(needs),
          Set.copyOf(impacts),
          planner,
          usualMillis,
          wiring,
          effect,
          links,
          damage,
          injector);
    }
  }
}
