package io.mq.ctl.checker.workload;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * What the nodes must return in the end, in a workload that lets them lag behind until then.
 *
 * @param reads the final reads of one node
 * @param earlyRead the operation that such a read is in the history if it turns out not to be final
 * @param content takes a read and its result. Returns a value that is equal on nodes that agree, or
 *     empty if the result may lack a change. In doubt it is empty, which only costs time, whereas a
 *     stale final read would convict the system
 */
public record FinalState(
    List<Request> reads, Call earlyRead, BiFunction<Request, Object, Optional<?>> content) {

  static FinalState ofKeys(
      List<String> keys,
      Call finalRead,
      Call earlyRead,
      BiFunction<Request, Object, Optional<?>> content) {
    return new FinalState(
        keys.stream().map(key -> new Request(finalRead, key, null)).toList(), earlyRead, content);
  }
}
