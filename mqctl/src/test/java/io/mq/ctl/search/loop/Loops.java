package io.mq.ctl.search.loop;

/** Lets tests see what a running loop knows. The command gets that only by a {@link Replay}. */
public final class Loops {

  private Loops() {}

  public static Conclusions conclusions(Loop loop) {
    return loop.state.conclusions();
  }
}
