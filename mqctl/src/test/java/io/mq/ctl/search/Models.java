package io.mq.ctl.search;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.os.disk.DiskError;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.search.Model.Effect;
import io.mq.ctl.search.Model.Occasion;
import io.mq.ctl.search.model.FaultVariant;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Topology;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Models of the kinds of bugs that people report, in systems with the costs that real ones have.
 */
public final class Models {

  private static final String THREE = "n1 n2 n3";

  private Models() {}

  /** Returns new models, each with one bug. */
  static List<Model> all() {
    return Stream.of(
            smallPrograms(),
            applications(),
            realOutages(),
            servers(),
            catchUps(),
            diskErrors(),
            hardships())
        .flatMap(List::stream)
        .toList();
  }

  public static Model named(String name) {
    return all().stream().filter(model -> model.name.equals(name)).findFirst().orElseThrow();
  }

  /** A server with a log, under a quick test that waits out any outage. */
  private static Model small(String name, int nodes) {
    Model model = new Model(name, 150).nodes(nodes);
    String last = "n" + nodes;
    return model
        .with(it -> it.processors = 0.8) // Its test starts an interpreter several times a second.
        .at("n1", 20, "reply ADD on 7000 to client")
        .at("n1", 150, "reply READ on 7000 to client")
        .at(last, 20, "write log after sync", "sync log after write")
        .at(last, Occasion.RESTART, 0, 0, List.of("sync log after start", "sync . after start"));
  }

  private static Model snapshots(Model model, String nodes, long periodMillis) {
    return model.at(
        nodes,
        periodMillis,
        "create snap.tmp after rename",
        "write snap.tmp after create",
        "sync snap.tmp after write",
        "rename snap.tmp after sync",
        "unlink #.seg after sync");
  }

  private static boolean isLuckyCrash(Model.Hit hit, Random random, double probability) {
    return hit.spot().isEmpty()
        && hit.stops()
        && hit.node().equals("n1")
        && random.nextDouble() < probability;
  }

  private static Model commitThenPublish(String name) {
    return small(name, 2)
        .at(
            "n1",
            30,
            "write orders after sync",
            "sync orders after write",
            "request PUBLISH on 7000 to n2")
        .at("n2", 30, "reply PUBLISH on 7000 to n1")
        .bug(
            Effect.DAMAGE,
            (hit, _, random) ->
                hit.crashesAt("request PUBLISH") || isLuckyCrash(hit, random, 0.05));
  }

  private static Model ackBeforeStore(String name) {
    return small(name, 1)
        .bug(
            Effect.DAMAGE,
            (hit, _, random) -> hit.crashesAt("write log") || isLuckyCrash(hit, random, 0.2));
  }

  private static Model renameBeforeSync(String name) {
    return snapshots(small(name, 1), "n1", 1_500)
        .bug(Effect.DAMAGE, (hit, _, _) -> hit.is(Outage.POWER_LOSS, "sync snap"));
  }

  private static Model failedCompensation(String name) {
    return small(name, 3)
        .at(
            "n1",
            30,
            "request POST /reservations on 7000 to n2",
            "request POST /charges on 7000 to n3")
        .at("n1", 150, "request POST /releases on 7000 to n2")
        .at(
            "n2",
            30,
            "write entries after sync",
            "sync entries after write",
            "reply POST /reservations on 7000 to n1")
        .bug(Effect.WRONG_ONCE, (hit, _, _) -> hit.is(Outage.RESET, "request POST /releases"));
  }

