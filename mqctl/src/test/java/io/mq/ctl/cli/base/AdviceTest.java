package io.mq.ctl.cli.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdviceTest {

  /** The option belongs at each ^. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "run mqctl resume n1 n12^, then mqctl heal^ again.",
        "create it with mqctl topic create a.b^.",
        "mqctl start^ web, or mqctl topic create^ a/b.",
        "mqctl cluster backup --offline FILE^; then mqctl cluster up --from FILE --name NEW.",
        "mqctl cluster down b --purge removes it, and mqctl cluster list shows all.",
        "mqctl cluster scale 3 --cluster b.",
        "mqctl starts the nodes."
      })
  void each_command_names_the_cluster_once(String marked) {
    assertEquals(
        marked.replace("^", " --cluster b"), Advice.forCluster(marked.replace("^", ""), "b"));
  }
}
