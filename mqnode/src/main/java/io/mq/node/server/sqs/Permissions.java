package io.mq.node.server.sqs;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonLimits;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Changes the policy of a queue: each permission is a statement in it. A policy has no effect here,
 * but programs that set up queues read it back.
 */
final class Permissions {

  private static final int MAX_ACTIONS = 7;

  private static final Set<String> FOR_OWNERS_ONLY =
      Set.of(
          "AddPermission",
          "CreateQueue",
          "DeleteQueue",
          "ListQueues",
          "RemovePermission",
          "SetQueueAttributes");

  private Permissions() {}

  /** Returns the policy with another statement. */
  static String add(String arn, String policy, Parameters parameters, Set<String> operations)
      throws SqsException {
    String label = parameters.requiredText("Label");
    List<String> accounts = parameters.texts("AWSAccountIds");
    List<String> actions = parameters.texts("Actions");
    if (!label.matches("[A-Za-z0-9_-]{1,80}")) {
      throw SqsException.invalid(
          "Label",
          label,
          "Can only include alphanumeric characters, hyphens, or underscores. 1 to 80 in length.");
    }
    if (actions.isEmpty()) {
      throw Parameters.missing("Actions");
    }
    if (accounts.isEmpty()) {
      throw SqsException.invalid("PrincipalId", accounts, "Unable to verify.");
    }
    if (actions.size() > MAX_ACTIONS) {
      throw new SqsException(
          SqsError.OVER_LIMIT,
          "%d Actions were found, maximum allowed is %d.".formatted(actions.size(), MAX_ACTIONS));
    }
    for (String action : actions) {
      if (FOR_OWNERS_ONLY.contains(action)) {
        throw SqsException.invalid(
            "ActionName",
            "SQS:" + action,
            "Only the queue owner is allowed to invoke this action.");
      }
      if (!action.equals("*") && !operations.contains(action)) {
        throw SqsException.invalid(
            "ActionName",
            "SQS:" + action,
            "Please refer to the appropriate WSDL for a list of valid actions.");
      }
    }
    Policy changed = Policy.read(arn, policy);
    if (changed.statements().stream().anyMatch(statement -> isLabeled(statement, label))) {
      throw SqsException.invalid("Label", label, "Already exists.");
    }
    List<String> principals =
        accounts.stream().map(account -> "arn:aws:iam::" + account + ":root").toList();
    Map<String, Object> statement =
        Json.object(
            "Sid",
            label,
            "Effect",
            "Allow",
            "Principal",
            Map.of("AWS", oneOrAll(principals)),
            "Action",
            oneOrAll(actions.stream().map(action -> "SQS:" + action).toList()),
            "Resource",
            arn);
    changed.statements().add(new JsonObject(statement));
    return changed.text();
  }

  /** Returns the policy without a statement; empty if it was the last one. */
  static String remove(String arn, String policy, Parameters parameters) throws SqsException {
    String label = parameters.requiredText("Label");
    Policy changed = Policy.read(arn, policy);
    if (!changed.statements().removeIf(statement -> isLabeled(statement, label))) {
      throw SqsException.invalid("Label", label, "can't find label.");
    }
    return changed.statements().isEmpty() ? "" : changed.text();
  }

  private static boolean isLabeled(JsonObject statement, String label) {
    return label.equals(statement.fields().get("Sid"));
  }

  private static Object oneOrAll(List<String> texts) {
    return texts.size() == 1 ? texts.getFirst() : texts;
  }

  /** A policy, of which only the statements change. */
  private record Policy(JsonObject all, List<JsonObject> statements) {

    static Policy read(String arn, String text) throws SqsException {
      if (text.isEmpty()) {
        String id = arn + "/SQSDefaultPolicy";
        Map<String, Object> fields = Json.object("Version", "2008-10-17", "Id", id);
        return new Policy(new JsonObject(fields), new ArrayList<>());
      }
      try {
        JsonObject all = Json.parse(text, new JsonLimits(Parameters.MAX_VALUES));
        return new Policy(all, all.objects("Statement"));
      } catch (JsonException e) {
        throw SqsException.invalid("Policy", text, e.getMessage());
      }
    }

    String text() {
      Map<String, Object> fields = new LinkedHashMap<>(all.fields());
      fields.put("Statement", statements.stream().map(JsonObject::fields).toList());
      return Json.write(fields);
    }
  }
}
