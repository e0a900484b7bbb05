#!/bin/sh
# An ordinary integration test, which knows nothing of mqctl: it submits a job and checks the result.
set -e
job=$$
timeout 5 redis-cli lpush jobs $job > /dev/null
result=$(timeout 5 redis-cli brpoplpush "result:$job" checked 2)
[ "$result" = $((job * job)) ] || {
  echo "expected $((job * job)), got \"$result\""
  exit 1
}
