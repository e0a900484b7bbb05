package io.mq.ctl.os.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.check.raft.RaftState;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftAnswersTest {

  private final RaftAnswers answers = new RaftAnswers(List.of("n1", "n2", "n3"));
  private RaftAnswers.Batch batch = RaftAnswers.Batch.EMPTY;

  /** Returns what a run fetches of an answer with these fields, in single quotes. */
  private RaftState answer(String fields) throws IOException {
    answers.add(
        "n1",
        "p" + batch.next(),
        Instant.now(),
        Json.parse(("{'role':'Leader'," + fields + "}").replace('\'', '"')));
    batch =
        Json.parse(Json.write(Json.fields(answers.since(batch.next(), 0))))
            .as(RaftAnswers.Batch.class);
    assertEquals(1, batch.states().size());
    return batch.states().getFirst();
  }

  @Test
  void numbers_may_be_text_and_each_field_may_be_missing() throws IOException {
    RaftState state =
        answer("'term':'3','applied':'7','raft':{'commit':'8','last_index':9,'last_term':-1}");

    assertEquals(
        new RaftState(
            "n1",
            "p0",
            0,
            0,
            "leader",
            3,
            7,
            8,
            9,
            RaftState.UNKNOWN,
            Optional.empty(),
            Optional.empty(),
            false),
        state.at(0, 0));
    assertEquals(Map.of(), batch.problems());
  }

  @Test
  void a_new_role_asks_for_a_second_answer_which_is_kept_although_it_is_the_same()
      throws IOException {
    JsonObject leads = Json.parse("{\"role\":\"leader\",\"term\":3}");

    assertTrue(answers.add("n1", "p", Instant.now(), leads));
    assertFalse(answers.add("n1", "p", Instant.now(), leads));

    RaftAnswers.Batch both = answers.since(0, 0);
    assertEquals(2, both.states().size());
    assertEquals(Map.of(), both.problems());
  }

  @Test
  void a_null_vote_is_no_vote() throws IOException {
    assertEquals(Optional.of(RaftState.NO_VOTE), answer("'raft':{'voted_for':null}").vote());
    assertEquals(Optional.of("n2"), answer("'raft':{'voted_for':'n2'}").vote());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "7 | raft was ignored, because it was 7; send an object.",
        "{'commit':'many'} | raft.commit was ignored, because it was \"many\"; send a whole"
            + " number.",
        "{'last_index':1.5} | raft.last_index was ignored, because it was 1.5; send a whole"
            + " number.",
        "{'stored':'yes'} | raft.stored was ignored, because it was \"yes\"; send true or false.",
        "{'voted_for':'None'} | raft.voted_for was ignored, because it was \"None\"; send the name"
            + " of a node, such as \"n1\", or null."
      })
  void a_field_of_the_wrong_type_gets_a_note_and_counts_as_missing(String raft, String note)
      throws IOException {
    RaftState state = answer("'raft':" + raft);

    assertEquals(List.of("The status field " + note), List.copyOf(batch.problems().values()));
    assertEquals(
        List.of(RaftState.UNKNOWN, RaftState.UNKNOWN, Optional.empty(), false),
        List.of(state.commit(), state.lastIndex(), state.vote(), state.stored()));
  }

  @Test
  void a_hash_may_be_any_value_of_any_size_in_any_order() throws IOException {
    String text = "x".repeat(10_000);
    Optional<String> hash = answer("'raft':{'hash':{'a':1,'b':'" + text + "'}}").hash();

    assertEquals(hash, answer("'raft':{'hash':{'b':'" + text + "','a':1}}").hash());
    assertNotEquals(hash, answer("'raft':{'hash':{'a':2,'b':'" + text + "'}}").hash());
    assertEquals(32, hash.orElseThrow().length());
  }

  @Test
  void a_hash_does_not_belong_to_a_commit_index() throws IOException {
    assertEquals(RaftState.UNKNOWN, answer("'commit_index':7,'raft':{'hash':1}").applied());
  }

  @Test
  void a_run_gets_no_answer_from_before_its_start() throws IOException {
    long asked = answer("'raft':{}").askedNanos();

    assertEquals(List.of(), answers.since(0, asked + 1).states());
  }
}
