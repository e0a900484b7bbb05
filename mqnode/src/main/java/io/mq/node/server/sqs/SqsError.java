package io.mq.node.server.sqs;

/** The errors that AWS SDKs know. */
enum SqsError {
  ACCESS_DENIED("AccessDeniedException", "AccessDenied", 403),
  BATCH_IDS_NOT_DISTINCT("BatchEntryIdsNotDistinct", prefixed("BatchEntryIdsNotDistinct"), 400),
  BATCH_TOO_LONG("BatchRequestTooLong", prefixed("BatchRequestTooLong"), 400),
  DELETED_RECENTLY("QueueDeletedRecently", prefixed("QueueDeletedRecently"), 400),
  EMPTY_BATCH("EmptyBatchRequest", prefixed("EmptyBatchRequest"), 400),
  INTERNAL("InternalFailure", "InternalFailure", 500),
  INVALID_ACTION("InvalidAction", "InvalidAction", 400),
  INVALID_ATTRIBUTE_NAME("InvalidAttributeName", "InvalidAttributeName", 400),
  INVALID_ATTRIBUTE_VALUE("InvalidAttributeValue", "InvalidAttributeValue", 400),
  INVALID_BATCH_ID("InvalidBatchEntryId", prefixed("InvalidBatchEntryId"), 400),
  INVALID_CONTENTS("InvalidMessageContents", "InvalidMessageContents", 400),
  INVALID_PARAMETER("InvalidParameterValueException", "InvalidParameterValue", 400),
  INVALID_RECEIPT("ReceiptHandleIsInvalid", "ReceiptHandleIsInvalid", 400),
  INVALID_SIGNATURE("SignatureDoesNotMatch", "SignatureDoesNotMatch", 403),
  MALFORMED("SerializationException", "MalformedInput", 400),
  MISSING_PARAMETER("MissingRequiredParameterException", "MissingParameter", 400),
  NOT_IN_FLIGHT("MessageNotInflight", prefixed("MessageNotInflight"), 400),
  OVER_LIMIT("OverLimit", "OverLimit", 403),
  PURGE_IN_PROGRESS("PurgeQueueInProgress", prefixed("PurgeQueueInProgress"), 403),
  QUEUE_EXISTS("QueueNameExists", "QueueAlreadyExists", 400),
  QUEUE_UNKNOWN("QueueDoesNotExist", prefixed("NonExistentQueue"), 400),
  RESOURCE_UNKNOWN("ResourceNotFoundException", "ResourceNotFoundException", 404),
  THROTTLED("RequestThrottled", "RequestThrottled", 403),
  TOO_MANY_ENTRIES("TooManyEntriesInBatchRequest", prefixed("TooManyEntriesInBatchRequest"), 400),
  UNAVAILABLE("ServiceUnavailable", "ServiceUnavailable", 503),
  UNKNOWN_KEY("InvalidClientTokenId", "InvalidClientTokenId", 403),
  UNSUPPORTED("UnsupportedOperation", prefixed("UnsupportedOperation"), 400);

  private final String type;
  private final String code;
  private final int httpStatus;

  SqsError(String type, String code, int httpStatus) {
    this.type = type;
    this.code = code;
    this.httpStatus = httpStatus;
  }

  private static String prefixed(String code) {
    return "AWS.SimpleQueueService." + code;
  }

  /** Returns the name in the JSON protocol. */
  String type() {
    return type;
  }

  /** Returns the name in the query protocol, which most SDKs show. */
  String code() {
    return code;
  }

  int httpStatus() {
    return httpStatus;
  }

  /** Returns true if the client must change the request. */
  boolean isSenderFault() {
    return httpStatus < 500;
  }
}
