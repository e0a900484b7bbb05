package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Follows {@code docs/operating/servers.md} on three real servers. Only the profile {@code hosts}
 * runs it.
 */
class ServersOnHosts {

  private static final String CUT_OFF =
      "nft 'add table inet cut; add chain inet cut in { type filter hook input priority 0; }; add"
          + " chain inet cut out { type filter hook output priority 0; }; add rule inet cut in tcp"
          + " dport != 22 drop; add rule inet cut out tcp sport != 22 drop'";

  private final List<String> servers = List.of(property("hosts.addresses").split(" +"));

  @Test
  void nothing_is_lost_through_a_cut_off_server_a_killed_node_a_rotation_and_a_restore()
      throws Exception {
    try (Tool mqctl = new Tool()) {
      String printed =
          shell(
              mqctl,
              unpack() + commands("Write the files", "Install and start", "The first message"));
      System.out.println(printed);
      assertTrue(printed.lines().anyMatch("hello"::equals), printed);
      String run =
          "chaos run --yes --faults none --sessions all --duration 90s --rate 100 --runs "
              + mqctl.state().resolve("runs");
      CompletableFuture<Tool.Ended> load = CompletableFuture.supplyAsync(() -> mqctl.run(run));
      waitFor("the load").until(() -> mqctl.run("topic list").done().lines().count() > 2);

      String first = mqctl.run("select leader").done();
      onServerOf(mqctl, first, CUT_OFF);
      String second = awaitSuccessor(mqctl, first);
      onServerOf(mqctl, first, "nft delete table inet cut");
      waitFor("all nodes").until(() -> mqctl.voters() == 3);
      onServerOf(mqctl, second, "systemctl kill --signal KILL mqnode");
      awaitSuccessor(mqctl, second);

      assertFalse(load.isDone(), "the load has ended before the faults");
      String verdict = load.get().done();
      System.out.println(verdict);
      assertTrue(verdict.contains(": OK "), verdict);
      assertEquals(3, mqctl.voters());

      rotateUnderLoad(mqctl);
      restore(mqctl);
    }
  }

  /** The producer is a user, and numbers its puts. Each must be acknowledged. */
  private void rotateUnderLoad(Tool mqctl) throws Exception {
    String script =
        """
        cp prod/admin-token old-token
        n=0
        while [ ! -e rotated ] && n=$((n + 1)); do echo $n; sleep 0.05; done | tee ledger |
          MQ_TOKEN=$(mqctl user secret shop --file users.yaml) mqctl put orders - --timeout 60s &
        producer=$!
        trap 'touch rotated' EXIT
        %s
        touch rotated
        wait $producer
        for server in $servers; do
          curl -s -o /dev/null -w 'old token: %%{http_code}\\n' --cacert prod/tls/ca.pem \\
            -H "Authorization: Bearer $(cat old-token)" https://$server:5001/admin/state
        done
        """
            .formatted(commands("Rotate the secrets"));
    String printed = shell(mqctl, helpers() + script);
    System.out.println(printed);
    assertEquals(3, printed.lines().filter("old token: 401"::equals).count(), printed);
  }

  /** The restored cluster must have exactly the puts of the rotation, in order. */
  private void restore(Tool mqctl) throws Exception {
    System.out.println(shell(mqctl, helpers() + commands("Restore a backup")));
    List<String> ledger = Files.readAllLines(mqctl.state().resolve("ledger"));
    System.out.println(ledger.size() + " puts in the ledger");
    assertEquals(ledger, mqctl.run("consume orders -n " + ledger.size()).done().lines().toList());
    assertEquals("", mqctl.run("get orders").out());
  }

  private static String unpack() {
    return """
    ln -s '%s' .
    mkdir own && tar -xzf mq-*.tar.gz --strip-components=1 -C own
    """
        .formatted(property("hosts.archive"));
  }

  /** Returns the variables and functions that the page has defined before its procedures. */
  private String helpers() throws IOException {
    return Pattern.compile("(?ms)^(servers|first)=.*?$|^\\w+\\(\\) \\{.*?^}")
        .matcher(commands("Write the files", "Install and start", "The first message", "Change it"))
        .results()
        .map(definition -> definition.group() + "\n")
        .collect(Collectors.joining());
  }

  /** Returns the commands of sections of the page, with the addresses of these servers. */
  private String commands(String... titles) throws IOException {
    return Stream.of(
            Files.readString(Tool.root().resolve("docs/operating/servers.md")).split("\n## "))
        .filter(section -> Stream.of(titles).anyMatch(title -> section.startsWith(title + "\n")))
        .flatMap(section -> Pattern.compile("(?s)```sh\n(.*?)```").matcher(section).results())
        .map(block -> block.group(1))
        .collect(Collectors.joining())
        .replaceFirst("servers=.*", "servers='" + String.join(" ", servers) + "'");
  }

  private static String awaitSuccessor(Tool mqctl, String former) {
    return waitFor("a leader after " + former)
        .until(
            () -> mqctl.run("select leader").out().strip(),
            leader -> !leader.isEmpty() && !leader.equals(former));
  }

  private void onServerOf(Tool mqctl, String node, String command) throws Exception {
    String server = servers.get(Integer.parseInt(node.substring(1)) - 1);
    shell(mqctl, "ssh root@" + server + " \"" + command + "\"");
  }

  private static String shell(Tool mqctl, String script) throws Exception {
    String functions =
        """
        PATH=$PWD/own/bin:$PATH
        ssh() { command ssh -F '%1$s' "$@"; }
        scp() { command scp -F '%1$s' "$@"; }
        """
            .formatted(property("hosts.ssh"));
    return mqctl.runProgram(Path.of("/bin/sh"), "-ec", functions + script).done();
  }

  private static String property(String name) {
    String value = System.getProperty(name, "");
    assertFalse(value.isEmpty(), "set -D" + name + "; see docs/internals/contributing.md");
    return value;
  }
}
