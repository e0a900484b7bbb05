package io.mq.ctl.chaos.drive.watch;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.cluster.fault.Machines;
import io.mq.ctl.os.sidecar.Conversation;
import java.util.List;
import java.util.function.Predicate;

/** Reports which nodes of a sandbox have talked to which. */
final class TalkWitness implements Witness {

  @Override
  public void report(SystemUnderTest system, RunClock clock, EvidenceLog log) {
    long startMillis = clock.start().toEpochMilli();
    system
        .machines()
        .flatMap(Machines::conversations)
        .ifPresent(
            all ->
                log.add(
                    new Course.Talks(
                        clock.nanos(),
                        talks(all, it -> it.openedMillis() > 0),
                        talks(all, it -> it.dataMillis() >= startMillis),
                        talks(all, Conversation::asksInHttp))));
  }

  private static List<Course.Talk> talks(List<Conversation> all, Predicate<Conversation> test) {
    return all.stream().filter(test).map(it -> new Course.Talk(it.from(), it.to())).toList();
  }
}
