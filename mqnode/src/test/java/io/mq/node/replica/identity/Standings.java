package io.mq.node.replica.identity;

import java.util.List;

/** Standings for tests that are not about who counts. */
public final class Standings {

  private Standings() {}

  /** Returns that of a member that has always had its directory. */
  public static Standing member() {
    DirectoryId directory = new DirectoryId(0, List.of());
    return new Standing(directory, true, Bootstrap.NEW, Founding.UNKNOWN, AdmissionRules.SOUND);
  }
}
