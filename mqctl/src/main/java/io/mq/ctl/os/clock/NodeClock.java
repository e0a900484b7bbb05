package io.mq.ctl.os.clock;

import io.mq.ctl.os.clock.ClockRecord.Move;
import io.mq.ctl.os.linux.Descriptor;
import io.mq.shared.fault.ActiveFault;
import io.mq.shared.fault.Effect.ClockDrift;
import io.mq.shared.fault.Effect.ClockEffect;
import io.mq.shared.fault.Effect.ClockJump;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The wall clock of one node, in all its processes. It is wrong by the sum of the active jumps and
 * by what it has drifted, and it is right again when the faults end. Not thread-safe.
 */
final class NodeClock implements AutoCloseable {

  private static final int MAX_PAGES = 4_096;
  private static final int MAX_MOVES = 1_000;
  private static final int MAX_DOUBTS = 16;

  /** The speeds of several drifts multiply, up to this factor. */
  private static final double MAX_FACTOR = 100;

  private final Consumer<String> log;
  private final Map<Long, ClockPage> pages = new HashMap<>();
  private final SequencedMap<String, Move> moves = new LinkedHashMap<>();
  private final Set<String> doubts = new LinkedHashSet<>();
  private List<ActiveFault> faults = List.of();
  private ClockSetting setting = ClockSetting.REAL;
  private long version = 2;
  private boolean wasRead;
  private long jumped;
  private long peak;

  NodeClock(Consumer<String> log) {
    this.log = log;
  }

  ClockSetting setting() {
    return setting;
  }

  /** Sets the clock as the active faults say. Returns false if they have not changed. */
  boolean follow(List<ActiveFault> active) {
    if (active.equals(faults)) {
      return false;
    }
    closeUnusedPages();
    long jumps = 0;
    double speed = 1;
    for (ActiveFault fault : active) {
      switch ((ClockEffect) fault.spec().effect()) {
        case ClockDrift(double factor) -> speed *= factor;
        case ClockJump(long millis) -> jumps += TimeUnit.MILLISECONDS.toNanos(millis);
      }
    }
    // No process reads the clock in between, so all of them see it change at the same moment.
    pages.values().forEach(page -> page.freeze(version));
    long now = Times.now();
    long shown = setting.shownAt(now);
    long drifted = speed == 1 ? 0 : shown - now - jumped;
    setting = ClockSetting.of(now, jumps + drifted, Math.clamp(speed, 1 / MAX_FACTOR, MAX_FACTOR));
    collectEvidence();
    version += 2;
    pages.values().forEach(page -> page.publish(setting, version));
    wasRead = false;
    jumped = jumps;
    peak = Math.max(peak, shown);
    faults = active;
    active.forEach(
        fault -> moves.putIfAbsent(fault.id(), new Move(fault.id(), millis(now), false)));
    while (moves.size() > MAX_MOVES) {
      moves.pollFirstEntry();
    }
    return true;
  }

  private static long millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  /** Translates a real time of a wall clock for a system call that reads it. */
  long read(int clock, long real) {
    wasRead = true;
    long ahead = Times.aheadOfUtc(clock);
    return setting.shownAt(real - ahead) + ahead;
  }

  /** Notes that a deadline was translated, which depends on the clock as much as a reading. */
  void noteDeadline() {
    wasRead = true;
  }

  private void collectEvidence() {
    if (wasRead || pages.values().stream().anyMatch(page -> page.hasSeen(version))) {
      for (ActiveFault fault : faults) {
        moves.computeIfPresent(fault.id(), (id, move) -> new Move(id, move.atMillis(), true));
      }
    }
  }

  /** Makes a page of a file that a new program has created. */
  void addPage(Descriptor file, long kernelFunction) throws IOException {
    closeUnusedPages();
    if (pages.size() == MAX_PAGES) {
      throw new IOException("it runs more than " + MAX_PAGES + " programs at once");
    }
    ClockPage page = new ClockPage(file, kernelFunction);
    page.publish(setting, version);
    pages.put(page.inode(), page);
  }

  ClockPage pageOf(MemoryMap process) throws IOException {
    ClockPage page = pages.get(process.pageInode());
    if (page == null) {
      throw new IOException("a process keeps the real time");
    }
    return page;
  }

  private void closeUnusedPages() {
    for (ClockPage page : List.copyOf(pages.values())) {
      if (page.isUnused()) {
        wasRead |= page.hasSeen(version);
        pages.remove(page.inode()).close();
      }
    }
  }

  /** Notes why the program may meet both the moved and the real time. */
  void doubt(String reason) {
    if (doubts.size() < MAX_DOUBTS && doubts.add(reason)) {
      log.accept("its clock cannot be moved faithfully: " + reason);
    }
  }

  ClockRecord record() {
    collectEvidence();
    return new ClockRecord(List.copyOf(moves.values()), millis(peak), List.copyOf(doubts));
  }

  @Override
  public void close() {
    pages.values().forEach(ClockPage::close);
    pages.clear();
  }
}
