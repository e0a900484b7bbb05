package io.mq.ctl.search.drive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.Offers;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.search.loop.Cell;
import io.mq.ctl.search.loop.Conclusions;
import io.mq.ctl.search.loop.Loop;
import io.mq.ctl.search.model.FaultVariant;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Selection;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.order.Lanes;
import io.mq.ctl.support.ClusterException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which cells a search has. */
class GridTest {

  private static final Offers PLAIN = Offers.of(Need.PROCESSES, Need.PAUSE, Need.NETWORK);
  private static final Offers SANDBOX = PLAIN.with(Need.SANDBOX, Need.DISKS);
  private static final Set<Outage> WITHOUT_DISK =
      Stream.of(Outage.values()).filter(it -> !it.needsDisk()).collect(Collectors.toSet());
  private static final List<Service> NODES =
      List.of(
          new Service("n1", "db", "db", "db", true, Set.of(Outage.values()), false),
          new Service("n2", "web-1", "web", "web-1", true, WITHOUT_DISK, false),
          new Service("n3", "web-2", "web", "web-2", true, WITHOUT_DISK, false));

  private static Grid grid(int nodes, Offers offers, boolean keepsData) {
    return Grid.of(
        new Nodes(NODES.subList(0, nodes), false, true),
        new Traits(nodes, offers, keepsData),
        Layout.Load.TESTS,
        false);
  }

  private static String cells(Grid grid, String only, String skip) {
    Selection selection = grid.check(new Selection(words(only), words(skip)));
    Options options = new Options(selection, 0, 0, 1, 0, 0, false);
    return new Loop(grid.layout(), options, new Lanes.Capacity(1, true), Conclusions.START)
        .progress().cells().stream()
            .sorted(Comparator.comparing(Cell::outage))
            .map(Cell::name)
            .collect(Collectors.joining(" "));
  }

  private static List<String> words(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
  }

  @Test
  void options_choose_services_faults_and_single_cells() {
    Grid grid = grid(3, SANDBOX, true);

    assertEquals("web-1:kill web-2:kill", cells(grid, "web,kill", ""));
    assertEquals("db:kill web-2:slow", cells(grid, "db,kill,web-2:slow", ""));
    assertEquals("db:kill web-2:kill db:slow", cells(grid, "kill,db:slow", "web-1"));
    assertEquals("db:pause", cells(grid, "kill,pause", "web,db:kill"));
  }

  @Test
  void a_name_that_matches_nothing_is_refused_with_the_known_ones() {
    Grid grid = grid(3, SANDBOX, true);

    for (String wrong : List.of("dB", "db:explode", "kill:db", ":", "db,")) {
      String message =
          assertThrows(ClusterException.class, () -> cells(grid, "", wrong)).getMessage();
      assertTrue(message.startsWith("--skip takes a service (db, web, web-1, web-2)"), message);
    }
    assertThrows(ClusterException.class, () -> cells(grid, "web:power-loss", ""));
  }

  @Test
  void a_wrong_fault_gets_the_nearest_outage_that_fits() {
    Grid plain = grid(3, PLAIN, true);

    for (String wrong : List.of("split", "db:disconect", "vansh", "failover", "hang", "lag")) {
      String message =
          assertThrows(ClusterException.class, () -> cells(plain, wrong, "")).getMessage();
      String suggested = message.replaceAll(".*[Dd]id you mean |\\?$", "");
      assertTrue(cells(plain, suggested, "").contains("db:" + suggested), message);
    }
  }

  @Test
  void names_of_points_choose_among_points_and_leave_out_the_table() {
    List<Service> services = grid(3, SANDBOX, true).layout().services();
    Point sync = Point.named("sync wal/#.log after write");
    Selection chosen = new Selection(words("sync wal/*"), words("kill before sync *,web"));

    assertEquals("", cells(grid(3, SANDBOX, true), "sync wal/*", ""));
    assertTrue(chosen.includes(services.getFirst(), Outage.DISK_FAIL, sync));
    assertFalse(chosen.includes(services.getFirst(), Outage.KILL, sync));
    assertFalse(chosen.includes(services.getLast(), Outage.DISK_FAIL, sync));
    assertFalse(
        chosen.includes(services.getFirst(), Outage.PAUSE, Point.named("sync . after rename")));
    assertFalse(new Selection(words("db:kill"), words("")).hasPoints());
    assertThrows(ClusterException.class, () -> cells(grid(3, SANDBOX, true), "fsync log", ""));
  }

