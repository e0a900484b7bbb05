package io.mq.node.replica.identity;

import java.util.List;

/** Standings for tests that are not about who counts. */
public final class Standings {

  private Standings() {}

  /** Returns that of a member that has always had its directory. */
  public static Standing member() {
    return member(Founding.UNKNOWN);
  }

  /** Like {@link #member()}, in a cluster that was founded as given. */
  public static Standing member(Founding founding) {
    DirectoryId directory = new DirectoryId(0, List.of());
    return new Standing(directory, true, Bootstrap.NEW, founding, AdmissionRules.SOUND);
  }
}
