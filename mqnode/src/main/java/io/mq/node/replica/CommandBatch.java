package io.mq.node.replica;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.raft.Input;
import io.mq.node.raft.Output;
import io.mq.node.raft.Output.Proposal;
import io.mq.node.raft.RaftCore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Collects the commands of clients, and proposes them to the Raft core together. */
final class CommandBatch {

  private record Request(ByteBuffer payload, Consumer<Answer> client) {}

  private final RaftCore core;
  private final PendingProposals proposals;
  private final RequestRouting routing;
  private final Consumer<Output> carryOut;
  private final List<Request> batch = new ArrayList<>();

  CommandBatch(
      RaftCore core,
      PendingProposals proposals,
      RequestRouting routing,
      Consumer<Output> carryOut) {
    this.core = core;
    this.proposals = proposals;
    this.routing = routing;
    this.carryOut = carryOut;
  }

  void add(Command command, Consumer<Answer> client) {
    batch.add(new Request(CommandCodec.encode(command), client));
  }

  int size() {
    return batch.size();
  }

  /** Proposes all commands, also those that are added meanwhile. */
  void propose() {
    while (!batch.isEmpty()) {
      proposeBatch();
    }
  }

  private void proposeBatch() {
    List<Request> requests = List.copyOf(batch);
    batch.clear();
    List<ByteBuffer> payloads = new ArrayList<>(requests.size());
    for (Request request : requests) {
      payloads.add(request.payload());
    }
    Output output = core.step(new Input.Propose(payloads));
    switch (output.proposal().orElseThrow()) {
      case Proposal.Appended(LogIndex first, Term term) -> {
        for (int i = 0; i < requests.size(); i++) {
          proposals.add(first.plus(i), term, requests.get(i).client());
        }
      }
      case Proposal.NotLeader(Optional<NodeId> leader) ->
          answerAll(requests, Answer.notLeader(leader));
      case Proposal.Busy() when core.handingOver().isPresent() -> requests.forEach(this::resubmit);
      case Proposal.Busy() -> answerAll(requests, Answer.failed(ErrorCode.BUSY));
    }
    carryOut.accept(output);
  }

  private void resubmit(Request request) {
    if (routing.admit(() -> resubmit(request), request.client())) {
      batch.add(request);
    }
  }

  /** Fails the commands that were not proposed. */
  void close() {
    answerAll(batch, Answer.failed(ErrorCode.STOPPING));
    batch.clear();
  }

  private static void answerAll(List<Request> requests, Answer answer) {
    requests.forEach(request -> request.client().accept(answer));
  }
}