  @Test
  void only_the_faults_that_fit_are_tried() {
    assertEquals("db:power-loss", cells(grid(3, SANDBOX, true), "power-loss", ""));
    assertEquals("db:kill db:restart db:pause", cells(grid(1, PLAIN, true), "", ""));
    assertEquals("db:pause", cells(grid(1, PLAIN, false), "", ""));
  }

  @Test
  void a_single_node_is_cut_off_only_where_mqctl_carries_the_traffic_of_the_tests() {
    assertEquals("db:cut-off", cells(grid(1, SANDBOX, true), "cut-off", ""));
    assertThrows(ClusterException.class, () -> cells(grid(1, PLAIN, true), "cut-off", ""));
  }

  @Test
  void each_fault_of_a_schedule_is_traced_to_its_move() {
    List<Move> moves =
        List.of(
            Move.ofCell(0, Outage.RESTART, "db", 0).times(2),
            Move.ofCell(0, Outage.CUT_OFF, "leader", 0));
    Task.Script script = new Task.Script(moves, 0, 0, Optional.empty(), 0, false, false);

    assertEquals(
        List.of("restart db", "restart db", "cut-off leader"),
        grid(3, SANDBOX, true).plan(moves, 0, 0).faults().stream()
            .map(PlannedFault::describe)
            .toList());
    assertEquals(List.of(0, 0, 1), Stream.of(0, 1, 2).map(script::moveOf).toList());
  }

  @Test
  void the_form_of_a_disk_error_reaches_its_fault() {
    assertFalse(failedSync(FaultVariant.DROPS_BYTES).contains("cached"));
    assertTrue(failedSync(FaultVariant.KEEPS_BYTES).contains("bytes=cached"));
  }

  private static String failedSync(FaultVariant manner) {
    Move.Aim aim = new Move.Aim("sync log", 1, 0, 1_000, manner);
    Move move = Move.after(0, Outage.DISK_FAIL, "db", 50).before(aim);
    return faults(grid(1, SANDBOX, true), move).getFirst();
  }

  private static List<String> faults(Grid grid, Move move) {
    return grid.plan(List.of(move), 0, 0).faults().stream().map(PlannedFault::describe).toList();
  }

  @Test
  void only_and_skip_take_other_names_of_an_outage_unless_a_service_has_that_name() {
    List<Service> services =
        List.of(new Service("n1", "full-disk", "full-disk", "n1", true, Set.of(), false));
    Selection typed =
        new Selection(
            List.of("full-disk", "full-disk:full-disk", "failed-sync before sync *"),
            List.of("fail-force"));

    assertEquals(
        new Selection(
            List.of("full-disk", "full-disk:disk-full", "disk-fail before sync *"),
            List.of("disk-fail")),
        typed.among(services, Grid::nameInCatalog));
  }

  @Test
  void a_fault_that_is_only_a_part_of_an_outage_is_refused_with_that_outage() {
    Map.of("isolate", "cut-off", "db:delay", "slow", "terminate", "restart")
        .forEach((typed, outage) -> {
          String message =
              assertThrows(ClusterException.class, () -> cells(grid(3, SANDBOX, true), typed, ""))
                  .getMessage();
          assertTrue(message.endsWith("did you mean " + outage + "?"), message);
        });
  }

  @Test
  void a_kill_that_the_cluster_does_not_allow_is_refused_also_beside_a_pause() {
    Grid forgetful = grid(2, PLAIN.with(Need.SANDBOX), false);

    assertEquals(
        "kill does not work on this cluster: it needs keeps_data: true in the cluster file. Change"
            + " that, or leave kill out.",
        assertThrows(ClusterException.class, () -> cells(forgetful, "db:kill,db:pause", ""))
            .getMessage());
    assertEquals("db:pause", cells(forgetful, "db:kill,db:pause", "kill"));
  }

