package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.e2e.model.ClusterModel;
import io.mq.ctl.e2e.model.ClusterModel.Life;
import io.mq.ctl.e2e.model.Sequence;
import io.mq.ctl.e2e.model.Step;
import io.mq.ctl.e2e.model.Step.Term;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Takes the steps of a sequence on nodes in this JVM, and on the model. The nodes elect only on
 * request, so this run asks for a leader whenever the model says that one is certain to be found.
 */
final class ModelRun {

  private static final String CLUSTER = "default";

  /** A second election would disturb the first, so it comes only if that seems to have failed. */
  private static final long RETRY_NANOS = 300_000_000;

  private final Tool mqctl;
  private final ClusterModel model;
  private final ModelLinks links;
  private final ModelViews views;
  private Optional<String> leader = Optional.empty();
  private long askedNanos;

  private ModelRun(Tool mqctl, int nodes) {
    this.mqctl = mqctl;
    model = new ClusterModel(nodes);
    links = new ModelLinks(() -> mqctl.saved(CLUSTER), model);
    views = new ModelViews(mqctl, model);
  }

  /** Returns the first disagreement, with the steps up to it. */
  static Optional<AssertionError> failureOf(Sequence sequence) {
    List<Step> taken = new ArrayList<>();
    try (Tool mqctl = Tool.embedded()) {
      ModelRun run = new ModelRun(mqctl, sequence.nodes());
      run.begin();
      for (Step step : sequence.steps()) {
        taken.add(step);
        run.take(step);
      }
      return Optional.empty();
    } catch (AssertionError | ConditionTimeoutException e) {
      String script = new Sequence(sequence.nodes(), taken).script();
      return Optional.of(new AssertionError(script + e.getMessage(), e));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void begin() throws IOException {
    mqctl.run("cluster up --election-timeout 10m --no-wait -n " + model.nodes().size()).done();
    findLeader();
    mqctl.run("topic create t --node " + leader.orElseThrow()).done();
    views.skipEvents();
  }

  private void take(Step step) throws IOException {
    ModelLinks.Counts before = links.countsOfBlocked();
    run(step);
    model.apply(step);
    awaitEndOfBriefFault(step);
    links.probe();
    findLeader();
    views.check(step, leader);
    links.check(before, step);
  }

  private void run(Step step) throws IOException {
    switch (step) {
      case Step.Put _ when leader.isEmpty() ->
          assertNotEquals(0, mqctl.run(step.line() + " --timeout 100ms").status());
      case Step.Put _ -> atLeader(step).done();
      case Step.Get() -> checkTopic(atLeader(step));
      case Step.DownAndUp(Optional<NodeId> takenPort) -> downAndUp(takenPort);
      default -> mqctl.run(step.line().replace("'", "")).done();
    }
  }

  private Tool.Ended atLeader(Step step) {
    return mqctl.run(step.line() + " --timeout 2m --node " + leader.orElseThrow());
  }

  private void checkTopic(Tool.Ended got) {
    List<String> messages = got.out().lines().toList();
    List<String> expected =
        model.topic().stream()
            .filter(message -> message.isCertain() || messages.contains(message.text()))
            .map(ClusterModel.Message::text)
            .toList();
    assertEquals(expected, messages, got.toString());
    assertEquals(expected.isEmpty() ? 1 : 0, got.status(), got.toString());
  }

  private void downAndUp(Optional<NodeId> takenPort) throws IOException {
    boolean hadFaults =
        model.hasLinkFaults() || model.nodes().stream().anyMatch(it -> model.timer(it).isPresent());
    Tool.Ended down = mqctl.run("cluster down");
    down.done();
    assertEquals(hadFaults, down.err().contains("Ended all faults"), down.toString());
    if (takenPort.isPresent()) {
      NodeRecord node = mqctl.saved(CLUSTER).node(takenPort.get());
      try (ServerSocket other = new ServerSocket()) {
        other.setReuseAddress(true);
        other.bind(new InetSocketAddress(InetAddress.getByName(node.ip()), node.port()));
        Tool.Ended up = mqctl.run("cluster up --no-wait");
        assertTrue(up.status() != 0 && up.err().contains("port " + node.port()), up.toString());
      }
      assertEquals(List.of(), up(), "nodes that run after a start that has failed");
    }
    mqctl.run("cluster up --no-wait").done();
  }

  private List<String> up() throws IOException {
    return Tool.rows(mqctl.run("status -o json").out()).stream()
        .filter(row -> !row.text("state", "").equals("down"))
        .map(row -> row.text("node", ""))
        .toList();
  }

  private void awaitEndOfBriefFault(Step step) {
    boolean isBrief =
        switch (step) {
          case Step.OnLinks fault -> fault.term() == Term.BRIEF;
          case Step.End(_, _, Term term) -> term == Term.BRIEF;
          case Step.Pause(_, Term term) -> term == Term.BRIEF;
          default -> false;
        };
    if (isBrief) {
      waitFor("the end of a brief fault")
          .until(() ->
              Tool.rows(mqctl.run("fault list -o json").out()).stream()
                      .noneMatch(ModelRun::endsSoon)
                  && !new ClusterFolder(mqctl.folder(CLUSTER)).isBeingChanged()
                  && states().size() == model.nodes(Life.UP).size());
    }
  }

  private static boolean endsSoon(JsonObject fault) {
    return fault.number("remaining_ms", Long.MAX_VALUE) < 1_000;
  }

  private List<AdminState> states() {
    return ClusterHealth.of(mqctl.saved(CLUSTER)).states().toList();
  }

  /** Elects the node with the longest log, until a leader of the quorum has settled. */
  private void findLeader() {
    leader = Optional.empty();
    if (model.quorum().isPresent()) {
      List<String> quorum = model.quorum().get().stream().map(NodeId::toString).toList();
      askedNanos = System.nanoTime() - RETRY_NANOS;
      leader =
          waitFor("a leader among " + quorum).until(() -> settled(quorum), Optional::isPresent);
    }
  }

  private Optional<String> settled(List<String> quorum) {
    List<AdminState> states = states().stream().filter(it -> quorum.contains(it.node())).toList();
    if (states.size() < quorum.size()) {
      return Optional.empty();
    }
    long term = states.stream().mapToLong(AdminState::term).max().orElseThrow();
    Optional<AdminState> leading =
        states.stream().filter(it -> it.term() == term && it.role().equals("LEADER")).findFirst();
    if (leading.isEmpty() && System.nanoTime() - askedNanos >= RETRY_NANOS) {
      AdminState best =
          states.stream()
              .max(
                  Comparator.comparingLong(AdminState::lastTerm)
                      .thenComparingLong(AdminState::lastIndex))
              .orElseThrow();
      var _ = mqctl.run("elect " + best.node());
      askedNanos = System.nanoTime();
    }
    return leading
        .filter(it ->
            !it.changingMembers() && it.commitIndex() == it.lastIndex() && it.lastTerm() == term)
        .filter(it ->
            states.stream()
                .allMatch(other -> other.lastIndex() == it.lastIndex() && other.term() == term))
        .map(AdminState::node);
  }
}
