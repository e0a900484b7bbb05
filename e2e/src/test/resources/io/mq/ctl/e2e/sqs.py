"""Uses the endpoint in the first argument as an application would, and prints "done"."""

import sys

import boto3
from botocore.exceptions import ClientError

sqs = boto3.resource(
    "sqs",
    endpoint_url=sys.argv[1],
    region_name="eu-central-1",
    aws_access_key_id="any",
    aws_secret_access_key="secret",
)
queue = sqs.create_queue(QueueName="boto", Attributes={"VisibilityTimeout": "60"})
assert queue.url == sys.argv[1] + "/000000000000/boto", queue.url
assert queue.attributes["VisibilityTimeout"] == "60", queue.attributes

attributes = {
    "City": {"DataType": "String", "StringValue": "Ulm"},
    "Key": {"DataType": "Binary", "BinaryValue": b"\x00\xff"},
}
text = "<a href='x'>&amp;</a>\r\n \U0001f600"
queue.send_message(MessageBody=text, MessageAttributes=attributes)
[message] = queue.receive_messages(MessageAttributeNames=["All"], WaitTimeSeconds=5)
assert message.body == text, message.body
assert message.message_attributes == attributes, message.message_attributes
message.change_visibility(VisibilityTimeout=0)
[message] = queue.receive_messages(AttributeNames=["All"], WaitTimeSeconds=5)
assert message.attributes["ApproximateReceiveCount"] == "2", message.attributes
message.delete()
assert queue.receive_messages() == []

entries = [{"Id": str(i), "MessageBody": str(i)} for i in range(3)]
assert len(queue.send_messages(Entries=entries)["Successful"]) == 3
received = queue.receive_messages(MaxNumberOfMessages=10)
assert [each.body for each in received] == ["0", "1", "2"], received
handles = [{"Id": each.body, "ReceiptHandle": each.receipt_handle} for each in received]
assert len(queue.delete_messages(Entries=handles)["Successful"]) == 3

queue.delete()
try:
    sqs.get_queue_by_name(QueueName="boto")
    raise AssertionError("the queue still exists")
except ClientError as e:
    assert e.response["Error"]["Code"] == "AWS.SimpleQueueService.NonExistentQueue", e
print("done")
