package io.mq.ctl.search.store;

import io.mq.ctl.search.loop.Conclusions;
import io.mq.ctl.search.model.Layout;
import java.io.IOException;
import java.nio.file.Path;

/** Opens the states of older releases for the tests of other packages. */
public final class OldSearches {
  private OldSearches() {}

  /** Reads a state that has a salt, and so needs nothing else from its folder. */
  public static Conclusions read(String state, Layout layout) throws IOException {
    return OldSearch.read(state, Path.of("runs"), layout).conclusions();
  }
}
