package io.mq.ctl.cluster.doctor;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.PeerPortFinder;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.ctl.cluster.host.SupervisorClient;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.HttpResponse;
import io.mq.shared.client.NoResponseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts the program of a cluster file, asks it for a few things, and finds its peers_dial. */
public final class ProgramChecks {

  private static final long START_MILLIS = 30_000;
  private static final long ANSWER_MILLIS = 5_000;

  private ProgramChecks() {}

  /** Checks a program in temporary clusters, one for each setting of {@code peers_dial}. */
  public static List<CheckResult> run(Clusters clusters, ClusterFile file, OtherProgram program) {
    List<CheckResult> results = new ArrayList<>();
    List<PeerPort> ports = new ArrayList<>(List.of(program.peersDial()));
    List.of(PeerPort.values()).stream().filter(port -> !ports.contains(port)).forEach(ports::add);
    for (PeerPort port : ports) {
      String name =
          clusters.unusedName("doctor-" + ProcessHandle.current().pid() + "-" + port.word());
      String setting = "peers_dial: " + port.word();
      try {
        Optional<ClusterFile> settings =
            Optional.of(file.temporary().with(Fields.PEERS_DIAL, port));
        Cluster cluster =
            clusters.up(name, settings, Optional.empty(), START_MILLIS, Progress.NONE);
        // A start sends no requests, so it finds only a port that the nodes use by themselves.
        boolean isFoundAtStart =
            port == PeerPort.PORT && PeerPortFinder.isNeeded(file) && PeerPortFinder.fits(cluster);
        if (results.stream().noneMatch(result -> result.check().equals("put"))) {
          results.addAll(answers(cluster));
        }
        if (file.nodes().size() == 1) {
          results.add(CheckResult.ok("network", "a single node has no peers"));
          return results;
        }
        if (SupervisorClient.carriesPeers(cluster.state())) {
          results.add(
              port == program.peersDial() || isFoundAtStart
                  ? CheckResult.ok("network", setting + " fits: network faults take effect")
                  : CheckResult.problem(
                      "network", "network faults take no effect", "write " + setting));
          return results;
        }
      } catch (ClusterException e) {
        // Nodes that exit do so with any peers_dial, which can only keep them from meeting.
        if (results.isEmpty() && e.kind() != ClusterException.Kind.UNREACHABLE) {
          results.add(
              CheckResult.problem("start", e.getMessage(), "make the command start a node"));
          return results;
        }
        results.add(CheckResult.warning("start", "with " + setting + ": " + e.getMessage(), ""));
      } finally {
        clusters.discard(name);
      }
    }
    if (results.stream().anyMatch(result -> result.check().equals("start"))) {
      results.add(
          CheckResult.problem(
              "network",
              "not tested with every peers_dial: the cluster did not start",
              "see the lines above"));
      return results;
    }
    results.add(
        CheckResult.problem(
            "network",
            "no peers_dial fits: the nodes connect around the proxies",
            "make the program use the addresses in {config}"));
    return results;
  }

  /** Returns how the leader answers. */
  private static List<CheckResult> answers(Cluster cluster) {
    String url = cluster.leader().node().clientUrl();
    Map<String, HttpRequest> requests = new LinkedHashMap<>();
    requests.put("create topic", HttpRequest.json("PUT", "/topic", "{\"topic\":\"t\"}"));
    requests.put(
        "put", HttpRequest.json("PUT", "/message", "{\"topic\":\"t\",\"message\":\"hello\"}"));
    requests.put("get", HttpRequest.of("GET", "/message/t"));
    requests.put("get from empty topic", HttpRequest.of("GET", "/message/t"));
    List<CheckResult> results = new ArrayList<>();
    try (Http http = new Http((int) ANSWER_MILLIS, 1)) {
      for (Map.Entry<String, HttpRequest> each : requests.entrySet()) {
        boolean expected = !each.getKey().endsWith("empty topic");
        HttpResponse answer = http.send(url, each.getValue(), ANSWER_MILLIS);
        String found = answer.status() + " " + answer.body().strip();
        results.add(
            answer.isSuccess() == expected
                ? CheckResult.ok(each.getKey(), found)
                : CheckResult.problem(
                    each.getKey(), found, "answer {\"success\":" + expected + "}"));
      }
    } catch (NoResponseException e) {
      results.add(CheckResult.problem("answers", e.getMessage(), ""));
    }
    return results;
  }
}
