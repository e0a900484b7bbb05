#!/bin/sh
# Increments a counter, which must never go back. Exit code 75 says that the primary was unavailable.
before=$(cat /tmp/counter 2> /dev/null)
now=$(timeout 2 redis-cli -h primary incr counter)
case $now in '' | *[!0-9]*) exit 75 ;; esac
echo "$now" > /tmp/counter
[ "$now" -gt "${before:-0}" ] || {
  echo "the counter went back from $before to $now"
  exit 1
}
