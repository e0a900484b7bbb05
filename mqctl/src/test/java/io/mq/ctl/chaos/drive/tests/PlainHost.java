package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.judge.tests.Baseline;
import io.mq.ctl.os.sidecar.KeptRequests;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A host that sees nothing of the traffic of its commands. */
abstract class PlainHost implements TestHost {

  @Override
  public void requireFolder(Path directory) {}

  @Override
  public Map<String, String> variables(String client) {
    return variables();
  }

  @Override
  public Traffic traffic(String client, long sinceMillis) {
    return Traffic.UNKNOWN;
  }

  @Override
  public boolean isConnected(long pid) {
    return false;
  }

  @Override
  public KeptRequests.Reply repeat(String node, int request) {
    return KeptRequests.Reply.NONE;
  }

  @Override
  public void cutAfter(int requests) throws IOException {}

  @Override
  public boolean mixesClients() {
    return false;
  }

  @Override
  public Map<String, Baseline> baselines() {
    return new ConcurrentHashMap<>();
  }
}
