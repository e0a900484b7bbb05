# The description of /v1 and the RRMQ API. A node fills in its version and its limit on bodies, and serves the result at
# /v1/openapi.json. OpenApiTest compares it with the routes, their parameters and their limits.
openapi: "3.1.0"
info:
  title: mq
  version: "${version}"
  description: >-
    A durable, replicated queue. Followers redirect to the leader with 307. A JSON body has at most 50000 values. A method that a path
    does not have gets 405. A /v1 request that changes anything is refused if a part of it would have no effect.
servers: [{url: /}]
security: [{token: []}, {signature: []}, {certificate: []}, {}]

# The parts that several routes have. The JSON has a copy in each place, and lacks this section.
x-shared:
  parameters:
    - &mqSession
      name: Mq-Session
      in: header
      description: Makes retries take effect once. Requires Mq-Sequence.
      schema: {type: integer, format: int64, minimum: 1}
    - &mqSequence
      name: Mq-Sequence
      in: header
      description: Higher for each new request, the same for its retries.
      schema: {type: integer, format: int64, minimum: 1}
    - &mqConfirmed
      name: Mq-Confirmed
      in: header
      description: No request up to this one will be retried. At most 16 below Mq-Sequence.
      schema: {type: integer, format: int64, minimum: 0}
    - &mqOnlyText
      name: Mq-Only-Text
      in: header
      description: With true, a take passes over messages that are not UTF-8, which stay in the topic.
      schema: {type: boolean}
    - &mqForward
      name: Mq-Forward
      in: header
      description: With true, a follower forwards the request to the leader instead of redirecting it.
      schema: {type: boolean}
    - &mqShowEntry
      name: Mq-Show-Entry
      in: header
      description: With true, a response that puts or delivers messages names its log entry in Mq-Entry.
      schema: {type: boolean}
    - &topic
      name: topic
      in: path
      required: true
      description: Percent-encoded, without control characters. At most 249 bytes of UTF-8.
      schema: {type: string, maxLength: 249}
    - &consistency
      name: consistency
      in: query
      description: With local, any node answers from its own state, which may be stale.
      schema: {type: string, enum: [linearizable, local]}
    - &max
      name: max
      in: query
      description: The most messages.
      schema: {type: integer, format: int64, minimum: 1, maximum: 256, default: 1}
    - &leaseMillis
      name: leaseMillis
      in: query
      description: By default, the setting of the topic.
      schema: {type: integer, format: int64, minimum: 100, maximum: 43200000}
    - &waitMillis
      name: waitMillis
      in: query
      description: How long to wait if the topic is empty.
      schema: {type: integer, format: int64, minimum: 0, maximum: 30000}
  headers:
    - &mqError {schema: {type: string, description: The code of the error.}}
    - &location {schema: {type: string, description: The same request at the leader.}}
    - &mqLeader {schema: {type: string, description: The URL of the leader.}}
    - &retryAfter {schema: {type: integer, format: int64, minimum: 0, description: Seconds until a retry may succeed.}}
    - &mqConsistency {description: "local, if the answer may be stale.", schema: {type: string}}
    - &mqAppliedIndex {description: The log index that a local answer reflects at least., schema: {type: string}}
    - &mqMessageId {description: "The id of a raw message, which Accept: application/octet-stream selects.", schema: {type: string}}
  errorBodies:
    - &outcome {application/json: {schema: {$ref: "#/components/schemas/RrmqOutcome"}}}
    - &problem {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  errors:
    - &rrmqNotLeader {description: NOT_LEADER, headers: {Mq-Error: *mqError, Location: *location, Mq-Leader: *mqLeader}, content: *outcome}
    - &rrmqBadRequest {description: BAD_REQUEST, headers: {Mq-Error: *mqError}, content: *outcome}
    - &rrmqUnauthorized {description: UNAUTHORIZED, headers: {Mq-Error: *mqError}, content: *outcome}
    - &rrmqForbidden {description: "FORBIDDEN, SITE_REFUSED", headers: {Mq-Error: *mqError}, content: *outcome}
    - &rrmqSessionUnknown {description: SESSION_UNKNOWN, headers: {Mq-Error: *mqError}, content: *outcome}
    - &rrmqTooLarge {description: TOO_LARGE, headers: {Mq-Error: *mqError}, content: *outcome}
    - &rrmqUnsupportedMediaType {description: UNSUPPORTED_MEDIA_TYPE, headers: {Mq-Error: *mqError}, content: *outcome}
    - &rrmqInternal {description: INTERNAL, headers: {Mq-Error: *mqError}, content: *outcome}
    - &rrmqNoLeader {description: "NO_LEADER, BUSY, STOPPING", headers: {Mq-Error: *mqError, Retry-After: *retryAfter}, content: *outcome}
    - &rrmqOutcomeUnknown {description: OUTCOME_UNKNOWN, headers: {Mq-Error: *mqError}, content: *outcome}
    - &rrmqSequenceTooOld {description: "SEQUENCE_TOO_OLD, SEQUENCE_REUSED", headers: {Mq-Error: *mqError}, content: *outcome}
    - &notLeader {description: NOT_LEADER, headers: {Mq-Error: *mqError, Location: *location, Mq-Leader: *mqLeader}, content: *problem}
    - &badRequest {description: BAD_REQUEST, headers: {Mq-Error: *mqError}, content: *problem}
    - &unauthorized {description: UNAUTHORIZED, headers: {Mq-Error: *mqError}, content: *problem}
    - &forbidden {description: "FORBIDDEN, SITE_REFUSED", headers: {Mq-Error: *mqError}, content: *problem}
    - &tooLarge {description: TOO_LARGE, headers: {Mq-Error: *mqError}, content: *problem}
    - &unsupportedMediaType {description: UNSUPPORTED_MEDIA_TYPE, headers: {Mq-Error: *mqError}, content: *problem}
    - &internal {description: INTERNAL, headers: {Mq-Error: *mqError}, content: *problem}
    - &noLeader {description: "NO_LEADER, BUSY, STOPPING", headers: {Mq-Error: *mqError, Retry-After: *retryAfter}, content: *problem}
    - &outcomeUnknown {description: OUTCOME_UNKNOWN, headers: {Mq-Error: *mqError}, content: *problem}
    - &sessionsOrQueuesFull {description: "SESSIONS_FULL, QUEUES_FULL", headers: {Mq-Error: *mqError, Retry-After: *retryAfter}, content: *problem}
    - &topicUnknown {description: TOPIC_UNKNOWN, headers: {Mq-Error: *mqError}, content: *problem}
    - &sessionUnknown {description: SESSION_UNKNOWN, headers: {Mq-Error: *mqError}, content: *problem}
    - &sequenceTooOld {description: "SEQUENCE_TOO_OLD, SEQUENCE_REUSED", headers: {Mq-Error: *mqError}, content: *problem}
    - &sessionsFull {description: SESSIONS_FULL, headers: {Mq-Error: *mqError, Retry-After: *retryAfter}, content: *problem}
    - &topicUnknownOrQueueEmpty {description: "TOPIC_UNKNOWN, QUEUE_EMPTY", headers: {Mq-Error: *mqError}, content: *problem}
    - &sequenceTooOldOrReceiptStale
      description: SEQUENCE_TOO_OLD, SEQUENCE_REUSED, RECEIPT_STALE
      headers: {Mq-Error: *mqError}
      content: *problem
  commonErrors:
    - &anyRoute
      "400": *badRequest
      "401": *unauthorized
      "403": *forbidden
      "413": *tooLarge
      "415": *unsupportedMediaType
      "500": *internal
    - &atLeader
      "307": *notLeader
      "400": *badRequest
      "401": *unauthorized
      "403": *forbidden
      "413": *tooLarge
      "415": *unsupportedMediaType
      "500": *internal
      "503": *noLeader
      "504": *outcomeUnknown
    - &rrmqAnyRoute
      "400": *rrmqBadRequest
      "401": *rrmqUnauthorized
      "403": *rrmqForbidden
      "413": *rrmqTooLarge
      "415": *rrmqUnsupportedMediaType
      "500": *rrmqInternal
    - &rrmqAtLeader
      "307": *rrmqNotLeader
      "400": *rrmqBadRequest
      "401": *rrmqUnauthorized
      "403": *rrmqForbidden
      "413": *rrmqTooLarge
      "415": *rrmqUnsupportedMediaType
      "500": *rrmqInternal
      "503": *rrmqNoLeader
      "504": *rrmqOutcomeUnknown

paths:
  /topic:
    put:
      operationId: rrmqCreateTopic
      summary: Create a topic
      description: On a node with users, needs the right manage on the topic.
      tags: [rrmq]
      parameters: [*mqSession, *mqSequence, *mqConfirmed, *mqForward, *mqShowEntry]
      requestBody:
        description: At most ${maxBodyBytes} bytes.
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/TopicName"}}}
      responses:
        "201": {description: Success., content: *outcome}
        "409": {description: "SEQUENCE_TOO_OLD, SEQUENCE_REUSED, TOPIC_EXISTS, TOO_SOON", headers: {Mq-Error: *mqError}, content: *outcome}
        "410": *rrmqSessionUnknown
        "507":
          description: SESSIONS_FULL, DISK_FULL, QUEUES_FULL
          headers: {Mq-Error: *mqError, Retry-After: *retryAfter}
          content: *outcome
        <<: *rrmqAtLeader
    get:
      operationId: rrmqListTopics
      summary: List the names of all topics
      description: On a node with users, needs any user.
      tags: [rrmq]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/RrmqTopics"}}}}
        <<: *rrmqAtLeader
  /message:
    put:
      operationId: rrmqPut
      summary: Put a message
      description: On a node with users, needs the right produce on the topic.
      tags: [rrmq]
      parameters: [*mqSession, *mqSequence, *mqConfirmed, *mqForward, *mqShowEntry]
      requestBody:
        description: At most ${maxBodyBytes} bytes.
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/RrmqPut"}}}
      responses:
        "201": {description: Success., content: *outcome}
        "404": {description: TOPIC_UNKNOWN, headers: {Mq-Error: *mqError}, content: *outcome}
        "409": *rrmqSequenceTooOld
        "410": *rrmqSessionUnknown
        "507":
          description: SESSIONS_FULL, TOPIC_FULL, DISK_FULL, QUEUES_FULL
          headers: {Mq-Error: *mqError, Retry-After: *retryAfter}
          content: *outcome
        <<: *rrmqAtLeader
  /message/{topic}:
    get:
      operationId: rrmqTake
      summary: Remove and return a message
      description: On a node with users, needs the right consume on the topic.
      tags: [rrmq]
      parameters: [*mqSession, *mqSequence, *mqConfirmed, *mqForward, *mqShowEntry, *topic]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/RrmqMessage"}}}}
        "404": {description: "TOPIC_UNKNOWN, QUEUE_EMPTY", headers: {Mq-Error: *mqError}, content: *outcome}
        "409": *rrmqSequenceTooOld
        "410": *rrmqSessionUnknown
        "507": {description: SESSIONS_FULL, headers: {Mq-Error: *mqError, Retry-After: *retryAfter}, content: *outcome}
        <<: *rrmqAtLeader
  /status:
    get:
      operationId: status
      summary: Show the state of this node
      description: On a node with users, needs any user.
      tags: [rrmq]
      responses:
        "200":
          description: Success.
          headers: {Mq-Leader: {description: "The URL of the leader, if known.", schema: {type: string}}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
        <<: *rrmqAnyRoute
  /v1/sessions:
    post:
      operationId: openSession
      summary: Open a session, in which retries take effect once
      description: On a node with users, needs any user.
      tags: [v1]
      parameters: [*mqForward, *mqShowEntry]
      requestBody:
        description: At most ${maxBodyBytes} bytes.
        required: false
        content: {application/json: {schema: {$ref: "#/components/schemas/NewSession"}}}
      responses:
        "201":
          description: Success.
          headers: {Location: {description: The path of the session., schema: {type: string}}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Session"}}}
        "507": *sessionsOrQueuesFull
        <<: *atLeader
  /v1/sessions/{session}:
    delete:
      operationId: closeSession
      summary: Close a session
      description: On a node with users, needs any user.
      tags: [v1]
      parameters:
        - name: session
          in: path
          required: true
          description: Its id.
          schema: {type: integer, format: int64, minimum: 1}
        - *mqSession
        - *mqSequence
        - *mqConfirmed
        - *mqForward
        - *mqShowEntry
      responses:
        "204": {description: Success., content: {}}
        <<: *atLeader
  /v1/topics:
    get:
      operationId: listTopics
      summary: List all topics
      description: On a node with users, needs any user.
      tags: [v1]
      parameters: [*consistency]
      responses:
        "200":
          description: Success.
          headers: {Mq-Consistency: *mqConsistency, Mq-Applied-Index: *mqAppliedIndex}
          content: {application/json: {schema: {$ref: "#/components/schemas/Topics"}}}
        <<: *atLeader
  /v1/topics/{topic}:
    get:
      operationId: showTopic
      summary: Show the statistics and settings of a topic
      description: On a node with users, needs any right on the topic.
      tags: [v1]
      parameters: [*topic, *consistency]
      responses:
        "200":
          description: Success.
          headers: {Mq-Consistency: *mqConsistency, Mq-Applied-Index: *mqAppliedIndex}
          content: {application/json: {schema: {$ref: "#/components/schemas/Topic"}}}
        "404": *topicUnknown
        <<: *atLeader
    put:
      operationId: createTopic
      summary: Create a topic
      description: On a node with users, needs the right manage on the topic.
      tags: [v1]
      parameters: [*topic, *mqSession, *mqSequence, *mqConfirmed, *mqForward, *mqShowEntry]
      requestBody:
        description: At most ${maxBodyBytes} bytes.
        required: false
        content: {application/json: {schema: {$ref: "#/components/schemas/Settings"}}}
      responses:
        "201": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/TopicName"}}}}
        "409":
          description: SEQUENCE_TOO_OLD, SEQUENCE_REUSED, TOPIC_EXISTS, TOO_SOON, NOT_UPGRADED
          headers: {Mq-Error: *mqError}
          content: *problem
        "410": *sessionUnknown
        "507":
          description: SESSIONS_FULL, DISK_FULL, QUEUES_FULL
          headers: {Mq-Error: *mqError, Retry-After: *retryAfter}
          content: *problem
        <<: *atLeader
    patch:
      operationId: changeTopic
      summary: Change some settings of a topic; null restores a default
      description: On a node with users, needs the right manage on the topic.
      tags: [v1]
      parameters: [*topic, *mqSession, *mqSequence, *mqConfirmed, *mqForward, *mqShowEntry]
      requestBody:
        description: At most ${maxBodyBytes} bytes.
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Settings"}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/TopicName"}}}}
        "404": *topicUnknown
        "409":
          description: SEQUENCE_TOO_OLD, SEQUENCE_REUSED, TOPIC_NOT_EMPTY, NOT_UPGRADED
          headers: {Mq-Error: *mqError}
          content: *problem
        "410": *sessionUnknown
        "507": *sessionsOrQueuesFull
        <<: *atLeader
    delete:
      operationId: deleteTopic
      summary: Delete a topic and its messages
      description: On a node with users, needs the right manage on the topic.
      tags: [v1]
      parameters: [*topic, *mqSession, *mqSequence, *mqConfirmed, *mqForward, *mqShowEntry]
      responses:
        "204": {description: Success., content: {}}
        "404": *topicUnknown
        "409": *sequenceTooOld
        "410": *sessionUnknown
        "507": *sessionsFull
        <<: *atLeader
  /v1/topics/{topic}/subscribe:
    get:
      operationId: subscribe
      summary: Stream leased messages
      description: On a node with users, needs the right consume on the topic.
      tags: [v1]
      parameters: [*topic, *mqForward, *mqShowEntry, *max, *leaseMillis]
      responses:
        "200":
          description: Success.
          content:
            text/event-stream:
              schema: {type: string, description: The data of each event is a Message. The stream pauses while max of them are on lease.}
        "404": *topicUnknown
        <<: *atLeader
  /v1/topics/{topic}/messages:
    get:
      operationId: peek
      summary: Read the first messages without removing them
      description: On a node with users, needs the right consume on the topic.
      tags: [v1]
      parameters:
        - *topic
        - *consistency
        - *max
        - name: after
          in: query
          description: The id of the last message of the previous page.
          schema: {type: integer, format: int64, minimum: 0}
      responses:
        "200":
          description: Success.
          headers: {Mq-Consistency: *mqConsistency, Mq-Applied-Index: *mqAppliedIndex, Mq-Message-Id: *mqMessageId}
          content:
            application/json: {schema: {$ref: "#/components/schemas/Messages"}}
            application/octet-stream: {schema: {type: string, format: binary}}
        "404": *topicUnknownOrQueueEmpty
        <<: *atLeader
    post:
      operationId: put
      summary: Put messages, all or none
      description: On a node with users, needs the right produce on the topic.
      tags: [v1]
      parameters: [*topic, *mqSession, *mqSequence, *mqConfirmed, *mqForward, *mqShowEntry]
      requestBody:
        description: At most ${maxBodyBytes} bytes.
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/Put"}}
          application/octet-stream: {schema: {type: string, format: binary}}
          text/plain: {schema: {type: string, description: "One message, unless it is the JSON of a put, which is refused."}}
      responses:
        "201": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/Appended"}}}}
        "404": *topicUnknown
        "409": *sequenceTooOld
        "410": *sessionUnknown
        "507":
          description: SESSIONS_FULL, TOPIC_FULL, QUEUES_FULL, DISK_FULL
          headers: {Mq-Error: *mqError, Retry-After: *retryAfter}
          content: *problem
        <<: *atLeader
    delete:
      operationId: purge
      summary: Remove all messages
      description: On a node with users, needs the right manage on the topic.
      tags: [v1]
      parameters: [*topic, *mqSession, *mqSequence, *mqConfirmed, *mqForward, *mqShowEntry]
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/Count"}}}}
        "404": *topicUnknown
        "409": {description: "SEQUENCE_TOO_OLD, SEQUENCE_REUSED, TOO_SOON", headers: {Mq-Error: *mqError}, content: *problem}
        "410": *sessionUnknown
        "507": *sessionsFull
        <<: *atLeader
  /v1/topics/{topic}/messages/take:
    post:
      operationId: take
      summary: Remove and return the first messages
      description: On a node with users, needs the right consume on the topic.
      tags: [v1]
      parameters: [*topic, *mqSession, *mqSequence, *mqConfirmed, *mqForward, *mqShowEntry, *mqOnlyText, *max, *waitMillis]
      responses:
        "200":
          description: Success.
          headers: {Mq-Message-Id: *mqMessageId}
          content:
            application/json: {schema: {$ref: "#/components/schemas/Messages"}}
            application/octet-stream: {schema: {type: string, format: binary}}
        "404": *topicUnknownOrQueueEmpty
        "409": *sequenceTooOld
        "410": *sessionUnknown
        "507": *sessionsFull
        <<: *atLeader
  /v1/topics/{topic}/messages/lease:
    post:
      operationId: lease
      summary: Lease the first messages
      description: On a node with users, needs the right consume on the topic.
      tags: [v1]
      parameters:
        - *topic
        - *mqSession
        - *mqSequence
        - *mqConfirmed
        - *mqForward
        - *mqShowEntry
        - *max
        - *leaseMillis
        - *waitMillis
        - name: aheadBytes
          in: query
          description: Prefetches up to this many bytes of messages. max may then be 1000.
          schema: {type: integer, format: int64, minimum: 1, maximum: 4194304}
        - name: perGroup
          in: query
          description: "With aheadBytes: the most messages of one group."
          schema: {type: integer, format: int64, minimum: 1, maximum: 1000}
      responses:
        "200":
          description: Success.
          headers: {Mq-Message-Id: *mqMessageId, Mq-Receipt: {description: The receipt of a raw message., schema: {type: string}}}
          content:
            application/json: {schema: {$ref: "#/components/schemas/Messages"}}
            application/octet-stream: {schema: {type: string, format: binary}}
        "404": *topicUnknownOrQueueEmpty
        "409": *sequenceTooOld
        "410": *sessionUnknown
        "507": *sessionsOrQueuesFull
        <<: *atLeader
  /v1/topics/{topic}/messages/acknowledge:
    post:
      operationId: acknowledge
      summary: Remove leased messages
      description: On a node with users, needs the right consume on the topic.
      tags: [v1]
      parameters: [*topic, *mqSession, *mqSequence, *mqConfirmed, *mqForward, *mqShowEntry]
      requestBody:
        description: At most ${maxBodyBytes} bytes.
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Receipts"}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/CheckedReceipts"}}}}
        "404": *topicUnknown
        "409": *sequenceTooOldOrReceiptStale
        "410": *sessionUnknown
        "507": *sessionsFull
        <<: *atLeader
  /v1/topics/{topic}/messages/return:
    post:
      operationId: returnMessages
      summary: End leases, so that the messages are ready again
      description: On a node with users, needs the right consume on the topic.
      tags: [v1]
      parameters: [*topic, *mqSession, *mqSequence, *mqConfirmed, *mqForward, *mqShowEntry]
      requestBody:
        description: At most ${maxBodyBytes} bytes.
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Receipts"}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/CheckedReceipts"}}}}
        "404": *topicUnknown
        "409": *sequenceTooOldOrReceiptStale
        "410": *sessionUnknown
        "507": *sessionsFull
        <<: *atLeader
  /v1/topics/{topic}/messages/extend:
    post:
      operationId: extend
      summary: Change when leases end
      description: On a node with users, needs the right consume on the topic.
      tags: [v1]
      parameters:
        - *topic
        - *mqSession
        - *mqSequence
        - *mqConfirmed
        - *mqForward
        - *mqShowEntry
        - name: leaseMillis
          in: query
          required: true
          description: The time from now on.
          schema: {type: integer, format: int64, minimum: 0, maximum: 43200000}
        - name: handling
          in: query
          description: What has become of messages that were prefetched.
          schema: {type: string, enum: [started, failed]}
      requestBody:
        description: At most ${maxBodyBytes} bytes.
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Receipts"}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/CheckedReceipts"}}}}
        "404": *topicUnknown
        "409": *sequenceTooOldOrReceiptStale
        "410": *sessionUnknown
        "507": *sessionsOrQueuesFull
        <<: *atLeader
  /v1/topics/{topic}/messages/redrive:
    post:
      operationId: redrive
      summary: Move dead letters out of a topic
      description: On a node with users, needs the right consume on the topic.
      tags: [v1]
      parameters:
        - *topic
        - *mqSession
        - *mqSequence
        - *mqConfirmed
        - *mqForward
        - *mqShowEntry
        - name: max
          in: query
          description: By default, the maximum.
          schema: {type: integer, format: int64, minimum: 1, maximum: 10000}
        - name: to
          in: query
          description: By default, the topics where they were put. At most 249 bytes of UTF-8.
          schema: {type: string, maxLength: 249}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/Count"}}}}
        "404": *topicUnknown
        "409": *sequenceTooOld
        "410": *sessionUnknown
        "507": *sessionsOrQueuesFull
        <<: *atLeader
  /v1/batch:
    post:
      operationId: batch
      summary: Run independent operations, each with its own outcome
      description: On a node with users, needs any user.
      tags: [v1]
      parameters: [*mqForward, *mqShowEntry, *mqOnlyText]
      requestBody:
        description: At most ${maxBodyBytes} bytes.
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Batch"}}}
      responses:
        "200": {description: Success., content: {application/json: {schema: {$ref: "#/components/schemas/BatchResults"}}}}
        <<: *atLeader
  /v1/openapi.json:
    get:
      operationId: describe
      summary: Show this description
      description: On a node with users, needs any user.
      tags: [v1]
      responses:
        "200": {description: Success., content: {application/json: {schema: {type: object}}}}
        <<: *anyRoute

