package io.mq.ctl.cluster.kube;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class HelmHistoryTest {

  private static String object(String kind, String name, String chart, String body) {
    return """
    ---
    # Source: chart/templates/object.yaml
    apiVersion: v1
    kind: %s
    metadata:
      name: %s
      labels:
        app.kubernetes.io/name: %s
    %s
    """
        .formatted(kind, name, chart, body);
  }

  private static String ofSize(int size) {
    return object("ConfigMap", "q-mq", "mq", "data:\n  nodes: \"" + size + "\"")
        + object("StatefulSet", "q-mq", "mq", "spec:\n  replicas: " + size);
  }

  @Test
  void a_revision_gets_the_size_loses_the_generated_secrets_and_keeps_everything_else() {
    String generated = object("Secret", "q-mq-users", "mq", "data: {}");
    String others =
        object("Secret", "q-mq-tls", "shop", "data: {}")
            + object("StatefulSet", "q-mq-mq", "mq", "spec:\n  replicas: 3")
            + object("Deployment", "q-mq", "shop", "spec:\n  replicas: 3");

    assertEquals(
        ofSize(11) + others, HelmHistory.align(generated + ofSize(3) + others, "q-mq", 11));
  }
}
