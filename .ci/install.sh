# shellcheck shell=bash
# Installs the programs without which `mvn verify` skips some tests, and puts them on the PATH. .ci/run and .ci/soak source
# it in the folder of the project. They may name more packages of Debian in the array "missing".
for program in micromamba mvn node npm; do
  if ! command -v "$program" > /dev/null; then
    echo "$0: $program is not on the PATH, and the tests cannot be set up without it. Install it and try again." >&2
    exit 1
  fi
done
if [[ $(node -p 'parseInt(process.versions.node)') -lt 26 ]]; then
  echo "$0: the tests need Node.js 26 or later, but the PATH has $(node --version). Install it and try again." >&2
  exit 1
fi
missing+=()
for program in catatonit chromium crun curl etcd:etcd-server fish gcc haproxy mkfs.btrfs:btrfs-progs mkfs.ext4:e2fsprogs \
  mkfs.xfs:xfsprogs newuidmap:uidmap nginx:nginx-light openssl perl podman prometheus python3 redis-server shellcheck tmux \
  zsh; do # PROGRAM[:PACKAGE]
  command -v "${program%:*}" > /dev/null || missing+=("${program#*:}")
done
for module in boto3 kazoo psycopg2 pytest requests; do
  [[ -d /usr/lib/python3/dist-packages/$module ]] || missing+=("python3-$module")
done
compgen -G '/usr/lib/*/libc.a' > /dev/null || missing+=(libc6-dev)
[[ -f /usr/share/i18n/locales/de_DE ]] || missing+=(locales)
[[ -f /usr/share/locale/de/LC_MESSAGES/libc.mo ]] || missing+=(libc-l10n)
compgen -G '/usr/lib/postgresql/*/bin/postgres' > /dev/null || missing+=(postgresql)

install_programs() {
  if [[ ${#missing[@]} -gt 0 ]]; then
    export DEBIAN_FRONTEND=noninteractive
    { apt-get update -qq && apt-get install -y -qq --no-install-recommends "${missing[@]}"; } || {
      echo "$0: cannot install ${missing[*]} with apt-get. Install them yourself and try again." >&2
      exit 1
    }
  fi
  npm install --prefix target/npm --loglevel=error --no-audit --no-fund --ignore-scripts \
    @aws-sdk/client-sqs@3.1197.0 sqs-consumer@15.0.5 typescript@7.1.2
  # Debian has no ruff, actionlint, helm or API server of Kubernetes, an old mypy, and only version 1 of Docker Compose.
  micromamba create -q -y -p "$PWD/target/linters" --override-channels -c conda-forge ruff==0.16.9 mypy==2.3.0 \
    actionlint=1.7.12 kubernetes-helm kubernetes-server=1.34.3 kubernetes-client=1.34.3 docker-compose=5.5.1
  # The tests get single programs, not whole folders. That of the linters has a Python of its own, and /usr/bin may
  # have an older Java, Maven or Node.js than the PATH.
  mkdir -p target/programs
  for program in helm kubectl kube-apiserver kube-controller-manager docker-compose; do
    ln -sf "../linters/bin/$program" target/programs/
  done
  ln -sf ../npm/node_modules/.bin/tsc target/programs/
  # The tests start Python thousands of times. Another one on the PATH may lack the modules that were just installed,
  # and the shim of a version manager or the plugins of another pytest can make each start several times as costly.
  ln -sf /usr/bin/python3 /usr/bin/pytest target/programs/
}
# This mostly waits for downloads, so Maven works meanwhile.
install_programs &
installing=$!
export PATH=$PWD/target/programs:$PATH
mvn -B -ntp -q -f examples/systems/zookeeper dependency:copy-dependencies

# Prints the number and the commit of each release, the last one first.
releases() {
  sed -nE 's/^\| ([0-9.]+) \| ([0-9a-f]{8}) \|.*/\1 \2/p' docs/operating/upgrading.md
}

# Outside of the checkout, whose own tests read all files in it.
export MQ_RELEASES=${MQ_RELEASES:-${XDG_CACHE_HOME:-$HOME/.cache}/mq-releases}

# Builds each release that stdin lists, unless an earlier run has.
build_releases() {
  while read -r number commit; do
    release=$MQ_RELEASES/mq-release-$number
    [[ ! -f $release/built ]] || continue
    if ! git cat-file -e "$commit" 2> /dev/null; then
      echo "$0: the checkout lacks commit $commit, from which release $number is built. Run git fetch --unshallow." >&2
      exit 1
    fi
    echo "Building release $number in $release."
    mkdir -p "$release"
    git archive "$commit" | tar -x -C "$release"
    (cd "$release" && mvn -B -ntp -q -Dquick -Dtrain.skip -pl mqctl,mqnode -am package < /dev/null)
    touch "$release/built"
  done
}

releases | awk 'NR == 1' | build_releases
wait "$installing"
