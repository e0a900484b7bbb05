package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clusters with users, as mqctl, curl and boto3 use them. */
@Timeout(900)
class UsersIT {

  /** Calls each node with a key or a certificate, and with too few rights. */
  private static final String BOTO =
      """
      import sys, boto3, botocore.config, botocore.exceptions
      folder, secret, urls = sys.argv[1], sys.argv[2], sys.argv[3:]
      def client(url, key, secret, cert=None):
          return boto3.client("sqs", endpoint_url=url, region_name="eu-west-1",
              aws_access_key_id=key, aws_secret_access_key=secret, verify=folder + "/ca.pem",
              config=botocore.config.Config(client_cert=cert, proxies={}))
      def denied(call, **parameters):
          try:
              call(QueueUrl="orders", **parameters)
          except botocore.exceptions.ClientError as e:
              return e.response["Error"]["Code"]
      for url in urls:
          shop = client(url, "shop", secret)
          billing = client(url, "dummy", "dummy", (folder + "/clients/billing.pem", folder + "/clients/billing.key"))
          shop.send_message(QueueUrl="orders", MessageBody="paid")
          message = billing.receive_message(QueueUrl="orders", WaitTimeSeconds=20)["Messages"][0]
          billing.delete_message(QueueUrl="orders", ReceiptHandle=message["ReceiptHandle"])
          print(message["Body"], denied(shop.receive_message), denied(billing.purge_queue),
              denied(client(url, "shop", "wrong").purge_queue),
              denied(client(url, "dummy", "dummy").purge_queue))
      """;

  private static String shell(Tool mqctl, String script) throws Exception {
    RequiredProgram.find("curl");
    String prelude =
        "PATH=%s:$PATH; export AWS_EC2_METADATA_DISABLED=true no_proxy='*'\n"
            .formatted(mqctl.launcher().getParent());
    return mqctl.runProgram(Path.of("/bin/sh"), "-ec", prelude + script).done();
  }

  /** Runs a command on the clusters of a tool, with one more variable. */
  private static String runWith(Tool mqctl, String variable, String value, String words)
      throws Exception {
    try (Tool other =
        new Tool(Map.of("XDG_STATE_HOME", mqctl.state().toString(), variable, value))) {
      return other.run(words).done();
    }
  }

  /** Returns the first script below a heading of the manual. */
  private static String script(String heading) throws Exception {
    String page = Files.readString(Tool.root().resolve("docs/operating/security.md"));
    int start = page.indexOf("```sh", page.indexOf("# " + heading + "\n")) + "```sh".length();
    return page.substring(start, page.indexOf("```", start));
  }

  @Test
  void the_commands_of_the_manual_work_and_leave_no_secret_behind() throws Exception {
    try (Tool mqctl = new Tool()) {
      // The rest of the test needs the cluster, under the usual name.
      String out = shell(mqctl, script("Users").replaceAll(".*users-guide.*", ""));
      assertTrue(out.contains("user shop lacks the right manage on topic orders"), out);
      assertTrue(out.endsWith("hello"), out);

      String old = mqctl.run("user secret shop").done();
      assertEntriesNeedTheRightToConsume(mqctl, old);
      shell(mqctl, script("Rotate a secret"));
      String secret = mqctl.run("user secret shop").done();
      assertEquals("401 401 401", statuses(mqctl, "-H 'Authorization: Bearer " + old + "'"));
      assertEquals("200 200 200", statuses(mqctl, "--aws-sigv4 aws:amz:any:mq -u shop:" + secret));

      Path file = mqctl.folder("default").resolve("users.yaml");
      Files.writeString(file, "users: " + secret);
      waitFor("the warning")
          .until(() -> mqctl.run("status").err().contains("keeps its previous users"));
      assertEquals("200 200 200", statuses(mqctl, "-H 'Authorization: Bearer " + secret + "'"));

      String processes =
          ProcessHandle.allProcesses()
              .map(process -> process.info().commandLine().orElse(""))
              .collect(Collectors.joining("\n"));
      String shown =
          processes
              + List.of(
                      "status",
                      "doctor",
                      "logs n1",
                      "events",
                      "explain",
                      "cluster export",
                      "cluster up --dry-run",
                      "user list")
                  .stream()
                  .map(mqctl::run)
                  .toList();
      assertTrue(shown.contains("--users " + file) && shown.contains("users: true"), shown);
      assertFalse(shown.contains(secret) || shown.contains(old), shown);
    }
  }

