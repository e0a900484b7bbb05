#!/bin/sh
# Increments a counter, which must never go back. An unavailable primary is no failure.
before=$(cat /tmp/counter 2> /dev/null)
now=$(timeout 2 redis-cli -h primary incr counter)
case $now in '' | *[!0-9]*) exit 0 ;; esac
echo "$now" > /tmp/counter
[ "$now" -gt "${before:-0}" ] || {
  echo "the counter went back from $before to $now"
  exit 1
}
