#!/usr/bin/env bash
# Runs a script in ./home as a user with a range of ids, with the checkout at $MQ. It keeps its pid.
# If root runs it, the user is nobody, who gets the range only in a mount namespace of this script.
#   without-root.sh CHECKOUT SCRIPT
set -euo pipefail
if [[ $EUID = 0 && /proc/self/ns/mnt -ef /proc/$PPID/ns/mnt ]]; then
  exec unshare --mount "$0" "$@"
fi
mkdir -p home/run
MQ=$1 user=()
if [[ $EUID = 0 ]]; then
  # The checkout and Docker Compose may lie in a folder that only root can enter.
  MQ=$PWD/mq
  mkdir "$MQ"
  mount --bind -o ro "$1" "$MQ"
  [[ ! -d bin ]] || cp "$(type -P docker-compose)" bin/
  echo nobody:200000:65536 > ids
  mount --bind ids /etc/subuid
  mount --bind ids /etc/subgid
  chown -R 65534:65534 home
  user=(setpriv --reuid 65534 --regid 65534 --clear-groups)
  unset CONTAINERS_STORAGE_CONF
fi
cd home
export MQ MQ_BUILT=$MQ HOME=$PWD XDG_STATE_HOME=$PWD/state XDG_RUNTIME_DIR=$PWD/run
exec "${user[@]}" sh -ec "$2"
