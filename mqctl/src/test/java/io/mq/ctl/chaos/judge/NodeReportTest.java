package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeReportTest {

  private static final String HEADER = "{'events':1,'nodes':['n1','n2']}";

  @TempDir Path path;

  private List<String> read(List<FaultEvent> faults, String... lines) throws IOException {
    RunFolder folder = new RunFolder(path);
    Files.writeString(
        folder.events(), (HEADER + "\n" + String.join("\n", lines)).replace('\'', '"'));
    return NodeReport.read(folder.readEvents(), faults).stream()
        .map(report ->
            "%d %s %s %s %d %s"
                .formatted(
                    report.nanos(),
                    report.node(),
                    report.condition().word(),
                    report.role(),
                    report.term(),
                    report.leader()))
        .toList();
  }

  @Test
  void a_killed_node_is_down_from_the_fault_on_although_polls_notice_it_later() throws IOException {
    List<FaultEvent> kill = List.of(new FaultEvent(7, 50, 3, "kill", "killed", "n2 n1"));

    List<String> reports =
        read(
            kill,
            "{'time':40,'node':'n1','condition':'up','role':'LEADER','term':2}",
            "{'time':60,'node':'n1','condition':'up','role':'LEADER','term':2}",
            "{'time':90,'node':'n1','condition':'down'}");

    assertEquals(List.of("0 n1 up leader 2 ", "50 n1 down leader 2 "), reports);
  }

  @Test
  void followers_that_name_no_leader_follow_the_one_of_their_term() throws IOException {
    List<String> reports =
        read(
            List.of(),
            "{'time':-5,'node':'n1','role':'LEADER','term':2,'leader':null}",
            "{'time':30,'node':'n2','role':'FOLLOWER','term':2,'leader':null}");

    assertEquals(List.of("-5 n1 up leader 2 ", "0 n2 up follower 2 n1"), reports);
  }
}
