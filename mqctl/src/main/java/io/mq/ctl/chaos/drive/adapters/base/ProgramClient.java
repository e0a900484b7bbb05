package io.mq.ctl.chaos.drive.adapters.base;

import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.checker.workload.ClientFeature;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.os.sidecar.ClientProgram;
import io.mq.shared.history.Operation;
import java.io.IOException;

/**
 * A client program that always uses the same address, as applications do.
 *
 * @param address the name of the address in the program's requests
 * @param node the node at this address, or null if several share it
 */
public record ProgramClient(ClientProgram program, String address, String node) implements Client {

  @Override
  public Reply invoke(Request request, int timeoutMillis) {
    try {
      return Messages.fromClient(
          request.call(),
          node,
          program.request(address, Messages.toClient(request), timeoutMillis));
    } catch (IOException e) {
      return new Reply(Operation.Outcome.UNKNOWN, null, node, 0, e.getMessage());
    }
  }

  @Override
  public boolean supports(ClientFeature feature) {
    return program.supports(feature.word());
  }

  @Override
  public void close() {
    program.close();
  }
}
