// Clients of a queue with @aws-sdk/client-sqs and sqs-consumer. Prints what they do, as SqsClients.read expects.
// Arguments: endpoint, queue, queue of dead letters. Sends until the end of stdin, and consumes until killed.

const { SQSClient, ...commands } = require("@aws-sdk/client-sqs");
const { Consumer } = require("sqs-consumer");

const [endpoint, queue, dead] = process.argv.slice(2);
const sqs = new SQSClient({ endpoint, region: "us-east-1", credentials: { accessKeyId: "any", secretAccessKey: "any" } });
const say = (event, text) => process.stdout.write(`${event} ${text}\n`);
let sending = true;

async function send(name) {
  for (let number = 3; sending; number += 3) {
    const bodies = [0, 1, 2].map((i) => `${name} ${number + i}`);
    try {
      await sqs.send(new commands.SendMessageCommand({ QueueUrl: queue, MessageBody: bodies[0] }));
      say("sent", bodies[0]);
      const Entries = [1, 2].map((i) => ({ Id: `${i}`, MessageBody: bodies[i] }));
      const batch = await sqs.send(new commands.SendMessageBatchCommand({ QueueUrl: queue, Entries }));
      batch.Successful.forEach((entry) => say("sent", bodies[Number(entry.Id)]));
    } catch (e) {
      say("failed", e);
    }
  }
}

/** Refuses every 50th message, until it is a dead letter. Extends every tenth. */
async function handle(message) {
  const number = Number(message.Body.split(" ")[1]);
  const change = { QueueUrl: queue, ReceiptHandle: message.ReceiptHandle };
  if (number % 50 === 0) {
    try {
      await sqs.send(new commands.ChangeMessageVisibilityCommand({ ...change, VisibilityTimeout: 0 }));
    } catch (e) {
      // An earlier attempt may have returned the message, but its response was lost.
      if (!String(e.name).includes("MessageNotInflight")) throw e;
    }
    return undefined;
  }
  if (number % 10 === 1) {
    await sqs.send(new commands.ChangeMessageVisibilityCommand({ ...change, VisibilityTimeout: 60 }));
  }
  say("processed", message.Body);
  return message;
}

function consume(options) {
  const consumer = Consumer.create({ sqs, waitTimeSeconds: 5, ...options });
  consumer.on("error", (e) => say("failed", e));
  consumer.on("processing_error", (e) => say("failed", e));
  consumer.start();
}

consume({
  queueUrl: queue,
  batchSize: 10,
  handleMessageBatch: async (messages) => (await Promise.all(messages.map(handle))).filter((message) => message),
});
consume({
  queueUrl: dead,
  handleMessage: async (message) => {
    say("buried", message.Body);
    return message;
  },
});
const senders = [send("node1"), send("node2")];
process.stdin.resume().on("end", async () => {
  sending = false;
  await Promise.all(senders);
  say("stopped", "sending");
});
