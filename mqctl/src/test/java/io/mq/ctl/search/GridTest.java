package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.system.Need;
import io.mq.ctl.chaos.system.Offers;
import io.mq.ctl.chaos.system.SystemUnderTest.Traits;
import io.mq.ctl.point.Point;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Which cells a search has. */
class GridTest {

  private static final Offers PLAIN = Offers.of(Need.PROCESSES, Need.PAUSE, Need.NETWORK);
  private static final Offers SANDBOX = PLAIN.with(Need.SANDBOX, Need.DISKS);
  private static final List<Service> SERVICES =
      List.of(
          new Service(new NodeId(1), "db", "db", "db", true, true),
          new Service(new NodeId(2), "web-1", "web", "web-1", false, true),
          new Service(new NodeId(3), "web-2", "web", "web-2", false, true));

  private static Grid grid(int nodes, Offers offers, boolean keepsData) {
    return new Grid(SERVICES.subList(0, nodes), new Traits(nodes, offers, keepsData));
  }

  private static String cells(Grid grid, String only, String skip) {
    return grid.cells(new Selection(words(only), words(skip))).stream()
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
  void names_of_points_choose_among_points_and_leave_out_the_table() {
    Point sync = Point.named("sync wal/#.log after write");
    Selection chosen = new Selection(words("sync wal/*"), words("kill before sync *,web"));

    assertEquals("", cells(grid(3, SANDBOX, true), "sync wal/*", ""));
    assertTrue(chosen.includes(SERVICES.getFirst(), "disk-fail", sync));
    assertFalse(chosen.includes(SERVICES.getFirst(), "kill", sync));
    assertFalse(chosen.includes(SERVICES.getLast(), "disk-fail", sync));
    assertFalse(chosen.includes(SERVICES.getFirst(), "pause", Point.named("sync . after rename")));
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
  void a_service_is_cut_off_from_the_other_services_and_from_the_tests() {
    Cell cell = Cell.untried("db", Outage.CUT_OFF);

    assertEquals(List.of("isolate db", "client-cut db"), faults(grid(3, SANDBOX, true), cell));
    assertEquals(List.of("client-cut db"), faults(grid(1, SANDBOX, true), cell));
    assertEquals(List.of("isolate db"), faults(grid(3, PLAIN, true), cell));
  }

  @Test
  void a_reset_lets_requests_in_so_that_a_waiting_consumer_meets_it() {
    assertEquals(
        List.of("reset db {direction=out}", "lost-reply db"),
        faults(grid(3, SANDBOX, true), Cell.untried("db", Outage.RESET)));
  }

  private static List<String> faults(Grid grid, Cell cell) {
    return grid.schedule(cell, Pace.of(100, 0)).faults().stream()
        .map(PlannedFault::describe)
        .toList();
  }
}
