#!/usr/bin/env bash
# Runs podman on a machine of a sandbox, where it takes itself for root. It has no access to the
# stores of the user's own podman: images, containers and volumes all lie in the cluster's folder.
#
#   container.sh load FILE            loads the image on standard input, and writes its name to FILE
#   container.sh run FOLDER           runs the container whose settings.sh is in FOLDER
#   container.sh exec FOLDER WORD...  runs a command in it
set -euo pipefail
umask 022
images=$(readlink "${0%/*}/store" || dirname "$0")/images
run=/run/mq-containers
crun=(crun --root "$run/crun")

# The values that settings.sh replaces.
service='' image='' volumes='' shared='' workdir='' stop_signal='' restart='' ends='' optional='' 
interval=0 timeout=0 retries=0
create=() exec_options=() shared_volumes=() sysctls=() health=() access=()

# /run is empty at each start of a node, so podman recovers from a kill as it does from a reboot.
configure() {
  mkdir -p "$run"
  export HOME=$run XDG_RUNTIME_DIR=$run XDG_CONFIG_HOME=$run XDG_DATA_HOME=$run TMPDIR=$1
  export CONTAINERS_CONF=$run/containers.conf CONTAINERS_STORAGE_CONF=$run/storage.conf
  unset CONTAINER_HOST CONTAINER_CONNECTION CONTAINERS_CONF_OVERRIDE STORAGE_DRIVER STORAGE_OPTS NOTIFY_SOCKET
  cat > "$CONTAINERS_CONF" << END
[engine]
cgroup_manager = "cgroupfs"
events_logger = "none"
runtime = "crun"
tmp_dir = "$run/libpod"
[network]
network_config_dir = "$run/networks"
END
  printf '[storage]\ndriver = "overlay"\nrunroot = "%s/storage"\ngraphroot = "%s/unused"\n' \
    "$run" "$run" > "$CONTAINERS_STORAGE_CONF"
  # The user's own podman keeps its store and a cache there.
  [[ ! -d /var/lib/containers ]] || mount -t tmpfs none /var/lib/containers
}

load() {
  mkdir -p "$images"
  configure "$images"
  # An overlay cannot lie on another one, as it would in a container. vfs copies the image instead.
  if [[ ! -e $images.driver ]]; then
    if [[ $(stat -f -c %T "$images") == overlayfs ]]; then echo vfs; else echo overlay; fi > "$images.driver"
  fi
  local loaded
  loaded=$(command podman --root "$images" --storage-driver "$(< "$images.driver")" load --quiet)
  echo "${loaded##*[ ,]}" > "$1"
}

podman() {
  local driver options
  driver=$(< "$images.driver")
  options=(--storage-driver "$driver" --storage-opt "$driver.imagestore=$images")
  # Otherwise a killed node lives on until Linux has synced the whole disk under the overlay.
  [[ $driver != overlay ]] || options+=(--storage-opt overlay.mountopt=volatile)
  command podman --root "$folder/store" --volumepath "$volumes" --runtime-flag "root=$run/crun" \
    "${options[@]}" "$@"
}

