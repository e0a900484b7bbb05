package io.mq.ctl.cluster.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cluster.events.ClusterEvent.Commanded;
import io.mq.ctl.cluster.events.ClusterEvent.Exited;
import io.mq.ctl.cluster.events.ClusterEvent.FaultBegan;
import io.mq.ctl.cluster.events.ClusterEvent.FaultEnded;
import io.mq.ctl.cluster.events.ClusterEvent.Healed;
import io.mq.ctl.cluster.events.ClusterEvent.Note;
import io.mq.ctl.cluster.events.ClusterEvent.Part;
import io.mq.ctl.cluster.events.ClusterEvent.Reason;
import io.mq.ctl.cluster.events.ClusterEvent.Request;
import io.mq.ctl.cluster.events.ClusterEvent.ReturnPlanned;
import io.mq.ctl.cluster.events.ClusterEvent.Returned;
import io.mq.ctl.cluster.events.ClusterEvent.ShutDown;
import io.mq.ctl.cluster.events.ClusterEvent.StartFailed;
import io.mq.ctl.cluster.events.ClusterEvent.Unblocked;
import io.mq.ctl.cluster.events.ClusterEvent.Unconfirmed;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.explain.EventText;
import io.mq.ctl.cluster.host.ExitFile;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.NodeEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ActionsTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);

  @TempDir Path path;
  private Actions actions;

  @BeforeEach
  void open() {
    actions = new Actions(new ClusterFolder(path));
  }

  private List<ClusterEvent> events() {
    return actions.read().stream().map(TimedEvent::event).toList();
  }

  @Test
  void each_kind_of_action_is_read_as_it_was_recorded() {
    List<Part> parts =
        List.of(new Part(N1, FaultSpec.network(new Effect.Block(), 5_000).between(List.of(N2))));
    List<ClusterEvent> all =
        List.of(
            new Commanded(N1, Verb.POWER_LOSS),
            new ReturnPlanned(N1, Verb.START, 1_800_000),
            new Returned(N1, Verb.RESUME),
            new StartFailed(N2),
            new Exited(N2, OptionalInt.of(3)),
            new Exited(N2, OptionalInt.empty()),
            new Unconfirmed(N1, Request.REPAIR),
            new FaultBegan("partition n1 | n2", 5_000, parts),
            new FaultEnded("partition n1 | n2", Reason.EXPIRED, parts),
            new Healed(List.of(N2), false),
            new Unblocked(parts),
            new ShutDown(),
            new Note(ClusterEvent.Type.ACTION, Optional.empty(), "a \"note\"\n"));

    all.forEach(actions::record);

    assertEquals(all, events());
  }

  @Test
  void the_sentences_of_release_0_12_keep_their_words_and_get_their_types() throws IOException {
    List<String> lines =
        List.of(
            "n1;action;kill n1",
            "n1;fault;its fault has expired, so mqctl starts it",
            "n2;fault;has not started",
            "n2;process;exits with code 3",
            "n2;process;is found dead; mqctl has not stopped it",
            "n2;fault;has not confirmed the election",
            "null;action;partition n1 | n2 for 10m");
    Files.writeString(
        path.resolve("events.jsonl"),
        lines.stream()
            .map(line -> line.split(";", 3))
            .map(it ->
                "{'id':0,'at':'2026-01-01T00:00:00Z','node':'%s','type':'%s','text':'%s'}"
                    .formatted(it[0], it[1], it[2])
                    .replace("'null'", "null")
                    .replace('\'', '"'))
            .collect(Collectors.joining("\n")));

    assertEquals(
        lines,
        actions.read().stream()
            .map(EventText::fields)
            .map(it -> it.get("node") + ";" + it.get("type") + ";" + it.get("text"))
            .toList());
    assertEquals(
        List.of(
            new Commanded(N1, Verb.KILL),
            new Returned(N1, Verb.START),
            new StartFailed(N2),
            new Exited(N2, OptionalInt.of(3)),
            new Exited(N2, OptionalInt.empty())),
        events().subList(0, 5));
  }

  @Test
  void a_node_has_died_only_if_it_has_served_since_its_start() throws IOException {
    Files.createDirectories(actions.folder().nodeFolder(N1));
    List<ExitFile.End> startedAt9 =
        List.of(new ExitFile.End(9_000, OptionalInt.empty(), false, 0, 0));

    reportsAt(8);
    assertEquals(UnseenEnd.FAILED_START, UnseenEnd.of(actions, N1, startedAt9));
    reportsAt(10);
    assertEquals(UnseenEnd.DEATH, UnseenEnd.of(actions, N1, startedAt9));
    actions.record(new StartFailed(N1));
    assertEquals(UnseenEnd.NONE, UnseenEnd.of(actions, N1, startedAt9));
  }

  private void reportsAt(int second) {
    String at = Instant.ofEpochSecond(second).toString();
    actions
        .folder()
        .events(N1)
        .append(List.of(new NodeEvent(1, at, "n1", "members", "n1", null, null, null, null)));
  }
}
