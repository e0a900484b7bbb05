openapi: 3.1.0
info:
  title: The admin API of mqnode
  version: "1"
  description: Served on the internal port of each node. Later releases only add to it. See docs/operating/operations.md.
security:
  - token: []
paths:
  /admin/faults:
    put:
      operationId: addFaults
      summary: Inject faults, all or none. Needs --allow-faults
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewFaults"}}}
      responses:
        "200":
          description: The new faults.
          content: {application/json: {schema: {$ref: "#/components/schemas/Faults"}}}
        default: {$ref: "#/components/responses/Error"}
    get:
      operationId: listFaults
      summary: List the active faults
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Faults"}}}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: renewFaults
      summary: Keep faults from expiring
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Renewal"}}}
      responses:
        "200":
          description: Those that were still active.
          content: {application/json: {schema: {$ref: "#/components/schemas/Faults"}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: clearFaults
      summary: Clear faults
      parameters:
        - {name: id, in: query, schema: {type: string}, description: "Clear only this one."}
      responses:
        "200":
          description: The cleared faults.
          content: {application/json: {schema: {$ref: "#/components/schemas/Faults"}}}
        default: {$ref: "#/components/responses/Error"}
  /admin/power-loss:
    post:
      operationId: losePower
      summary: Discard unsynced data and exit. Needs --allow-faults
      responses:
        "204":
          description: Usually not sent, because the process has ended.
        default: {$ref: "#/components/responses/Error"}
  /admin/pause:
    post:
      operationId: preparePause
      summary: Briefly leave the shared port to other nodes, before SIGSTOP
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Empty"}}}
        default: {$ref: "#/components/responses/Error"}
  /admin/election:
    post:
      operationId: startElection
      summary: Start an election on this node
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Election"}}}
      responses:
        "202":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Election"}}}
        default: {$ref: "#/components/responses/Error"}
  /admin/transfer:
    post:
      operationId: transferLeadership
      summary: Start to transfer the leadership. Needs the leader
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Transfer"}}}
      responses:
        "202":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Transfer"}}}
        default: {$ref: "#/components/responses/Error"}
  /admin/state:
    get:
      operationId: getState
      summary: Show the state of this node
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/AdminState"}}}
        default: {$ref: "#/components/responses/Error"}
  /admin/log:
    get:
      operationId: getLog
      summary: Show log entries
      parameters:
        - {name: after, in: query, required: true, schema: {type: integer, minimum: 0}, description: "The index before the first entry."}
        - {name: max, in: query, required: true, schema: {type: integer, minimum: 0, maximum: 100}, description: "The most entries."}
        - {name: message, in: query, schema: {type: string}, description: "A message to look for in all entries behind after."}
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Log"}}}
        default: {$ref: "#/components/responses/Error"}
  /admin/events:
    get:
      operationId: getEvents
      summary: Show recent events, or follow them
      parameters:
        - {name: after, in: query, schema: {type: integer}, description: "The id of the last known event."}
        - {name: checkpoints, in: query, schema: {type: boolean}, description: "Also stream checkpoints."}
        - {name: Last-Event-ID, in: header, schema: {type: integer}, description: "Replaces after."}
      responses:
        "200":
          description: Success.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Events"}}
            text/event-stream: {schema: {type: string}}
        default: {$ref: "#/components/responses/Error"}
  /admin/backup:
    get:
      operationId: backUp
      summary: Download a backup. Needs the leader
      parameters:
        - {name: version, in: query, schema: {type: integer}, description: "The newest format that the caller can read. Less than 3 is refused."}
      responses:
        "200":
          description: Success.
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
        default: {$ref: "#/components/responses/Error"}
  /admin/snapshot:
    post:
      operationId: takeSnapshot
      summary: Take a snapshot and compact the log
      responses:
        "200":
          description: The snapshot is durable.
          content: {application/json: {schema: {$ref: "#/components/schemas/Snapshot"}}}
        default: {$ref: "#/components/responses/Error"}
  /admin/init:
    post:
      operationId: init
      summary: Let this empty node found a cluster
      responses:
        "202":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Init"}}}
        default: {$ref: "#/components/responses/Error"}
  /admin/members:
    post:
      operationId: changeMembers
      summary: Change the members. Needs the leader
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/MemberChange"}}}
      responses:
        "200":
          description: The change is committed.
          content: {application/json: {schema: {$ref: "#/components/schemas/Members"}}}
        default: {$ref: "#/components/responses/Error"}
  /admin/users:
    post:
      operationId: reloadUsers
      summary: Reload the file of users
      responses:
        "200":
          description: Success.
          content: {application/json: {schema: {$ref: "#/components/schemas/Users"}}}
        default: {$ref: "#/components/responses/Error"}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: MQ_ADMIN_TOKEN of the node.}
  responses:
    Error:
      description: An error, or with 307 the address of the leader in Location. docs/queue/http.md lists the codes.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  schemas:
    NewFaults:
      type: object
      required: [faults]
      properties:
        faults: {type: array, items: {$ref: "#/components/schemas/Fault"}}
    Fault:
      type: object
      description: A field that the effect does not have is refused.
      required: [effect]
      properties:
        effect: {type: string, enum: [block, delay, drop, duplicate, reorder, bandwidth, reset, disk-slow, disk-fail, disk-full, bit-flip, torn-tail, clock-drift, clock-jump, slow-force, fail-force, full-disk], description: "Answers use the last three for disk-slow, disk-fail and disk-full."}
        peers: {type: array, items: {type: string}, description: "Of network faults: nodes such as n2; by default all."}
        direction: {type: string, enum: [in, out, both], description: "Of network faults, as seen from this node; by default both."}
        messages: {type: array, items: {type: string, enum: [append, append-reply, vote, vote-reply, pre-vote, pre-vote-reply, timeout-now, repaired, snapshot, snapshot-reply]}, description: "Of network faults; by default all."}
        leaseMillis: {type: integer, minimum: 1, maximum: 604800000, description: "When the node clears the fault; by default 60000. At most 3600000, unless mqctl has started the node on its own machine."}
        seed: {type: integer, description: "Of random choices."}
        delayMillis: {type: integer, minimum: 1, maximum: 60000, description: "Required by delay and disk-slow; for reorder by default 20."}
        jitterMillis: {type: integer, minimum: 0, maximum: 60000, description: "Of delay and disk-slow; at most delayMillis."}
        rate: {type: number, exclusiveMinimum: 0, maximum: 1, description: "Of drop, duplicate, reorder, reset, disk-fail and bit-flip; by default 1."}
        bytesPerSecond: {type: integer, minimum: 1, description: "Required by bandwidth."}
        calls: {type: integer, minimum: 0, maximum: 1000000, description: "Of disk-fail and disk-full: how many calls fail; 0 for all."}
        keepsBytes: {type: boolean, description: "Of disk-fail: the bytes of the failed sync stay readable."}
        atFsync: {type: integer, minimum: 0, maximum: 1000000, description: "Of torn-tail: cut the power at this fsync instead of the next write."}
        speed: {type: number, minimum: 0.05, maximum: 20, description: "Required by clock-drift; 2 is twice as fast."}
        jumpMillis: {type: integer, minimum: -60000, maximum: 60000, description: "Required by clock-jump; not 0."}
        id: {type: string, readOnly: true}
        remainingMillis: {type: integer, readOnly: true}
    Faults:
      type: object
      properties:
        faults: {type: array, items: {$ref: "#/components/schemas/Fault"}}
        evidence: {type: object, additionalProperties: {$ref: "#/components/schemas/Evidence"}, description: "By the id of a network fault."}
    Evidence:
      type: object
      description: The traffic that a fault has affected.
      properties:
        messages: {type: integer}
        bytes: {type: integer}
        connections: {type: integer}
        doubt: {type: string, description: "Why traffic may have escaped; usually empty."}
    Renewal:
      type: object
      required: [renew, leaseMillis]
      properties:
        renew: {type: array, items: {type: string}, description: "Ids of faults."}
        leaseMillis: {type: integer, minimum: 1, maximum: 3600000}
    Election:
      type: object
      properties:
        afterMillis: {type: integer, minimum: 0, maximum: 60000, description: "Wait this long first."}
    Transfer:
      type: object
      properties:
        target: {type: string, description: "By default the most up-to-date follower."}
    Log:
      type: object
      properties:
        after: {type: integer, description: "Higher than asked if a snapshot has replaced the entries."}
        entries: {type: array, items: {$ref: "#/components/schemas/Cell"}}
        found: {type: boolean, description: "Only with the parameter message: whether an entry puts it."}
    Cell:
      type: object
      properties:
        term: {type: integer}
        kind: {type: string}
        text: {type: string, description: "The first 40 characters; for a put, of its first message."}
        topic: {type: string, nullable: true}
        count: {type: integer, description: "The number of messages of a put."}
        truncated: {type: boolean, description: "Whether text is only the beginning."}
        binary: {type: boolean, description: "Whether the first message is not UTF-8."}
    Events:
      type: object
      properties:
        events: {type: array, items: {$ref: "#/components/schemas/NodeEvent"}}
    NodeEvent:
      type: object
      properties:
        id: {type: integer}
        at: {type: string}
        node: {type: string}
        type: {type: string, description: "role, members, fault, peer or storage; in streams also commit."}
        text: {type: string}
        role: {type: [string, "null"]}
        leader: {type: [string, "null"]}
        term: {type: [integer, "null"]}
        commitIndex: {type: [integer, "null"]}
    Snapshot:
      type: object
      properties:
        index: {type: integer}
    Init:
      type: object
      properties:
        node: {type: string}
    Empty:
      type: object
      properties: {}
    MemberChange:
      type: object
      description: Exactly one of the fields.
      properties:
        add: {type: array, items: {$ref: "#/components/schemas/Address"}}
        promote: {type: array, items: {type: string}}
        remove: {type: array, items: {type: string}}
        move: {type: array, items: {$ref: "#/components/schemas/Address"}}
    Address:
      type: object
      required: [node, clientUrl, peerUrl]
      properties:
        node: {type: string}
        clientUrl: {type: string}
        peerUrl: {type: string}
    Members:
      type: object
      properties:
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
    Member:
      type: object
      properties:
        node: {type: string}
        clientUrl: {type: [string, "null"]}
        peerUrl: {type: [string, "null"]}
        suffrage: {type: string, enum: [voter, learner, none]}
    AdminState:
      type: object
      properties:
        node: {type: string}
        clusterId: {type: string}
        version: {type: string}
        startedAt: {type: string}
        dataDirectory: {type: string}
        pid: {type: integer}
        role: {type: string, enum: [FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER]}
        term: {type: integer}
        vote: {type: [string, "null"]}
        leader: {type: [string, "null"]}
        firstIndex: {type: integer}
        lastIndex: {type: integer}
        lastTerm: {type: integer}
        durableIndex: {type: integer}
        commitIndex: {type: integer}
        appliedIndex: {type: integer}
        slowForceMillis: {type: integer, description: "The time of an fsync if that is too slow for elections, else 0."}
        stateHash: {type: string, description: "Of the queues at appliedIndex."}
        logTimeMillis: {type: integer}
        pendingRequests: {type: integer}
        messages: {type: integer}
        messagesPut: {type: integer}
        queueBytes: {type: integer}
        maxQueueBytes: {type: integer}
        refuses: {type: [string, "null"], description: "The code with which a leader rejects puts while disk or memory is full."}
        membership: {type: string, enum: [voter, learner, joining, removed]}
        changingMembers: {type: boolean}
        lastNumber: {type: integer, description: "The highest number that a member has ever had."}
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
        followers: {type: array, items: {$ref: "#/components/schemas/Follower"}, description: "Only on the leader."}
        links: {type: array, items: {$ref: "#/components/schemas/Link"}}
        faults: {type: integer, description: "The number of active faults."}
        damage: {type: [string, "null"], description: "What the disk has lost, until it is repaired."}
        damagedFiles: {type: array, items: {type: string}}
        repairedDamage: {type: [string, "null"]}
        divergence: {type: [string, "null"], description: "Set if the queues differ from those of other nodes."}
        tls: {oneOf: [{$ref: "#/components/schemas/Tls"}, {type: "null"}]}
        users: {oneOf: [{$ref: "#/components/schemas/Users"}, {type: "null"}]}
        openToAll: {type: boolean, description: "The node's clients need no credentials, and other machines can reach it."}
        founding: {oneOf: [{$ref: "#/components/schemas/Founding"}, {type: "null"}]}
    Follower:
      type: object
      properties:
        node: {type: string}
        matchIndex: {type: integer}
        nextIndex: {type: integer}
        active: {type: boolean}
        repairing: {type: boolean}
    Link:
      type: object
      properties:
        peer: {type: string}
        outgoing: {type: boolean}
        incoming: {type: boolean}
        problem: {type: [string, "null"], description: "Why the outgoing connection is down."}
        refusal: {type: [string, "null"], description: "Why this node has refused the peer."}
    Tls:
      type: object
      properties:
        mode: {type: string}
        serial: {type: string}
        issuer: {type: string}
        expiresAt: {type: string}
        caExpiresAt: {type: string}
        authorities: {type: array, items: {type: string}}
        problem: {type: [string, "null"], description: "Why the current files are not in use."}
    Users:
      type: object
      properties:
        count: {type: integer}
        error: {type: [string, "null"], description: "Why an earlier version of the file is still in use."}
    Founding:
      type: object
      properties:
        id: {type: [string, "null"]}
        bootstrap: {type: string}
        joined: {type: boolean}
    Problem:
      type: object
      properties:
        code: {type: string}
        definite: {type: boolean, description: "True if the request had no effect."}
        detail: {type: string}