  private static List<Model> smallPrograms() {
    return List.of(
        commitThenPublish("commit, then publish"),
        ackBeforeStore("answer before store"),
        renameBeforeSync("rename before sync"),
        small("crash in recovery", 1)
            .at(
                "n1",
                Occasion.RESTART,
                0,
                1,
                List.of("unlink checkpoint after start", "create checkpoint.tmp after start"))
            .bug(Effect.DAMAGE, (hit, _, _) -> hit.crashesAt("create checkpoint.tmp")),
        failedCompensation("failed compensation"),
        small("retried sync", 1)
            .bug(Effect.DAMAGE, (hit, _, _) -> hit.is(Outage.DISK_FAIL, "sync log after write")),
        small("append after torn tail", 1)
            .at("n1", 20, "write log after write")
            .bug(
                Effect.DAMAGE,
                (hit, earlier, _) ->
                    hit.stops()
                        && earlier.stream()
                            .anyMatch(it -> it.is(Outage.KILL, "write log after write"))),
        small("paused lease holder", 3)
            .at(
                "n1 n2",
                40,
                Stream.of("LOCK", "READ", "WRITE", "UNLOCK")
                    .map(it -> "request " + it + " on 7000 to n3")
                    .toArray(String[]::new))
            .at("n3", 40, "reply LOCK on 7000 to n1", "reply WRITE on 7000 to n1")
            .bug(
                Effect.DAMAGE,
                (hit, _, random) ->
                    (hit.is(Outage.PAUSE, "request WRITE") && hit.move().forMillis() > 4_500)
                        || (hit.move().outage() == Outage.SLOW
                            && hit.node().equals("n3")
                            && random.nextDouble() < 0.3)),
        snapshots(small("old snapshot deleted early", 1), "n1", 4_000)
            .bug(
                Effect.EXITS, (hit, _, _) -> hit.crashesAt("rename snap") && hit.occurrence() > 2));
  }

  /** A database and a service in front of it, whose tests fail while either is away. */
  static Model application(String name, long suiteMillis, int replicas) {
    return new Model(name, suiteMillis)
        .service("db", 1, true)
        .service("web", replicas, false)
        .at(
            "n1",
            500,
            "write wal/# after sync",
            "sync wal/# after write",
            "reply INSERT on 5432 to n2")
        .at("n1", Occasion.RESTART, 0, 1, numbered("sync base/%s after start", 12))
        .at("n2", Occasion.FIRST_USE, 0, 0, numbered("request HELLO%s on 5432 to n1", 5))
        .at("n2", suiteMillis, "request INSERT on 5432 to n1", "reply POST /orders on 80 to client")
        .with(it -> it.failsInOutage = true)
        .with(it -> it.topology = uncalled(it.services.subList(1, it.services.size())))
        .with(it -> it.startMillis = 8_000)
        .with(it -> it.restartMillis = 2_000);
  }

  private static List<Model> applications() {
    return List.of(
        application("exits when its database restarts, slow suite", 25_000, 1)
            .with(it -> it.startMillis = 30_000)
            .bug(Effect.EXITS, (hit, _, _) -> hit.stops() && hit.node().equals("n1")),
        application("hangs after a reset, slow suite", 25_000, 1)
            .with(it -> it.startMillis = 15_000)
            .bug(
                Effect.DAMAGE,
                (hit, _, _) -> hit.move().outage() == Outage.RESET && hit.node().equals("n1")),
        application("often takes no task after a restart", 2_000, 1)
            .bug(
                Effect.DAMAGE,
                (hit, _, random) ->
                    hit.stops() && hit.node().equals("n1") && random.nextDouble() < 0.25),
        application("exits 15 s after a cut", 1_000, 1)
            .with(it -> it.effectMillis = 15_000)
            .bug(
                Effect.EXITS,
                (hit, _, _) ->
                    hit.move().outage() == Outage.CUT_OFF
                        && hit.node().equals("n1")
                        && hit.move().isWhole()),
        application("gives up after 10 s", 1_000, 1)
            .bug(
                Effect.DAMAGE,
                (hit, _, _) ->
                    hit.stops() && hit.node().equals("n1") && hit.move().forMillis() > 10_000),
        application("five replicas, exits on a slow database", 5_000, 5)
            .bug(
                Effect.EXITS,
                (hit, _, _) -> hit.move().outage() == Outage.SLOW && hit.node().equals("n1")),
        application("five replicas, exits when it is slow itself", 1_000, 5)
            .with(it -> it.processors = 1.5)
            .bug(
                Effect.EXITS,
                (hit, _, _) -> hit.move().outage() == Outage.SLOW && !hit.node().equals("n1")),
        application("stops taking jobs after a pause, patient tests", 1_000, 1)
            .with(it -> it.failsInOutage = false)
            .bug(
                Effect.DAMAGE,
                (hit, _, _) -> hit.move().outage() == Outage.PAUSE && hit.node().equals("n1")),
        application("charges twice, patient tests", 1_000, 1)
            .with(it -> it.failsInOutage = false)
            .bug(
                Effect.WRONG_ONCE,
                (hit, _, random) ->
                    hit.is(Outage.RESET, "reply INSERT")
                        || (hit.spot().isEmpty()
                            && hit.move().outage() == Outage.RESET
                            && random.nextDouble() < 0.3)));
  }