# The container keeps its own files across restarts, as with docker restart, until it is recreated or
# its data is wiped.
create_once() {
  [[ ! -e $volumes/.container-created || -e $folder/recreate ]] || return 0
  rm -rf "$folder/store" "$folder/id"
  local name i
  for ((i = 0; i < ${#access[@]}; i += 3)); do
    chown "${access[i]}" "${access[i + 2]}"
    chmod "${access[i + 1]}" "${access[i + 2]}"
  done
  for name in "${shared_volumes[@]}"; do
    podman volume create -o type=none -o o=bind -o "device=$shared/${name#shared-}" "$name" > /dev/null
  done
  podman create --name node --cidfile "$folder/id" --pull never --network host --no-hosts --dns none \
    --cgroups disabled --ulimit host --log-driver none --no-healthcheck --image-volume ignore \
    --http-proxy=false --systemd false "${create[@]}" "$(< "$image")" > /dev/null
  # This fills the volumes from the image. A power loss must not take that back.
  if ! podman init node > /dev/null 2>&1; then
    # Docker creates a working directory that the image lacks, where podman refuses it.
    mkdir -p "$run/tree/$workdir"
    tar -C "$run/tree" -c "./$workdir" | podman cp --archive=false - node:/
    podman init node > /dev/null
  fi
  rm -f "$folder/recreate"
  # What the first container has written to its volumes is as synced as it was.
  [[ ! -e $volumes/.container-created ]] || return 0
  : > "$volumes/.container-created"
  find "${volumes%/*}" \( -type f -o -type d \) -exec sync {} +
}

is_running() {
  [[ $("${crun[@]}" state "$(< "$folder/id")" 2> /dev/null) == *'"running"'* ]]
}

# Appends its arguments to the variable json, as the strings of a list.
add_strings() {
  local word code separator='' control
  for word; do
    word=${word//\\/\\\\}
    word=${word//\"/\\\"}
    while [[ $word =~ [$'\001'-$'\037'] ]]; do
      control=${BASH_REMATCH[0]}
      printf -v code '\\u%04x' "'$control"
      word=${word//"$control"/"$code"}
    done
    json+=$separator\"$word\"
    separator=,
  done
}

# Runs a command as the container's user, whose ids and groups podman has looked up in the image.
# The options of crun cannot give groups, so it gets a description of the process.
inside() {
  local id config option json='{' directory=/ variables=() LC_ALL=C
  local user='"user": *\{[^}]*"uid"[^}]*\}' capabilities='"capabilities": *\{[^}]*\}'
  id=$(< "$folder/id")
  config=$(< "$run/crun/$id/config.json")
  [[ $config =~ $user ]] || exit 125
  json+=${BASH_REMATCH[0]},
  [[ ! $config =~ $capabilities ]] || json+=${BASH_REMATCH[0]},
  for option in "${exec_options[@]}" "${forwarded[@]}"; do
    case $option in
      --cwd=*) directory=${option#*=} ;;
      --env=*) variables+=("${option#*=}") ;;
    esac
  done
  json+='"cwd":' && add_strings "$directory"
  json+=',"env":[' && add_strings "${variables[@]}"
  json+='],"args":[' && add_strings "$@"
  exec "${launcher[@]}" "${crun[@]}" exec --process /dev/fd/8 "$id" 8<<< "$json]}"
}

is_healthy() {
  [[ ${#health[@]} -gt 0 ]] || return 0
  # Unlike podman exec, crun leaves the command in its process group, where timeout reaches it.
  (launcher=(timeout -s KILL "$timeout") && inside "${health[@]}") > "$folder/health.log" 2>&1 9>&-
}

# A node is ready while its file is locked. Unlike a file's existence, a lock ends with the node.
watch_health() {
  trap 'exit 0' TERM
  exec 9> "$folder/ready"
  until is_running; do sleep 0.05; done
  local failures=$retries
  while :; do
    if is_healthy; then
      failures=0
      flock 9
    elif ((++failures >= retries)); then
      flock -u 9
    fi
    # A container that is not healthy is checked sooner, so that a run does not wait for the interval.
    if ((failures >= retries)); then sleep 0.3 9>&-; else sleep "$interval" 9>&-; fi
  done
}

restarts() {
  case $restart in
    always) [[ $ends != must || $1 != 0 ]] ;;
    on-failure) (($1 != 0)) ;;
    on-failure:*) (($1 != 0 && $2 <= 10#${restart#*:})) ;;
    *) false ;;
  esac
}

stop() {
  stopping=yes
  "${crun[@]}" kill "$(< "$folder/id")" "$stop_signal" 2> /dev/null || exit 143
  : > "$folder/signalled" # A container that is held at a point may go on now.
}

# Runs the container to its end, and sets status.
run_once() {
  local container watcher=''
  # Linux refuses to mount an overlay again while this says that it was not synced.
  rm -rf "$folder"/store/overlay/*/work/work/incompat
  rm -f "$folder/stopped" "$folder/signalled"
  podman start --attach --sig-proxy=false node &
  container=$!
  if [[ $ends != must ]]; then
    watch_health 2> /dev/null &
    watcher=$!
  fi
  # A signal interrupts wait.
  while status=0 && { wait "$container" || status=$?; } && kill -0 "$container" 2> /dev/null; do :; done
  : > "$folder/stopped" # The name server no longer knows the container.
  [[ -z $watcher ]] || kill -KILL "$watcher" 2> /dev/null || true
  [[ -z $watcher ]] || wait "$watcher" 2> /dev/null || true
}

# Appends a line for mqctl. The log has the real time, even if a fault has moved this clock.
note_exit() {
  echo "mqctl: $service exited with $status$2"
  echo "$(stat -L -c '%.3Y %s' /proc/self/fd/2) $status $1" >> "$folder/exits"
}

# A service without ports and a health check may be a job that nothing waits for, such as a seed.
may_end() {
  [[ $ends != never && ($ends != early || ! -e ${images%/*}/started) ]]
}

# Never exits with 0, because the node would then last as long as any process that is left on it.
run() {
  configure "$folder"
  # crun refuses a machine with both versions of cgroups, although it is to use neither.
  [[ ! -d /sys/fs/cgroup/unified ]] || unshare --cgroup mount -t cgroup2 none /sys/fs/cgroup
  local setting name attempt stopping='' status=0
  for setting in net.ipv4.ip_unprivileged_port_start=0 "${sysctls[@]}"; do
    name=${setting%%=*}
    echo "${setting#*=}" > "/proc/sys/${name//./\/}"
  done
  create_once
  trap stop TERM
  for ((attempt = 1; ; attempt++)); do
    [[ $ends == may || ! -e $volumes/.completed ]] || break
    run_once
    [[ -z $stopping ]] || exit 143
    restarts "$status" "$attempt" || break
    note_exit restarts ", and starts again because of restart: $restart"
    sleep 1
  done
  if [[ $status != 0 && $ends == must && $optional == true ]]; then
    echo "mqctl: $service exited with $status, but no service requires it" | tee "$folder/given-up"
  elif [[ $status != 0 ]]; then
    note_exit stays ''
    exit "$status"
  elif ! may_end; then
    note_exit stays '; if it is meant to end, add it to x-mq.spare'
    exit 1
  fi
  : > "$volumes/.completed"
  exec flock "$folder/ready" sleep infinity
}

if [[ $1 == load ]]; then
  load "$2"
  exit
fi
folder=$2 launcher=() forwarded=()
# shellcheck source=/dev/null
source "$folder/settings.sh"
if [[ $1 == run ]]; then
  run
elif is_running 2> /dev/null; then
  for variable in "${!MQ_@}" "${!ANTITHESIS_@}"; do
    forwarded+=("--env=$variable=${!variable}")
  done
  if [[ -n ${MQ_PYTEST_OPTIONS-} ]]; then
    own=$(printf '%s\n' "${exec_options[@]}" | sed -n 's/^--env=PYTEST_ADDOPTS=//p' | tail -n 1)
    forwarded+=("--env=PYTEST_ADDOPTS=$MQ_PYTEST_OPTIONS $own")
  fi
  inside "${@:3}"
else
  echo "the container of $service is not running" >&2
  exit 125
fi
