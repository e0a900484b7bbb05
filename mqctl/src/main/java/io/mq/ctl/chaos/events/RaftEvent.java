package io.mq.ctl.chaos.events;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.shared.check.raft.RaftState;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One line of {@code raft-states.jsonl}, in the order in which the checker of Raft's rules takes
 * them. The file has too many lines to be a part of the evidence, which is read as a whole. As
 * there, the names of the records and of their components are part of the format.
 */
public sealed interface RaftEvent {

  /** The first line. */
  record Cluster(int nodes, boolean keepsData, boolean isMqnode) implements RaftEvent {}

  record Report(RaftState state) implements RaftEvent {}

  /** From now on, a node may lack data that it has synced. */
  record DataLoss() implements RaftEvent {}

  /** From now on, the cluster may have other members. */
  record MemberChange() implements RaftEvent {}

  /** A sentence about a field that a node has sent, but that was of no use. */
  record BadField(String name, String sentence) implements RaftEvent {}

  /** Returns its line, without the end. */
  default String line() {
    Map<String, Object> line = Json.object(Evidence.TYPE, Evidence.typeOf(getClass()));
    line.putAll(Json.fields((Record) this));
    // Text from a node may have half of a surrogate pair, which a writer would refuse.
    return new String(Json.write(line).getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }

  /** Passes on the events of a run, if it has any. Skips those that only a later release knows. */
  static void read(RunFolder folder, Consumer<RaftEvent> consumer) throws IOException {
    if (!Files.exists(folder.raftStates())) {
      return;
    }
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(
                Files.newInputStream(folder.raftStates()), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        parse(Json.parse(line)).ifPresent(consumer);
      }
    } catch (JsonException e) {
      // The run was killed. Nothing after a damaged line may count, since that may be a DataLoss.
    }
  }

  private static Optional<RaftEvent> parse(JsonObject line) throws JsonException {
    return Optional.ofNullable(
        switch (line.text(Evidence.TYPE)) {
          case "cluster" -> line.as(Cluster.class);
          case "report" -> {
            JsonObject state = line.object("state");
            for (String name : List.of("node", "process", "role")) {
              var _ = state.text(name);
            }
            yield line.as(Report.class);
          }
          case "data-loss" -> new DataLoss();
          case "member-change" -> new MemberChange();
          case "bad-field" -> new BadField(line.text("name"), line.text("sentence"));
          default -> null;
        });
  }
}