  static Topology uncalled(List<Service> services) {
    return new Topology(
        services.stream().map(Service::node).toList(),
        List.of(),
        List.of(),
        List.of(),
        false,
        List.of(),
        List.of());
  }

  private static Model.Trigger onDb(Outage... outages) {
    return (hit, _, _) ->
        hit.node().equals("n1")
            && hit.move().isWhole()
            && List.of(outages).contains(hit.move().outage());
  }

  /** The triggers of public reports that a plain restart lacks. */
  private static List<Model> realOutages() {
    return List.of(
        application("waits on a dead connection", 1_000, 1)
            .bug(Effect.DAMAGE, onDb(Outage.VANISH, Outage.POWER_LOSS)),
        application("keeps an old address, slow suite", 20_000, 1)
            .bug(Effect.DAMAGE, onDb(Outage.NEW_ADDRESS)),
        application("never connects after a late start", 5_000, 1)
            .bug(Effect.DAMAGE, onDb(Outage.LATE_START)),
        application("exits after a minute of silence", 1_000, 1)
            .bug(Effect.EXITS, onDb(Outage.LONG_CUT)),
        application("exits after a reset, tests pass once", 10_000, 1)
            .with(it -> it.passesOnce = true)
            .bug(Effect.EXITS, onDb(Outage.RESET)),
        application("sends a command again after a kill", 300, 1)
            .with(it -> it.speaksHttp = true)
            .bug(
                Effect.WRONG_ONCE,
                (hit, earlier, _) ->
                    hit.crashesAt("sync wal")
                        || (hit.move().isWhole()
                            && hit.move().outage() == Outage.KILL
                            && hit.node().equals("n1")
                            && earlier.isEmpty())),
        application("loses a connection of its pool to each reset", 300, 1)
            .bug(
                Effect.DAMAGE,
                (hit, earlier, _) ->
                    hit.is(Outage.RESET, "request INSERT")
                        && earlier.reversed().stream()
                                .takeWhile(it -> !it.stops())
                                .filter(it -> it.is(Outage.RESET, "request INSERT"))
                                .count()
                            >= 9),
        application("breaks when a request times out", 1_000, 1)
            .bug(
                Effect.DAMAGE,
                (hit, _, _) ->
                    hit.move().outage() == Outage.HANG && hit.move().forMillis() > 15_000),
        application("charges twice, ordinary tests", 300, 1)
            .with(it -> it.speaksHttp = true)
            .bug(
                Effect.WRONG_ONCE,
                (hit, _, _) ->
                    hit.is(Outage.RESET, "reply INSERT")
                        || (hit.spot().isEmpty() && hit.move().outage() == Outage.RESET)));
  }

