package io.mq.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Mutants;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The rules that comments cite by number, as in "lesson 9". Nearly all come from a bug that another
 * system shipped. Each such bug is planted here, or there is a reason why it cannot be.
 */
class LessonsTest {

  /** Each lesson ends with its sources, as {@code project#issue}. */
  private static final String TEXT =
      """
      1. A new leader changes the membership only after it has committed an entry of its own term.
          (braft#182, copycat#23, openraft#2051)
      2. An entry of an earlier term is not committed just because a majority stores it. It is
          committed only along with an entry of the leader's own term. (Raft §5.4.2, goraft#27)
      3. A leader serves linearizable reads only after it has committed an entry of the current
          term. For each read, it confirms again that it is still the leader. (etcd#7331,
          etcd#20418)
      4. If leaders ever serve reads under a time-limited lease, a leader must give up that lease
          before it transfers leadership. (etcd-io/raft#99)
      5. A node that starts a pre-vote forgets its leader, or it would reject the pre-votes of
          others. Test pre-vote together with CheckQuorum, by which a leader steps down when it
          hears from no majority. (tikv#3270, raft-rs#84)
      6. A node checks the candidate's log for a pre-vote exactly as it does for a vote.
          (NuRaft#134: 10 leader changes in 32 minutes)
      7. Test every kind of Raft message against a node in every role. (hashicorp/raft#605,
          rabbitmq/ra#442)
      8. Simulate one-way and partial connectivity, not only clean partitions. (Cloudflare, 2
          November 2020: etcd down for 6.5 hours)
      9. A leader that cannot fsync must step down, even if it can still send heartbeats.
          (hashicorp/raft#503, #683)
      10. Fsync the term and the vote before sending any response that depends on them.
          (robustmq#2039)
      11. Persist the term and the vote, and test restarts of the whole cluster. (PySyncObj#202)
      12. Even a single-node cluster waits for its own fsync before it acknowledges a write.
          (etcd#14370)
      13. Fsync the parent directory after creating, renaming or deleting a file. (etcd#6368)
      14. After the first fsync error, stop the node. Never retry, because the retry could report
          success for lost data. (cockroach#37102; "Can Applications Recover from fsync Failures?",
          ATC 2020)
      15. Sync every write by default. Group commit, one fsync for many writes, makes that
          affordable. (nats-server#7564)
      16. Checksum every record. Treat a corrupt record as one whose contents are unknown, never as
          one that was not written. (nats-server#7549)
      17. At startup, discard a damaged end of the log only if it is provably an unfinished write.
          Repair any other damage from peers; until then the node does not vote or lead.
          ("Protocol-Aware Recovery", FAST 2018)
      18. A follower truncates its log only where an entry's term conflicts with the leader's, and
          never below the commit index. (openraft commit 9540c904)
      19. A follower acknowledges only up to the last entry of the leader's request (prevLogIndex
          plus the entries sent). Any later entries in its log may differ from the leader's.
          (CCF#6016)
      20. A follower commits at most up to the last entry that is known to match the leader's log.
          (scylladb#9965)
      21. A follower that receives a snapshot looks up the snapshot's last entry in its own log. If
          the terms match, it keeps the later entries. (zeebe#6092)
      22. If a follower's log has another term at a snapshot's last index, the follower discards the
          later entries. (hashicorp/raft#704)
      23. Limit the size of Raft's messages, and verify on receipt that their entries are
          contiguous. (logcabin#160)
      24. Persist the state machine together with the index of the last entry that it has applied.
          (etcd#13766)
      25. A node never reacts to missing data by creating or deleting something, such as a topic.
          (nats-server#6888, rabbitmq#15725)
      26. A node that has lost its disk has forgotten its votes, so it needs a new identity. Refuse
          its old identity with a clear error. Create a new cluster only when told to. (openraft
          FAQ) Only peers that knew the old disk can refuse the node, and they may be down. So a
          node with an empty directory counts toward no majority until it has joined. A refused node
          records the refusal on its disk, so that a restart cannot undo it.
      27. Limit the bytes of uncommitted entries, and answer "busy" beyond that limit. (etcd#10167,
          etcd-io/raft#11)
      28. Work in small pieces when you apply a large backlog of entries, and when you send a
          snapshot. (cockroach#27804)
      29. Do not append a command to the Raft log if it would change nothing. (rabbitmq#14202)
      30. Every lease on a message expires. One unacknowledged message must not keep the node from
          freeing the disk space of other, deleted messages. (rabbitmq#15473, #13833)
      31. Change one member at a time; new members catch up as learners first. (nats-server#7545)
      32. The state machine reads the time from log entries, never from a clock. That time never
          runs backwards, even under a new leader. (logcabin#90: a clock jump expired every session)
      33. A client retries a command only if the command carries a session id and a sequence number.
          The cluster can then recognize the retry, and repeat its first answer. (Jepsen, jetcd
          0.8.2)
      34. Before delivering a message to a consumer, commit the consumer's lease on it.
          (nats-server#6566)
      35. A consumer acknowledges a message with a receipt, which names both the message and the
          delivery. The receipt of an earlier delivery is rejected. (nats-server#4786)
      36. A leader that has been deposed cannot know whether its pending entries will be committed.
          It tells their clients that the outcome is unknown.
      """;

  private static final List<String> LESSONS = List.of(TEXT.split("\n(?=\\d)"));

  /** Why a lesson has no planted bug. */
  private static final Map<Integer, String> REASONS =
      Map.of(
          4,
          "There are no read leases: a leader that hands over asks a quorum for each read, as ever."
              + " What a lease would do that nobody revoked is what 'reads without asking a quorum'"
              + " does.");

  private static final Pattern NUMBERS = Pattern.compile("\\d+(, \\d+)*");

  @Test
  void every_lesson_is_planted_or_there_is_a_reason_why_not() {
    SortedMap<Integer, List<String>> planted = new TreeMap<>();
    MutantIT.mutants().forEach(mutant -> add(planted, mutant.lesson(), mutant.name()));
    Mutants.ALL
        .keySet()
        .forEach(key -> add(planted, RuleMutants.lesson(key), RuleMutants.name(key)));

    List<String> missing = new ArrayList<>();
    for (int lesson = 1; lesson <= LESSONS.size(); lesson++) {
      assertTrue(LESSONS.get(lesson - 1).startsWith(lesson + ". "), "no lesson " + lesson);
      boolean isPlanted = planted.containsKey(lesson);
      assertTrue(
          !isPlanted || !REASONS.containsKey(lesson), lesson + " is planted, and has a reason");
      if (!isPlanted && !REASONS.containsKey(lesson)) {
        missing.add(LESSONS.get(lesson - 1));
      }
    }

    assertEquals(List.of(), missing);
    assertEquals(36, LESSONS.size());
    assertTrue(planted.lastKey() <= LESSONS.size(), "no such lesson: " + planted.lastKey());
  }

  private static void add(SortedMap<Integer, List<String>> planted, String lesson, String mutant) {
    Matcher numbers = NUMBERS.matcher(lesson);
    if (numbers.lookingAt()) {
      for (String number : numbers.group().split(", ")) {
        planted.computeIfAbsent(Integer.valueOf(number), _ -> new ArrayList<>()).add(mutant);
      }
    }
  }

  @Test
  void whatever_needs_a_script_is_a_rule_that_there_is() {
    List<String> rules = Mutants.ALL.keySet().stream().map(RuleMutants::name).toList();

    assertEquals(
        List.of(),
        RuleMutants.SCRIPTED.keySet().stream().filter(name -> !rules.contains(name)).toList());
  }
}
