#!/bin/sh
# Takes numbers from the list "jobs", and puts the square of each into a list of its own.
set -e
while :; do
  job=$(redis-cli -h redis brpoplpush jobs taken 1)
  case $job in '' | *[!0-9]*) continue ;; esac
  redis-cli -h redis lpush "result:$job" $((job * job)) > /dev/null
done
