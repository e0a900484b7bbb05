package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.junit.MqCluster;
import io.mq.junit.Node;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Docker Swarm and Compose give nodes names that {@link URI} does not take for hosts. */
class NodeNamesIT {

  @Test
  void followers_forward_sqs_to_a_leader_with_an_underscore_in_its_name(@TempDir Path folder)
      throws Exception {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost stack_mq\n");
    Path file =
        Files.writeString(folder.resolve("nodes.yaml"), "nodes: [{ip: stack_mq}, {ip: stack_mq}]");
    try (MqCluster cluster =
            TestClusters.fromFile(file).withEnv("MQ_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts);
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (Node node : cluster.start().nodes()) {
        URI list = URI.create("http://127.0.0.1:" + node.port() + "/?Action=ListQueues");
        HttpResponse<String> response =
            waitFor("the end of an election")
                .until(
                    () ->
                        http.send(
                            HttpRequest.newBuilder(list).build(),
                            HttpResponse.BodyHandlers.ofString()),
                    it -> it.statusCode() != 503);

        assertEquals(200, response.statusCode(), response.body());
      }
    }
  }
}