  /** A server under a built-in workload. Most of its points are ordinary, and harmless. */
  private static Model server(String name, int nodes, long snapshotMillis) {
    String all = nodes == 1 ? "n1" : THREE;
    Model model =
        new Model(name, 0)
            .nodes(nodes)
            .at(
                all,
                10,
                "write wal/#.wal after sync",
                "sync wal/#.wal after write",
                "reply POST on 2379 to client")
            .at(all, Occasion.WORK, 100, 1, numbered("write db/%s after write", 8))
            .at(all, 100, "sync db after write")
            .at(all, Occasion.RESTART, 0, 1, numbered("sync data/%s after start", 10))
            .with(it -> it.elects = nodes > 1)
            .with(it -> it.processors = nodes > 1 ? 0.8 : 0.5)
            .with(it -> it.startMillis = 3_000 + 1_000L * nodes)
            .with(it -> it.restartMillis = 1_200);
    return snapshots(model, all, snapshotMillis);
  }

  private static void phantoms(Model model) {
    for (int i = 1; i <= 5; i++) {
      model.at(
          "n1",
          Occasion.PHANTOM,
          i * 12_000L,
          1,
          List.of("sync log.a" + (char) ('a' + i) + " after write"));
    }
  }

  private static List<Model> servers() {
    return List.of(
        server("answers before it logs", 1, 3_000)
            .bug(
                Effect.DAMAGE,
                (hit, _, random) ->
                    hit.crashesAt("write wal")
                        && hit.is(FaultVariant.USUAL, "write wal")
                        && random.nextDouble() < 0.9),
        server("crash in recovery, after a scan of many files", 1, 3_000)
            .at("n1", Occasion.RESTART, 0, 1, numbered("unlink first/%s after start", 26))
            .at("n1", Occasion.RESTART, 0, 1, numbered("create second/%s after start", 26))
            .at("n1", Occasion.RESTART, 0, 1, List.of("write wal/#.wal after sync"))
            .bug(
                Effect.EXITS,
                (hit, _, _) ->
                    hit.crashesAt("write wal")
                        && hit.spot().orElseThrow().occasion() == Occasion.RESTART),
        server("empty newest log", 1, 12_000)
            .with(it -> it.restartMillis = 3_000)
            .with(Models::phantoms)
            .at("n1", 12_000, "write log.# after create")
            .bug(Effect.EXITS, (hit, _, _) -> hit.crashesAt("write log.#")),
        server("old snapshot deleted early, in rounds", 1, 3_000)
            .bug(Effect.EXITS, (hit, _, _) -> hit.crashesAt("rename snap") && hit.occurrence() > 2),
        server("segment removed before its copy is synced", 1, 6_000)
            .with(it -> it.lostAgeMillis = 12_000)
            .bug(Effect.DAMAGE, (hit, _, _) -> hit.is(Outage.POWER_LOSS, "unlink #.seg")),
        server("trusts a log that it never synced", 1, 3_000)
            .bug(
                Effect.DAMAGE,
                (hit, earlier, _) ->
                    hit.move().outage() == Outage.POWER_LOSS
                        && !earlier.isEmpty()
                        && earlier.getLast().is(Outage.KILL, "sync wal")),
        server("stale leader after a long cut", 3, 3_000)
            .bug(
                Effect.DAMAGE,
                (hit, _, _) ->
                    hit.move().outage() == Outage.CUT_OFF && hit.move().forMillis() > 10_000));
  }

  /** Three nodes that catch up in about as many steps as etcd does. */
  private static Model replicas(String name) {
    return server(name, 3, 3_000)
        .at(THREE, Occasion.CATCH_UP, 0, 1, numbered("write received/%s after start", 14));
  }

  /** Clusters whose bug is in the code with which a node catches up. */
  private static List<Model> catchUps() {
    return List.of(
        replicas("crash while installing a snapshot")
            .at(
                THREE,
                Occasion.CATCH_UP,
                0,
                1,
                List.of(
                    "sync received.tmp after write",
                    "rename received.tmp after sync",
                    "write state after rename"))
            .bug(Effect.EXITS, (hit, _, _) -> hit.crashesAt("write state")),
        replicas("received snapshot has the name of a routine one")
            .at(
                THREE,
                Occasion.CATCH_UP,
                0,
                1,
                List.of("create snap.tmp after rename", "write snap.tmp after create"))
            .bug(
                Effect.EXITS,
                (hit, _, _) -> hit.crashesAt("create snap.tmp") && hit.isCatchingUp()),
        replicas("catch-up without syncs")
            .at(THREE, Occasion.CATCH_UP, 0, 4 << 20, List.of("write wal/#.wal after sync"))
            .bug(
                Effect.DAMAGE,
                (hit, _, _) ->
                    hit.is(Outage.POWER_LOSS, "write wal")
                        && hit.spot().orElseThrow().occasion() == Occasion.CATCH_UP));
  }

