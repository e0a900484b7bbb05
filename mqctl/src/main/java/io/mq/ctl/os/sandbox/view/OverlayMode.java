package io.mq.ctl.os.sandbox.view;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.linux.MountCalls;
import java.lang.foreign.Arena;
import java.nio.file.Path;

/** The two kinds of overlays, the better one first. They differ in where they keep their marks. */
enum OverlayMode {
  /** For the machine's root. It can rename a folder of the machine, and keeps hard links. */
  PRIVILEGED("trusted", "redirect_dir=on,index=on,metacopy=off"),
  UNPRIVILEGED("user", "userxattr");

  private final String opaque;
  private final String options;

  OverlayMode(String namespace, String options) {
    opaque = namespace + ".overlay.opaque";
    this.options = options;
  }

  String options() {
    return options;
  }

  /** Lets a folder of an upper layer hide the one below. Returns false if Linux refuses. */
  boolean makeOpaque(Path folder) {
    try (Arena arena = Arena.ofConfined()) {
      long name = arena.allocateFrom(opaque).address();
      long yes = arena.allocateFrom("y").address();
      return Linux.call("lsetxattr", MountCalls.name(arena, folder), name, yes, 1, 0) == 0;
    }
  }

  boolean isOpaque(Path folder) {
    try (Arena arena = Arena.ofConfined()) {
      long name = arena.allocateFrom(opaque).address();
      return Linux.call("lgetxattr", MountCalls.name(arena, folder), name, 0, 0) > 0;
    }
  }
}
