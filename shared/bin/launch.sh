# shellcheck shell=sh disable=SC2154 # the variables named below come from the launchers
# Sourced by mqctl/bin/mqctl and mqnode/bin/mqnode, which set $root, $name (of module and jar), and the
# JVM's flags: $collector and $flags. POSIX sh. Starts almost no processes before java, because each one
# delays the program.

# A launcher may set these after it has sourced this file.
diagnostic_flags=

# Resolves the symbolic links of $1 into $followed. The launchers do the same to find this file.
follow() {
  followed=$1
  while [ -L "$followed" ]; do
    link=$(readlink "$followed")
    case $link in
      /*) followed=$link ;;
      *) followed=${followed%/*}/$link ;;
    esac
  done
}

fail() {
  echo "$name: $2" >&2
  exit "$1"
}

# Sets $java_home to folder $1, and $java_major, if its release file says 25 or later.
try_jdk() {
  [ -n "$1" ] && [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 1
  while IFS= read -r release_line || [ -n "$release_line" ]; do
    case $release_line in
      JAVA_VERSION=*)
        release_line=${release_line#JAVA_VERSION=}
        release_line=${release_line#\"}
        release_line=${release_line%%[!0-9]*}
        [ "${release_line:-0}" -ge 25 ] || return 1
        java_home=$1 java_major=$release_line
        return 0
        ;;
    esac
  done < "$1/release"
  return 1
}

find_java() {
  if [ -n "${MQ_JAVA_HOME-}" ]; then
    try_jdk "$MQ_JAVA_HOME" || fail 127 "MQ_JAVA_HOME=$MQ_JAVA_HOME is not a JDK 25 or later."
    return
  fi
  # The installable archive has its own.
  try_jdk "$root/runtime" && return
  try_jdk "${JAVA_HOME-}" && return
  if on_path=$(command -v java); then
    follow "$on_path"
    try_jdk "${followed%/bin/java}" && return
  fi
  for candidate in /usr/lib/jvm/* /usr/lib64/jvm/* /usr/java/* /usr/local/java/* /opt/java/* \
    /opt/jdk* /opt/*/jdk* /Library/Java/JavaVirtualMachines/*/Contents/Home \
    /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
    "${HOME-}"/.sdkman/candidates/java/* "${HOME-}"/.jdks/* "${HOME-}"/.asdf/installs/java/* \
    "${HOME-}"/.local/share/mise/installs/java/* "${HOME-}"/.jenv/versions/*; do
    try_jdk "$candidate" && return
  done
  # The java on the PATH may be the shim of a version manager, which only the JVM behind it can see through. This comes
  # last, because it starts a JVM.
  if [ -n "$on_path" ] &&
    try_jdk "$("$on_path" -XshowSettings:properties -version 2>&1 < /dev/null | sed -n 's/^ *java\.home = //p')"; then
    # A shim may choose by the current folder, and nodes run in other folders.
    export MQ_JAVA_HOME="$java_home"
    return
  fi
  fail 127 "needs a JDK 25 or later and found none; install one, or name its folder in MQ_JAVA_HOME."
}

# Succeeds if a source of the two programs is newer than the file $1.
changed_since() {
  [ -n "$(find "$root/pom.xml" "$root/build/picocli/pom.xml" "$root/shared/pom.xml" "$root/shared/src/main" \
    "$root/client/src/main" "$root/mqnode/pom.xml" "$root/mqnode/src/main" "$root/mqctl/pom.xml" "$root/mqctl/src/main" \
    -newer "$1" 2> /dev/null)" ]
}

# Succeeds if a source file has changed since the last build, as after git pull. An installed archive has no sources.
outdated() {
  [ -f "$root/pom.xml" ] && [ "${MQ_BUILT-}" != "$root" ] || return 1
  # Maven writes only the jars whose modules have changed, so the newest one says when it last ran.
  newest=$jar
  for product in "$root"/mqctl/target/mqctl.jar "$root"/mqnode/target/mqnode.jar "$root"/mqctl/target/lib/mq-shared-*.jar; do
    # shellcheck disable=SC3013 # every sh in use has -nt, and POSIX since 2024
    [ "$product" -nt "$newest" ] && newest=$product
  done
  changed_since "$newest"
}

# While $whole exists, a new build is being moved into its place.
built() {
  [ -f "$jar" ] && [ ! -d "$whole" ] && ! outdated
}

# Takes the lock of the checkout, until this process ends or calls unlock.
lock() {
  lock=$root/target/build.lock
  waited=0
  until mkdir "$lock" 2> /dev/null; do
    [ -d "$lock" ] || [ -w "$root/target" ] || fail 1 "cannot write to $root/target."
    builder=
    [ -r "$lock/pid" ] && read -r builder < "$lock/pid"
    # A lock without a pid stays so if its maker was killed before writing one.
    if { [ -n "$builder" ] && ! kill -0 "$builder" 2> /dev/null; } || { [ -z "$builder" ] && [ "$waited" -ge 10 ]; }; then
      rm -rf "$lock" || fail 1 "cannot write to $root/target."
      continue
    fi
    if [ "$waited" -eq 0 ]; then
      echo "$name: waiting for another build to end" >&2
    fi
    sleep 1
    waited=$((waited + 1))
  done
  trap 'rm -rf "$lock"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP PIPE
  echo $$ > "$lock/pid"
}

unlock() {
  rm -rf "$lock"
  trap - EXIT INT TERM HUP PIPE
}

# Builds both programs and their start-up caches in a folder of their own, which becomes $whole when nothing is missing.
# The build that is in use stays as it is: running nodes read its jars, and it must still stop them if this one fails.
build_aside() {
  next=$root/target/next
  rm -rf "$next" "$failure"
  mkdir -p "$next/mqctl" "$next/mqnode" "$next/shared" || fail 1 "cannot write to $root/target."
  if ! (cd "$root" && JAVA_HOME=$java_home exec mvn -B -ntp -q -Dquick "-Dstage=$next" -pl mqctl,mqnode -am package) \
    < /dev/null > "$next/build.log" 2>&1; then
    cat "$next/build.log" >&2
    mv "$next/build.log" "$failure"
    rm -rf "$next"
    return
  fi
  for module in mqctl mqnode shared; do
    cp -R "$root/$module/bin" "$next/$module/"
  done
  MQ_JAVA_HOME=$java_home "$root/scripts/train" "$next" < /dev/null >&2
  mv "$next" "$whole"
}

# Moves the build in $whole into its place. If that is interrupted, the next start moves the rest.
install_build() {
  for program in mqnode mqctl; do
    mkdir -p "$root/$program/target"
    for part in lib "$program.jar" "$program.aot"; do
      part=$program/target/$part
      [ ! -e "$whole/$part" ] || { rm -rf "${root:?}/$part" && mv "$whole/$part" "$root/$part"; } ||
        fail 1 "cannot replace $root/$part; make its folder writable, and try again."
    done
  done
  rm -rf "$whole"
}

build() {
  [ -f "$root/pom.xml" ] || fail 1 "$jar is missing."
  mkdir -p "$root/target" 2> /dev/null
  if [ -f "$jar" ] && [ ! -d "$whole" ] && ! { [ -w "$root/target" ] && command -v mvn > /dev/null; }; then
    echo "$name: running an outdated build; to update it, run mvn -Dquick package in $root" >&2
    return
  fi
  failure=$root/target/failed-build.log
  lock
  [ ! -d "$whole" ] || install_build
  if [ ! -f "$jar" ]; then
    command -v mvn > /dev/null || fail 127 "is not built yet, which takes Maven (mvn), and none is on the PATH."
    echo "$name: first use, building the project (later starts do not wait for this)" >&2
    build_aside
  elif outdated && { [ ! -f "$failure" ] || changed_since "$failure"; }; then
    # Sources that have failed to build are not tried again, or each command of a script would wait for that.
    echo "$name: the sources have changed, building the project again" >&2
    build_aside
  fi
  [ ! -d "$whole" ] || install_build
  unlock
  [ -f "$jar" ] || fail 1 "the build failed; the reason is above."
  if [ -f "$failure" ] && outdated; then
    echo "$name: running the previous build, because the new one failed; read $failure, and delete it to try again" >&2
  fi
}

# Succeeds if the cache is newer than its sources. Up to 25.0.3, the JVM does not check this itself
# (JDK-8377932) and would run outdated classes.
cache_fits() {
  [ -f "$aot" ] || return 1
  for part in "$jar" "$lib" "$lib"/*.jar; do
    # shellcheck disable=SC3013 # every sh in use has -nt, and POSIX since 2024
    [ "$aot" -nt "$part" ] || return 1
  done
}

# The JVM encodes the names of files in the character set of the locale. That is ASCII under cron and systemd, in most
# containers, and if any part of the locale is not installed. The JVM could then open no file with another letter in its path.
leave_ascii() {
  case ${LC_ALL-} in C.UTF-8 | C.utf8) return ;; esac
  case $(locale charmap 2>&1) in
    *' '*) export LC_ALL=C.UTF-8 ;; # a warning
    ANSI_X3.4-1968 | *ASCII | '')
      if [ -n "${LC_ALL-}" ]; then export LC_ALL=C.UTF-8; else export LC_CTYPE=C.UTF-8; fi
      ;;
  esac
}

launch() {
  jar=$root/$name/target/$name.jar
  lib=$root/$name/target/lib
  aot=$root/$name/target/$name.aot
  whole=$root/target/whole
  find_java
  leave_ascii
  # MQ_BUILDING: a training run, which is part of the build.
  [ -n "${MQ_BUILDING-}" ] || built || build
  # The nodes that mqctl starts belong to this build: an edit during a chaos run must not hold up a restart.
  export MQ_BUILT="$root"
  # The JVM refuses to start with two collectors, so one that the user names replaces ours.
  case "${MQ_JAVA_OPTS-} ${JDK_JAVA_OPTIONS-} ${JAVA_TOOL_OPTIONS-}" in
    *+UseSerialGC* | *+UseParallelGC* | *+UseG1GC* | *+UseZGC* | *+UseShenandoahGC*) collector= ;;
  esac
  # -AOTAdapterCaching: keeps machine code out of the cache, because an older CPU may not run it.
  # -Xlog:disable: hides the warning about an unusable cache, which only costs time.
  cache_flags="-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -Xlog:disable"
  # A later JDK may drop a diagnostic flag without notice, and would then refuse to start.
  [ "$java_major" -ne 25 ] || flags="$flags $diagnostic_flags"
  # Otherwise picocli searches every jar for Groovy.
  set -- -Dpicocli.disable.closures=true "-Dmq.home=$root" -jar "$jar" "$@"
  if [ -n "${MQ_AOT_TRAIN-}" ]; then
    # A training run: the JVM writes the cache when it ends.
    set -- "-XX:AOTCacheOutput=$MQ_AOT_TRAIN" "$@"
    unset MQ_AOT_TRAIN # The programs that it starts must not write the same file.
  elif cache_fits; then
    set -- "-XX:AOTCache=$aot" "$@"
  fi
  # shellcheck disable=SC2086 # flags are words
  exec "$java_home/bin/java" $collector $cache_flags $flags ${MQ_JAVA_OPTS-} "$@"
}