  /** Servers that handle a failed sync or a full disk wrongly. */
  private static List<Model> diskErrors() {
    return List.of(
        server("deletes what a failed sync has left readable", 1, 3_000)
            .bug(
                Effect.EXITS, (hit, _, _) -> hit.hasError(DiskError.SYNC_KEEPS_BYTES, "sync snap")),
        server("a retry mends a failed sync", 1, 3_000)
            .bug(
                Effect.DAMAGE,
                (hit, _, _) ->
                    hit.is(FaultVariant.KEEPS_BYTES, "sync snap")
                        || hit.is(FaultVariant.DROPS_BYTES, "sync snap")),
        server("empty snapshot on a disk that stays full", 1, 3_000)
            .bug(Effect.EXITS, (hit, _, _) -> hit.hasError(DiskError.STAYS_FULL, "write snap")),
        server("checkpoint retried once a minute", 1, 3_000)
            .at("n1", 60_000, "sync table after write", "rename control after sync")
            .bug(
                Effect.DAMAGE,
                (hit, _, _) -> hit.is(FaultVariant.DROPS_BYTES_AND_RUNS_ON, "sync table")),
        server("full disk in a compaction every 12 s", 1, 3_000)
            .at("n1", 12_000, "create table.tmp after sync", "write table.tmp after create")
            .bug(Effect.EXITS, (hit, _, _) -> hit.is(Outage.DISK_FULL, "write table.tmp")),
        server("damage that shows at the next start", 3, 3_000)
            .bug(
                Effect.EXITS,
                (hit, earlier, _) ->
                    hit.move().outage() == Outage.POWER_LOSS
                        && hit.spot().isEmpty()
                        && earlier.stream()
                            .anyMatch(it ->
                                it.node().equals(hit.node())
                                    && it.is(Outage.DISK_FULL, "write snap"))),
        server("retried sync among the many of a checkpoint", 1, 3_000)
            .at("n1", Occasion.WORK, 4_000, 1, numbered("sync state/%s after sync", 12))
            .with(it ->
                it.spots.add(
                    new Model.Spot(
                        List.of("n1"),
                        new Point("sync table after write", true, false, 1, 30_000),
                        Occasion.WORK,
                        4_000)))
            .bug(
                Effect.DAMAGE,
                (hit, _, _) -> hit.is(FaultVariant.DROPS_BYTES_AND_RUNS_ON, "sync table")));
  }

  /** What makes a correct system look broken. Their fixed twins are the test of false alarms. */
  private static List<Model> hardships() {
    return List.of(
        commitThenPublish("a test that fails once in 20 runs").with(it -> it.flakiness = 0.05),
        renameBeforeSync("a test that fails once in 100 runs").with(it -> it.flakiness = 0.01),
        failedCompensation("a test that fails once in 500 runs").with(it -> it.flakiness = 0.002),
        renameBeforeSync("a suite that cannot run twice at once").with(it -> it.collisions = 0.5),
        failedCompensation("a suite whose runs seldom collide").with(it -> it.collisions = 0.02),
        application("a client that needs 183 s to notice silence", 1_000, 1)
            .with(it -> it.noticeMillis = 183_000)
            .bug(Effect.EXITS, onDb(Outage.PAUSE)),
        ackBeforeStore("a busy machine").with(it -> it.otherLoad = 6));
  }

  private static List<String> numbered(String pattern, int count) {
    return IntStream.range(0, count).mapToObj(i -> pattern.formatted((char) ('a' + i))).toList();
  }
}