  /** What a cluster file may have or lack. */
  private record Drawn(int nodes, boolean keepsData, boolean isSandboxed, boolean isOfCompose) {
    Grid grid() {
      Offers offers =
          PLAIN
              .withIf(isSandboxed, Need.SANDBOX, Need.PACKETS, Need.NAMES)
              .withIf(keepsData, Need.DATA, Need.DISKS)
              .withIf(isOfCompose, Need.CONTAINERS);
      return GridTest.grid(nodes, offers, keepsData);
    }

    /** Does what a refusal advises. */
    Drawn following(String advice) {
      boolean needsCompose = advice.contains("a compose file");
      return new Drawn(
          advice.contains("more nodes") ? Math.max(2, nodes) : nodes,
          keepsData || needsCompose || advice.contains("keeps_data: true"),
          isSandboxed || needsCompose || advice.contains("sandbox: true"),
          isOfCompose || needsCompose);
    }
  }

  @Test
  void each_named_outage_and_service_is_planned_or_the_refusal_says_what_would_allow_it() {
    Random random = new Random(Long.getLong("seed", 1));
    int planned = 0;
    int mended = 0;
    for (int round = 0; round < 3_000; round++) {
      Drawn cluster =
          new Drawn(1 + random.nextInt(3), random.nextBoolean(), random.nextBoolean(), false);
      List<String> only = drawWords(random, cluster.nodes());
      String skip = random.nextInt(4) == 0 ? "points" : "";
      String story = cluster + " --only " + only + " --skip " + skip;

      Optional<String> refusal = refusal(cluster, only, skip);
      if (refusal.isEmpty()) {
        for (String word : only) {
          assertTrue(isPlanned(word, cluster.grid(), only, skip), story + " drops " + word);
        }
        planned++;
      } else if (!refusal.get().matches(".*(volume of its own|at points|at the points).*")) {
        Optional<String> next = refusal(cluster.following(refusal.get()), only, skip);
        assertFalse(next.equals(refusal), story + " gets useless advice: " + refusal.get());
        mended++;
      }
    }
    assertTrue(planned > 300 && mended > 300, planned + " planned, " + mended + " mended");
  }

  private static List<String> drawWords(Random random, int nodes) {
    List<String> words = new ArrayList<>();
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      String service = NODES.get(random.nextInt(nodes)).name();
      String fault = List.of(Outage.values()).get(random.nextInt(Outage.values().length)).word();
      words.add(
          switch (random.nextInt(8)) {
            case 0 -> fault + " before reply GET /";
            case 1, 2 -> service;
            case 3, 4 -> service + ":" + fault;
            default -> fault;
          });
    }
    return words;
  }

  private static Optional<String> refusal(Drawn cluster, List<String> only, String skip) {
    try {
      var _ = cluster.grid().check(new Selection(only, words(skip)));
      return Optional.empty();
    } catch (ClusterException e) {
      return Optional.of(e.getMessage());
    }
  }

  /** Asks the table of a new search, and the selection about some points that it may meet. */
  private static boolean isPlanned(String word, Grid grid, List<String> only, String skip) {
    Selection selection = grid.check(new Selection(only, words(skip)));
    List<String> trials =
        new ArrayList<>(List.of(cells(grid, String.join(",", only), skip).split(" ")));
    Point reply = Point.named("reply GET /");
    for (Service service : grid.layout().targets()) {
      service.fits().stream()
          .filter(it -> selection.hasPoints() && grid.layout().hasPoints())
          .filter(it -> it.word().matches("kill|restart|pause|reset|power-loss|disk-.*"))
          .filter(it -> selection.includes(service, it, reply))
          .forEach(it -> trials.add(service.cell(it).name()));
    }
    String name = word.split(" ", 2)[0];
    return trials.stream().anyMatch(it -> (":" + it + ":").contains(":" + name + ":"));
  }
}
