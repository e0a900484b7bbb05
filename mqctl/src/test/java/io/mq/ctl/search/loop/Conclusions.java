package io.mq.ctl.search.loop;

/** Lets tests see what a running loop knows. The command gets that only by a {@link Replay}. */
public final class Conclusions {

  private Conclusions() {}

  public static Saved of(Loop loop) {
    return loop.state.saved();
  }
}