  private static void assertEntriesNeedTheRightToConsume(Tool mqctl, String shop) throws Exception {
    mqctl.run("topic create wages").done();
    mqctl.run("put wages plenty").done();

    waitFor("the entry")
        .until(() -> mqctl.run("entries").out(), said -> said.contains("put plenty"));
    String shown = runWith(mqctl, "MQ_TOKEN", shop, "entries -n 30 -o json");
    assertTrue(shown.contains("hello") && !shown.matches("(?s).*(plenty|wages).*"), shown);
  }

  /** Returns the status with which each node answers curl. */
  static String statuses(Tool mqctl, String options) throws Exception {
    return shell(
        mqctl,
        "for url in %s; do curl -s -o /dev/null -w '%%{http_code} ' %s $url/status; done"
            .formatted(String.join(" ", state(mqctl).clientUrls()), options));
  }

  @Test
  void a_cluster_is_open_to_all_only_on_request_and_says_so_until_it_has_users() throws Exception {
    try (Tool mqctl = new Tool()) {
      Path file = Files.writeString(mqctl.state().resolve("open.yaml"), "nodes: [{ip: 0.0.0.0}]\n");
      Tool.Ended refused = mqctl.run("cluster up -f " + file);
      assertTrue(refused.status() != 0 && refused.err().contains("MQ_OPEN"), refused.toString());
      shell(mqctl, "MQ_OPEN=true mqctl cluster up -f " + file);
      mqctl.run("restart n1").done();
      for (String command : List.of("status", "doctor", "logs n1")) {
        waitFor(command)
            .until(() -> mqctl.run(command).toString(), said -> said.contains("is open to all: "));
      }

      Tool.Ended added = mqctl.run("cluster up --users");
      assertEquals(0, added.status(), added.toString());
      assertTrue(added.err().contains("Restarted n1"), added.toString());
      assertFalse(mqctl.run("cluster up --users").err().contains("Restarted"));
      Tool.Ended replaced = mqctl.run("cluster up --users " + file);
      assertTrue(replaced.err().contains("runs with another file of users"), replaced.toString());

      assertEquals(2, mqctl.written("default").number("version"), "older releases must refuse it");
      assertEquals("401", statuses(mqctl, ""));
      assertEquals("", mqctl.run("cluster up").err().replaceFirst("Clients and AWS.*\n", ""));

      Path backup = mqctl.state().resolve("saved.backup");
      mqctl.run("cluster backup " + backup).done();
      mqctl.run("cluster up -n 1 --name restored --from " + backup).done();
      String restored = mqctl.clientUrls("restored").getFirst();
      assertEquals(
          "401", shell(mqctl, "curl -s -o /dev/null -w '%{http_code}' " + restored + "/v1/topics"));
    }
  }

  @Test
  void keys_and_certificates_work_on_every_node_and_a_removed_user_on_none() throws Exception {
    RequiredProgram.requirePythonModule("/usr/bin/python3", "boto3");
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up --tls --users").done();
      String secret = mqctl.run("user add shop --produce orders").done();
      mqctl.run("user add billing --consume orders --no-secret").done();
      mqctl.run("tls issue billing").done();
      mqctl.run("topic create orders").done();
      Path tls = mqctl.folder("default").resolve("tls");
      String urls = String.join(" ", state(mqctl).clientUrls());
      Path script = Files.writeString(mqctl.state().resolve("boto.py"), BOTO);

      assertEquals(
          "paid AccessDenied AccessDenied SignatureDoesNotMatch InvalidClientTokenId\n"
              .repeat(3)
              .strip(),
          shell(mqctl, "/usr/bin/python3 %s %s %s %s".formatted(script, tls, secret, urls)));

      mqctl.run("put orders unpaid").done();
      String curl =
          """
          cd %s
          for url in %s; do for path in v1/topics/orders/messages topic message/other; do
            curl -sL -o /dev/null -w '%%{http_code} ' --cacert ca.pem --cert clients/billing.pem --key clients/billing.key $url/$path
          done; done
          """
              .formatted(tls, urls);
      // These requests change nothing, and get 503 during an election.
      String served =
          waitFor("a leader").until(() -> shell(mqctl, curl), said -> !said.contains("503"));
      assertEquals("200 200 403 ".repeat(3).strip(), served);
      mqctl.run("user remove billing").done();
      assertEquals("401 ".repeat(9).strip(), shell(mqctl, curl));
    }
  }

  static ClusterState state(Tool mqctl) {
    return new ClusterFolder(mqctl.folder("default")).read().orElseThrow();
  }
}
