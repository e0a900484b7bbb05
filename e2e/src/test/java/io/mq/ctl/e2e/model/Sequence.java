package io.mq.ctl.e2e.model;

import io.mq.ctl.e2e.model.Step.Term;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Steps for a new cluster of some nodes, each of which the model allows when its turn comes. */
public record Sequence(int nodes, List<Step> steps) {

  private static final int STEPS = 8;

  /** Draws the steps from a random part of all kinds, because some kinds hide what others find. */
  public static Sequence of(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    int nodes = List.of(3, 3, 3, 3, 4, 5).get(random.nextInt(6));
    ClusterModel model = new ClusterModel(nodes);
    List<Supplier<Step>> kinds = new Dice(random, model).kinds();
    List<Supplier<Step>> chosen = kinds.stream().filter(_ -> random.nextBoolean()).toList();
    List<Step> steps = new ArrayList<>();
    while (steps.size() < STEPS) {
      List<Supplier<Step>> from = chosen.isEmpty() || random.nextInt(10) == 0 ? kinds : chosen;
      Step step = from.get(random.nextInt(from.size())).get();
      if (model.allows(step)) {
        model.apply(step);
        steps.add(step);
      }
    }
    return new Sequence(nodes, steps);
  }

  private record Dice(RandomGenerator random, ClusterModel model) {

    List<Supplier<Step>> kinds() {
      return List.of(
          () -> new Step.End("kill", node(), term()),
          () -> new Step.End("stop", node(), term()),
          () -> new Step.Pause(node(), term()),
          () -> new Step.Start(node(ClusterModel.Life.DOWN)),
          () -> new Step.Resume(node(ClusterModel.Life.PAUSED)),
          () -> new Step.Restart(node()),
          () -> new Step.Isolate(node(), term()),
          () -> new Step.Block(node(), node(), term()),
          () -> new Step.BlockOneWay(node(), node(), term()),
          () -> new Step.Partition(some(), term()),
          () -> new Step.Delay(maybeNode(), maybeNode(), term()),
          () -> new Step.Unblock(node(), node()),
          () ->
              random.nextInt(5) > 0
                  ? new Step.Heal(random.nextBoolean())
                  : new Step.DownAndUp(maybeNode()),
          Step.Add::new,
          () -> new Step.Remove(node()),
          () -> new Step.Put("m" + random.nextInt(1_000_000)),
          Step.Get::new);
    }

    private <T> T oneOf(List<T> all) {
      return all.get(random.nextInt(all.size()));
    }

    private NodeId node() {
      return oneOf(model.nodes());
    }

    private NodeId node(ClusterModel.Life life) {
      return model.nodes(life).isEmpty() ? node() : oneOf(model.nodes(life));
    }

    private Optional<NodeId> maybeNode() {
      return random.nextBoolean() ? Optional.of(node()) : Optional.empty();
    }

    private List<NodeId> some() {
      return model.nodes().stream().filter(_ -> random.nextBoolean()).toList();
    }

    private Term term() {
      return random.nextBoolean() ? Term.NOT_GIVEN : oneOf(List.of(Term.values()));
    }
  }

  /** Leaves out single steps for as long as the rest still fails. */
  public Sequence shrunk(Predicate<Sequence> fails) {
    Sequence shortest = this;
    for (int i = steps.size() - 1; i >= 0; i--) {
      if (i < shortest.steps.size() && fails.test(shortest.without(i))) {
        shortest = shortest.without(i);
      }
    }
    return shortest;
  }

  /** Also leaves out the later steps that need this one. */
  private Sequence without(int index) {
    ClusterModel model = new ClusterModel(nodes);
    List<Step> rest = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      if (i != index && model.allows(steps.get(i))) {
        model.apply(steps.get(i));
        rest.add(steps.get(i));
      }
    }
    return new Sequence(nodes, rest);
  }

  /** Returns a script for {@code mqctl run}. */
  public String script() {
    return steps.stream()
        .map(Step::line)
        .collect(Collectors.joining("\n", "cluster up -n " + nodes + "\ntopic create t\n", "\n"));
  }
}
