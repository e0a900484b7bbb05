package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static io.mq.ctl.e2e.UsersIT.state;
import static io.mq.ctl.e2e.UsersIT.statuses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.state.ClusterState;
import io.mq.shared.client.MqClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Changes of users and certificates under load. Its time limit needs an idle machine. */
@Timeout(900)
class UsersSoak {

  @Test
  void under_load_the_ca_is_replaced_and_a_removed_user_is_out_within_five_seconds()
      throws Exception {
    try (Tool mqctl = new Tool()) {
      // With --file, mqctl does not tell the nodes: they must notice the change by themselves.
      Path file = mqctl.state().resolve("users.yaml");
      String stays = mqctl.run("user add stays --produce a --consume * -f " + file).done();
      String leaves = mqctl.run("user add leaves --produce b -f " + file).done();
      mqctl.run("cluster up --tls --users " + file).done();
      mqctl.run("topic create a b").done();
      try (MqClient staying = client(mqctl, stays);
          MqClient leaving = client(mqctl, leaves)) {
        Producers others = Producers.start(staying, "a", 8);
        Producers removed = Producers.start(leaving, "b", 8);
        removed.awaitMorePuts(1_000);
        List<String> before = termsAndPids(mqctl);
        mqctl.run("tls rotate --ca").done();
        removed.awaitMorePuts(1_000);

        long startNanos = System.nanoTime();
        mqctl.run("user remove leaves -f " + file).done();
        String curl =
            "--cacert %s -H 'Authorization: Bearer %s'"
                .formatted(mqctl.run("tls ca").done(), leaves);
        waitFor("the refusal").until(() -> statuses(mqctl, curl).equals("401 401 401"));
        Duration taken = Duration.ofNanos(System.nanoTime() - startNanos);
        System.out.println(
            "The removed user was out on all nodes after " + taken.toMillis() + " ms.");
        removed.stop();
        others.awaitMorePuts(1_000);
        others.stop();

        assertTrue(taken.toSeconds() < 5, taken::toString);
        assertTrue(removed.firstSentAfter(startNanos + taken.toNanos()).isEmpty());
        assertEquals(List.of(), others.refusals());
        assertEquals(before, termsAndPids(mqctl));
        others.assertAllCameThrough(staying, "a");
        removed.assertAllCameThrough(staying, "b");
      }
    }
  }

  private static MqClient client(Tool mqctl, String token) {
    ClusterState state = state(mqctl);
    return new MqClient(
        state.clientUrls(),
        state.clientSettings().withCredentials(state.credentials().withToken(token)));
  }

  private static List<String> termsAndPids(Tool mqctl) throws Exception {
    return Tool.rows(mqctl.run("-o json status").done()).stream()
        .map(row -> row.fields().get("term") + " " + row.fields().get("pid"))
        .toList();
  }
}
