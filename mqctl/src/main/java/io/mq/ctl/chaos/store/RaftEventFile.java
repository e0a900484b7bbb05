package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.RaftEvent;
import io.mq.ctl.chaos.events.RaftEvent.BadField;
import io.mq.ctl.chaos.events.RaftEvent.Cluster;
import io.mq.ctl.chaos.events.RaftEvent.DataLoss;
import io.mq.ctl.chaos.events.RaftEvent.MemberChange;
import io.mq.ctl.chaos.events.RaftEvent.Report;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads {@code raft-states.jsonl}. */
public final class RaftEventFile {

  private RaftEventFile() {}

  /** Passes on the events of a run, if it has any. Skips those that only a later release knows. */
  public static void read(RunFolder folder, Consumer<RaftEvent> consumer) throws IOException {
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
          case "elected" ->
              new RaftEvent.Elected(line.number("time"), line.text("node"), line.number("term"));
          case "hashed" -> {
            var _ = line.text("node");
            yield line.as(RaftEvent.Hashed.class);
          }
          case "data-loss" -> new DataLoss();
          case "member-change" -> new MemberChange();
          case "bad-field" -> new BadField(line.text("name"), line.text("sentence"));
          default -> null;
        });
  }
}
