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
import org.junit.jupiter.api.Test;

/**
 * Follows {@code docs/servers.md} on three real servers. Only the profile {@code hosts} runs it.
 */
class ServersOnHosts {

  private static final String CUT_OFF =
      "nft 'add table inet cut; add chain inet cut in { type filter hook input priority 0; }; add"
          + " chain inet cut out { type filter hook output priority 0; }; add rule inet cut in tcp"
          + " dport != 22 drop; add rule inet cut out tcp sport != 22 drop'";

  private final List<String> servers = List.of(property("hosts.addresses").split(" +"));

  @Test
  void nothing_is_lost_when_one_server_is_cut_off_and_the_node_of_another_is_killed()
      throws Exception {
    try (Tool mqctl = new Tool()) {
      String printed = shell(mqctl, install());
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
    }
  }

  /** Returns the commands of the page, with the addresses of these servers. */
  private String install() throws IOException {
    String page = Files.readString(Tool.root().resolve("docs/servers.md"));
    String commands =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(page)
            .results()
            .map(block -> block.group(1))
            .collect(Collectors.joining());
    return """
    ln -s '%s' .
    mkdir own && tar -xzf mq-*.tar.gz --strip-components=1 -C own
    PATH=$PWD/own/bin:$PATH
    """
            .formatted(property("hosts.archive"))
        + commands.replaceFirst("servers=.*", "servers='" + String.join(" ", servers) + "'");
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
        ssh() { command ssh -F '%1$s' "$@"; }
        scp() { command scp -F '%1$s' "$@"; }
        """
            .formatted(property("hosts.ssh"));
    return mqctl.runProgram(Path.of("/bin/sh"), "-ec", functions + script).done();
  }

  private static String property(String name) {
    String value = System.getProperty(name, "");
    assertFalse(value.isEmpty(), "set -D" + name + "; see docs/contributing.md");
    return value;
  }
}