components:
  schemas:
    Appended:
      type: object
      properties:
        firstMessageId: {type: integer, format: int64, minimum: 0, description: The ids of the others follow it.}
        messageIds:
          type: array
          items: {type: integer, format: int64, minimum: 0, description: Replaces firstMessageId if there were duplicates.}
        count: {type: integer, format: int64, minimum: 0, description: The number of messages.}
      required: [count]
    Batch:
      type: object
      properties:
        operations: {type: array, items: {$ref: "#/components/schemas/Operation"}, minItems: 1, maxItems: 256}
      required: [operations]
    BatchResults:
      type: object
      properties:
        results: {type: array, items: {$ref: "#/components/schemas/OperationResult"}, description: "One each, in any order."}
      required: [results]
    CheckedReceipts:
      type: object
      properties:
        honoured: {type: array, items: {type: string, description: Identifies one lease of a message., examples: ["5-1-3fa94c07"]}}
        stale: {type: array, items: {type: string, description: Identifies one lease of a message., examples: ["5-1-3fa94c07"]}}
      required: [honoured, stale]
    Count:
      type: object
      properties:
        count: {type: integer, format: int64, minimum: 0, description: The number of messages.}
      required: [count]
    DeadLetter:
      type: object
      properties:
        topic: {type: string, description: Where it was put.}
        id: {type: integer, format: int64, minimum: 0, description: Its id there.}
        deliveries: {type: integer, format: int64, minimum: 0, description: How often it was leased there.}
      required: [topic, id, deliveries]
    Message:
      type: object
      properties:
        id: {type: integer, format: int64, minimum: 0, description: Increases within the topic.}
        attempt: {type: integer, format: int64, minimum: 0, description: "1 for the first lease."}
        lostLeases: {type: integer, format: int64, minimum: 0, description: "In a lease ahead: how many earlier ones have expired."}
        receipt: {type: string, description: Identifies one lease of a message., examples: ["5-1-3fa94c07"]}
        deadLetter: {$ref: "#/components/schemas/DeadLetter"}
        message: {type: string, description: "The message, if it is UTF-8."}
        messageBase64: {type: string, description: "Raw bytes, in place of message.", contentEncoding: base64}
        group: {type: string, description: An ordered topic delivers each group in order.}
        deduplicationId: {type: string, description: "Marks repeats, if the topic removes duplicates."}
        attributes: {type: object, additionalProperties: {type: string}}
      required: [id]
    Messages: {type: object, properties: {messages: {type: array, items: {$ref: "#/components/schemas/Message"}}}, required: [messages]}
    NewMessage:
      type: object
      properties:
        delayMillis:
          type: integer
          format: int64
          minimum: 0
          description: Replaces the delay of the topic. Not allowed with a group.
          maximum: 86400000
        message: {type: string, description: "The message, if it is UTF-8."}
        messageBase64: {type: string, description: "Raw bytes, in place of message.", contentEncoding: base64}
        group: {type: string, description: Keeps messages in order. The topic or a subscriber must be ordered.}
        deduplicationId: {type: string, description: Marks repeats. The topic or a subscriber must have deduplication.}
        attributes: {type: object, additionalProperties: {type: string}}
    NewSession:
      type: object
      properties:
        idleMillis:
          type: integer
          format: int64
          minimum: 1000
          description: The session ends after this time without a request.
          maximum: 86400000
          default: 300000
    Operation:
      type: object
      properties:
        op:
          type: string
          description: Needs the same right as the route of this name.
          enum: [put, take, lease, acknowledge, return, extend]
        topic: {type: string, description: The name of the topic. At most 249 bytes of UTF-8., maxLength: 249}
        session: {type: integer, format: int64, minimum: 1, description: Like Mq-Session. Requires sequence.}
        sequence: {type: integer, format: int64, minimum: 1, description: Like Mq-Sequence.}
        confirmed: {type: integer, format: int64, minimum: 0, description: Like Mq-Confirmed.}
        messages:
          type: array
          items: {oneOf: [{type: string, description: A message without options.}, {$ref: "#/components/schemas/NewMessage"}]}
          minItems: 1
          maxItems: 1000
        messagesBase64:
          type: array
          items: {type: string, description: "Raw bytes, in place of message.", contentEncoding: base64}
          minItems: 1
          maxItems: 1000
        max: {type: integer, format: int64, minimum: 1, description: "For take and lease. Default: 1.", maximum: 256}
        leaseMillis: {type: integer, format: int64, minimum: 0, description: For lease and extend., maximum: 43200000}
        aheadBytes:
          type: integer
          format: int64
          minimum: 1
          description: Prefetches up to this many bytes of messages. max may then be 1000.
          maximum: 4194304
        perGroup: {type: integer, format: int64, minimum: 1, description: "With aheadBytes: the most messages of one group.", maximum: 1000}
        handling: {type: string, description: What has become of messages that were prefetched., enum: [started, failed]}
        receipts: {type: array, items: {type: string, description: "For acknowledge, return, extend."}, minItems: 1, maxItems: 1000}
      required: [op, topic]
    OperationResult:
      type: object
      properties:
        index: {type: integer, format: int64, minimum: 0, description: "The position of the operation in the request, from 0."}
        status: {type: integer, format: int64, minimum: 0, description: The HTTP status that the operation would have had alone.}
        firstMessageId: {type: integer, format: int64, minimum: 0, description: Of a put. The ids of its other messages follow it.}
        messageIds:
          type: array
          items: {type: integer, format: int64, minimum: 0, description: Replaces firstMessageId if there were duplicates.}
        count: {type: integer, format: int64, minimum: 0, description: The number of messages that were put.}
        messages: {type: array, items: {$ref: "#/components/schemas/Message"}}
        honoured: {type: array, items: {type: string, description: A receipt that was accepted.}}
        stale: {type: array, items: {type: string, description: A receipt that was stale.}}
        code: {type: string, description: "The code of the error, if the operation failed."}
        definite: {type: boolean, description: True if the failed operation certainly had no effect.}
        detail: {type: string, description: "What failed, for people."}
        leader: {type: string, description: "The URL of the leader, for NOT_LEADER."}
      required: [index, status]
    Problem:
      type: object
      properties:
        type: {type: string, description: A URN for the code.}
        title: {type: string, description: The code in words.}
        status: {type: integer, format: int64, minimum: 0, description: The HTTP status.}
        code:
          type: string
          description: Later versions may add codes.
          examples:
            [BAD_REQUEST, UNAUTHORIZED, FORBIDDEN, SITE_REFUSED, NOT_FOUND, TOPIC_UNKNOWN, QUEUE_EMPTY, METHOD_NOT_ALLOWED, TOPIC_EXISTS,
             TOPIC_NOT_EMPTY, RECEIPT_STALE, CHANGE_REFUSED, CHANGE_TOO_EARLY, NOT_UPGRADED, DATA_LOST, SEQUENCE_TOO_OLD,
             SEQUENCE_REUSED, TOO_SOON, SESSION_UNKNOWN, NODE_REMOVED, TOO_LARGE, UNSUPPORTED_MEDIA_TYPE, NOT_LEADER, NO_LEADER, BUSY,
             STOPPING, DISK_FULL, QUEUES_FULL, TOPIC_FULL, SESSIONS_FULL, OUTCOME_UNKNOWN, INTERNAL]
        definite: {type: boolean, description: True if the request certainly had no effect.}
        detail: {type: string, description: "What failed, for people."}
      required: [type, title, status, code, definite, detail]
    Put:
      type: object
      properties:
        messages:
          type: array
          items: {oneOf: [{type: string, description: A message without options.}, {$ref: "#/components/schemas/NewMessage"}]}
          minItems: 1
          maxItems: 1000
        messagesBase64:
          type: array
          items: {type: string, description: "Raw bytes, in place of message.", contentEncoding: base64}
          minItems: 1
          maxItems: 1000
        afterSequence:
          type: integer
          format: int64
          minimum: 0
          description: Take effect only after this request of the session has succeeded.
      description: Has exactly one of its lists. The messages are all texts or all objects.
    Receipts:
      type: object
      properties:
        receipts:
          type: array
          items: {type: string, description: Identifies one lease of a message., examples: ["5-1-3fa94c07"]}
          minItems: 1
          maxItems: 1000
      required: [receipts]
    RrmqMessage:
      type: object
      properties:
        success: {type: boolean, description: "False in errors, whose code is in the header Mq-Error."}
        message: {type: string, description: The oldest message that is text.}
        messageBase64:
          type: string
          description: In place of message, for a binary message of release 0.11.0 or earlier, until all nodes run 0.13.0.
      required: [success]
    RrmqOutcome:
      type: object
      properties:
        success: {type: boolean, description: "False in errors, whose code is in the header Mq-Error."}
        detail: {type: string, description: Why access was denied.}
      required: [success]
    RrmqPut:
      type: object
      properties:
        topic: {type: string, description: The name of the topic. At most 249 bytes of UTF-8., maxLength: 249}
        message: {type: string, description: Any text.}
      required: [topic, message]
    RrmqTopics:
      type: object
      properties:
        success: {type: boolean, description: "False in errors, whose code is in the header Mq-Error."}
        topics: {type: array, items: {type: string, description: In order of creation.}}
      required: [success, topics]
    Session:
      type: object
      properties:
        session: {type: integer, format: int64, minimum: 0, description: The value of the header Mq-Session.}
        idleMillis:
          type: integer
          format: int64
          minimum: 1000
          description: The session ends after this time without a request.
          maximum: 86400000
          default: 300000
        format: {type: integer, format: int64, minimum: 0, description: "The format of the cluster, which says what all its nodes support."}
      required: [session, idleMillis, format]
    Settings:
      type: object
      properties:
        delayMillis:
          type: integer
          format: int64
          minimum: 0
          description: "Messages are ready after this time. Default: 0."
          maximum: 86400000
        timeToLiveMillis:
          type: integer
          format: int64
          minimum: 0
          description: "Messages that are not taken in this time are removed. Default: 0, never."
          maximum: 4611686018427387903
        leaseMillis:
          type: integer
          format: int64
          minimum: 100
          description: "Duration of leases that ask for none. Default: 30000."
          maximum: 43200000
        deadLetterTopic:
          type: string
          description: Gets messages after maxDeliveries. It must exist. An empty name ends the rule. At most 249 bytes of UTF-8.
          maxLength: 249
        maxDeliveries: {type: integer, format: int64, minimum: 1, description: "Requires deadLetterTopic. Default: 5.", maximum: 1000}
        maxMessages: {type: integer, format: int64, minimum: 0, description: "Limit, leased messages included. Default: 0, unlimited."}
        maxBytes: {type: integer, format: int64, minimum: 0, description: "Limit, leased messages included. Default: 0, unlimited."}
        dropsOldest: {type: boolean, description: "Beyond the limits, remove the oldest messages instead of refusing puts."}
        ordered: {type: boolean, description: "While a message is on lease, the others of its group wait."}
        deduplication:
          type: string
          description: "Which messages repeat one of the last five minutes. Default: off."
          enum: ["off", by_id, by_content]
        acceptsExpired: {type: boolean, description: The receipt of an expired lease works until the next delivery.}
        source:
          type: string
          description: >-
            This topic gets a copy of each put to the source, which must exist. An empty name ends that. At most 249 bytes of UTF-8.
          maxLength: 249
        publishesOnly: {type: boolean, description: Messages go only to the topics that have this one as their source.}
        deadLettersKeepAge: {type: boolean, description: The time to live of dead letters in this topic counts from their put.}
        faithfulSeed: {type: integer, format: int64, minimum: 0, description: "Makes leases reorder and repeat messages. Default: 0, off."}
        attributes:
          type: object
          additionalProperties: {type: [string, "null"]}
          description: Texts for your own use, up to 64 KiB together. null removes one.
    Status:
      type: object
      properties:
        role: {type: string, description: The role of this node., enum: [Leader, Follower, Candidate]}
        term: {type: integer, format: int64, minimum: 0, description: Its Raft term.}
        node: {type: string, description: Its name.}
        leader: {type: [string, "null"], description: "The leader, if known."}
        membership: {type: string, description: "Whether this node is a member, and votes."}
        commit: {type: integer, format: int64, minimum: 0, description: The index of the last committed entry.}
        applied: {type: integer, format: int64, minimum: 0, description: The index of the last applied entry.}
        repairing: {type: boolean, description: True while it recovers lost data.}
      required: [role, term, node, membership, commit, applied, repairing]
    Topic:
      type: object
      properties:
        topic: {type: string, description: The name of the topic. At most 249 bytes of UTF-8., maxLength: 249}
        ready: {type: integer, format: int64, minimum: 0, description: Messages that are neither leased nor delayed.}
        leased: {type: integer, format: int64, minimum: 0, description: Messages on lease.}
        delayed: {type: integer, format: int64, minimum: 0, description: Messages whose delay is not over.}
        binary: {type: integer, format: int64, minimum: 1, description: "Messages that SQS and GET /message pass over, if any."}
        nextMessageId: {type: integer, format: int64, minimum: 0, description: The id of the next message.}
        bytes: {type: integer, format: int64, minimum: 0, description: The size of all messages.}
        retryRoom:
          type: integer
          format: int64
          minimum: 0
          description: "With the header Mq-Retry-Room: true, how many more failed messages may wait on leases."
        settings: {$ref: "#/components/schemas/Settings"}
      required: [topic, ready, leased, delayed, nextMessageId, bytes, settings]
    TopicName:
      type: object
      properties:
        topic: {type: string, description: The name of the topic. At most 249 bytes of UTF-8., maxLength: 249}
      required: [topic]
    Topics: {type: object, properties: {topics: {type: array, items: {$ref: "#/components/schemas/Topic"}}}, required: [topics]}
  securitySchemes:
    token: {type: http, scheme: bearer, description: The secret of a user.}
    signature: {type: http, scheme: AWS4-HMAC-SHA256, description: "AWS Signature Version 4, with the name of a user as access key."}
    certificate: {type: mutualTLS, description: Its common name is the name of a user.}
