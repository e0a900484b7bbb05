package io.mq.node.sim.operator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Entry;
import io.mq.node.replica.Build;
import io.mq.node.replica.identity.AdmissionRules;
import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.DirectoryId;
import io.mq.node.replica.identity.Founding;
import io.mq.node.sim.Simulation;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Profile;
import io.mq.node.sim.plan.SimOptions;
import io.mq.node.tools.offline.OneFounding;
import io.mq.node.tools.offline.StoppedNode;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Each promise of {@link OperatorInvariants} is broken by a planted bug, and the simulated operator
 * finds it. {@link SimulationTest} runs the operator without one.
 */
class OperatorIT {

  private static final int SEEDS = 400;

  @Test
  void an_empty_disk_that_founds_without_an_order_makes_a_second_cluster() {
    assertBreaks(
        OperatorInvariants.ONE_CLUSTER,
        new AdmissionRules() {
          @Override
          public boolean awaitsOrder(Bootstrap bootstrap) {
            return false;
          }
        });
  }

  @Test
  void nodes_that_ignore_what_the_others_start_from_differ() {
    assertBreaks(
        OperatorInvariants.AGREEMENT,
        new AdmissionRules() {
          @Override
          public Optional<String> conflict(
              NodeId self,
              Founding.Claim own,
              NodeId peer,
              Founding.Claim ofPeer,
              Founding.Acquaintance acquaintance) {
            return Optional.empty();
          }
        });
  }

  @Test
  void nodes_that_drop_their_last_entries_at_each_start_lose_messages() {
    assertBreaks(
        OperatorInvariants.NOTHING_LOST,
        new Assembly() {
          @Override
          public List<Entry> restored(List<Entry> entries) {
            return entries.subList(0, entries.size() / 2);
          }
        });
  }

  @Test
  void a_node_that_takes_its_own_disk_for_an_old_copy_does_not_come_back() {
    assertBreaks(
        OperatorInvariants.SERVES,
        new AdmissionRules() {
          @Override
          public boolean isOldCopy(DirectoryId own, DirectoryId.Sighting seen) {
            return own.starts().size() > 3;
          }
        });
  }

  @Test
  void a_founder_that_believes_a_late_greeting_refuses_the_right_disk() {
    assertBreaks(
        OperatorInvariants.SERVES,
        new AdmissionRules() {
          @Override
          public boolean doubts(long earlierStart, long start) {
            return false;
          }
        });
  }

  @Test
  void a_second_founding_that_does_not_give_way_serves_beside_the_first() {
    assertBreaks(
        OperatorInvariants.ONE_STOPS,
        new AdmissionRules() {
          @Override
          public boolean yields(long ownRank, long rivalRank) {
            return false;
          }
        });
  }

  @Test
  void an_offline_backup_that_mixes_two_foundings_lacks_messages() {
    assertBreaks(
        OperatorInvariants.WHOLE_BACKUP,
        new Assembly() {
          @Override
          public OneFounding oneFounding() {
            return new OneFounding() {
              @Override
              public List<StoppedNode> select(List<StoppedNode> nodes, Consumer<String> findings) {
                return nodes;
              }
            };
          }
        });
  }

  @Test
  void a_cluster_without_an_identity_accepts_the_sessions_of_its_predecessor() {
    Assembly planted =
        new Assembly() {
          @Override
          public Build build(Build build) {
            return Release.WITHOUT_IDENTITY.build();
          }
        };
    assertBreaks(OperatorInvariants.IDENTITY, planted);
    assertBreaks(OperatorInvariants.OWN_SESSIONS, planted);
    assertBreaks(OperatorInvariants.OWN_RECEIPTS, planted);
  }

  private static void assertBreaks(String promise, AdmissionRules rules) {
    assertBreaks(
        promise,
        new Assembly() {
          @Override
          public AdmissionRules admissionRules() {
            return rules;
          }
        });
  }

  private static void assertBreaks(String promise, Assembly planted) {
    TreeSet<String> broken = new TreeSet<>();
    int seed = 0;
    while (seed < SEEDS && !broken.contains(promise)) {
      seed++;
      Simulation.run(SimOptions.draw(seed, Profile.OPERATOR, 0, 15 * Scheduler.SECONDS), planted)
          .violation()
          .ifPresent(violation -> broken.add(violation.invariant()));
    }
    assertTrue(broken.contains(promise), "only these were broken: " + broken);
    System.out.println("seed " + seed + " breaks: " + promise);
  }
}
