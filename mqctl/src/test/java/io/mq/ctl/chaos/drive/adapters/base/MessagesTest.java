package io.mq.ctl.chaos.drive.adapters.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.checker.workload.Call;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.shared.history.Values;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessagesTest {

  private static Call call(String workload, String f) {
    return Workloads.named(workload).call(f).orElseThrow();
  }

  private static JsonObject body(String fields) throws IOException {
    return Json.parse("{" + fields.replace('\'', '"') + "}");
  }

  @Test
  void client_programs_get_every_key_and_nodes_only_those_of_registers_and_locks()
      throws IOException {
    Request cas = new Request(call("lin-kv", "cas"), "k2", List.of(3L, 4L));
    Request add = new Request(call("broadcast", "add"), "broadcast", 7L);
    Request acquire = new Request(call("lock", "acquire"), "k2", null);

    assertEquals(body("'type':'cas','key':'k2','from':3,'to':4").fields(), Messages.toClient(cas));
    assertEquals(body("'type':'cas','key':2,'from':3,'to':4").fields(), Messages.toNode(cas));
    assertEquals(
        body("'type':'broadcast','key':'broadcast','message':7").fields(), Messages.toClient(add));
    assertEquals(body("'type':'broadcast','message':7").fields(), Messages.toNode(add));
    assertEquals(body("'type':'acquire','key':2").fields(), Messages.toNode(acquire));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          lin-kv     | read       | 'value':'7'       | 7     | "7"
          g-counter  | final-read | 'value':'-7'      | -7    | "-7"
          g-set      | read       | 'value':['1',2]   | [1,2] | ["1",2]
          unique-ids | generate   | 'id':'7'          | "7"   | "7"
          """)
  void only_client_programs_may_return_stored_numbers_as_text(
      String workload, String f, String fields, String ofClient, String ofNode) throws IOException {
    assertEquals(
        ofClient, Values.json(Messages.fromClient(call(workload, f), "n1", body(fields)).value()));
    assertEquals(
        ofNode, Values.json(Messages.fromNode(call(workload, f), "n1", body(fields)).value()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          broadcast | 'type':'read_ok','messages':null,'msg_id':3 | none
          broadcast | 'type':'error','code':11,'more':1           | none
          broadcast | 'type':'read','messages':[]                 | its type must be read_ok or error
          broadcast | 'type':'read_ok','value':[]                 | the field messages is missing
          broadcast | 'type':'read_ok','messages':{}              | messages must be a list
          g-counter | 'type':'read_ok','value':1.0                | value must be a whole number
          g-counter | 'type':'read_ok','value':1,'key':1          | Maelstrom allows no field key there
          g-counter | 'type':'read_ok','value':1,'msg_id':null    | msg_id must be a whole number, or be left out
          """)
  void answers_of_nodes_must_fit_the_schemas_of_maelstrom(
      String workload, String fields, String problem) throws IOException {
    assertEquals(problem, Messages.malformed(call(workload, "read"), body(fields)).orElse("none"));
  }
}
