package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both programs under locales and JVM properties that a machine may set for other reasons. */
class SurroundingsIT {

  /** The shell makes and removes the folder, because this JVM may be unable to name it. */
  private static final String IN_FOLDER_OUTSIDE_ASCII =
      """
      unset LANG LC_ALL LC_CTYPE
      export XDG_STATE_HOME="$PWD/$(printf 'b\\303\\274cher')"
      mkdir "$XDG_STATE_HOME" && cd "$XDG_STATE_HOME"
      trap '"$0" -q cluster down --purge --yes >&2 || true; rm -r "$XDG_STATE_HOME"' EXIT
      """;

  @ParameterizedTest
  @ValueSource(
      strings = {"LANG=", "LC_ALL=POSIX", "LANG=xx_XX.UTF-8", "LANG=C.UTF-8 LC_TIME=xx_XX"})
  void a_folder_outside_ascii_works_in_any_locale(String locale) throws Exception {
    String script =
        """
        export %s
        "$0" user add shop --file "$PWD/users.yaml" >&2
        ls
        """
            .formatted(locale);

    assertEquals("users.yaml", run(script).lines().findFirst().orElseThrow());
  }

  @Test
  void a_cluster_serves_there_although_all_proxy_properties_name_a_closed_port() throws Exception {
    String script =
        """
        export LC_ALL=C JAVA_TOOL_OPTIONS=
        for kind in http.proxy https.proxy socksProxy; do
          JAVA_TOOL_OPTIONS="$JAVA_TOOL_OPTIONS -D${kind}Host=127.0.0.1 -D${kind}Port=%d"
        done
        JAVA_TOOL_OPTIONS="$JAVA_TOOL_OPTIONS -Dhttp.nonProxyHosts= -DsocksNonProxyHosts="
        "$0" cluster up -n 2 >&2
        "$0" topic create orders --timeout 60s >&2
        "$0" put orders hello --timeout 60s >&2
        "$0" get orders --timeout 60s
        """
            .formatted(RealCluster.freePorts(1).getFirst());

    assertEquals("hello", run(script));
  }

  private static String run(String script) throws Exception {
    try (Tool mqctl = new Tool()) {
      return mqctl
          .runProgram(
              Path.of("/bin/sh"),
              "-ec",
              IN_FOLDER_OUTSIDE_ASCII + script,
              mqctl.launcher().toString())
          .done();
    }
  }
}
