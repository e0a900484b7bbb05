package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.loop.Observations;
import io.mq.ctl.search.loop.Replay;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.store.EntryJson;
import io.mq.ctl.search.words.TrialKeys;
import io.mq.ctl.support.finding.AcceptedEntry;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.shared.json.Json;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The law: after each job, the entries that a search has saved fold to the state that it has. With
 * {@code -Dreplay.seeds=N}, it is tried on more systems.
 */
class ReplayIT {

  /** Reads the new entries of a search as a later call would, and compares. */
  private static final class Follower implements Consumer<SimulatedSearch> {
    private final Replay replay = new Replay(TrialKeys::accepting);
    private int read;

    @Override
    public void accept(SimulatedSearch search) {
      List<Entry> entries = search.entries();
      for (Entry entry : entries.subList(read, entries.size())) {
        String line = Json.write(EntryJson.write(entry));
        replay.add(assertDoesNotThrow(() -> EntryJson.read(Json.parse(line))));
      }
      read = entries.size();
      assertEquals(search.conclusions(), replay.conclusions());
      assertEquals(keys(search.progress().open()), keys(replay.progress().orElseThrow().open()));
    }

    private static List<AttemptId> keys(List<Attempt> attempts) {
      return attempts.stream().map(Attempt::key).toList();
    }
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("replay.seeds", 8));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void each_prefix_of_several_calls_folds_to_the_live_state(long seed) {
    Random random = new Random(seed * 7_919);
    List<Model> models = Models.all();
    Model model =
        seed % 2 == 0 ? DrawnSystems.draw(seed, false) : models.get(random.nextInt(models.size()));
    Follower follower = new Follower();
    SimulatedSearch search =
        new SimulatedSearch(model, seed, SimulatedSearch.options("", "")).watching(follower);

    for (int call = 0; call < 3; call++) {
      search.call(random.nextLong(20_000, 200_000));
      if (random.nextBoolean()) {
        search.accepting(everythingOpen(search));
      }
    }

    assertTrue(follower.read > 10, model.name);
  }

  private static AcceptedFindings everythingOpen(SimulatedSearch search) {
    List<AcceptedEntry> entries =
        search.result().review().open().stream()
            .map(key -> new AcceptedEntry(1, "search", key.place(), key.failures(), "We know."))
            .toList();
    return new AcceptedFindings(AcceptedFindings.DEFAULT_FILE, "search", entries);
  }

  @Test
  void so_do_a_cluster_that_does_not_start_and_a_stopped_trial() {
    Follower follower = new Follower();
    SimulatedSearch search =
        Stories.search(Stories.soundShop(), "", "")
            .failingUnderSupervisors(
                new Observations.FailedStart(
                    "db exited.", List.of("no AIO"), "starts.log", true, 1))
            .watching(follower)
            .call(30_000)
            .stoppingNext(it -> it);

    follower.accept(search);

    assertEquals(1, search.conclusions().observations().failedStarts().size());
  }
}
