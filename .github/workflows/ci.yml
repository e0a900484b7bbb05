name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      # The example systems are tested in the versions that Debian ships.
      image: debian:12
      # --init reaps the nodes that tests kill. --privileged lifts Docker's profiles, which forbid
      # the namespaces of the sandbox, and lets a step change the setting of the runner.
      options: --init --privileged
      volumes:
        # Debian 12 has only version 1 of Docker Compose. The runner's is a static program.
        - /usr/libexec/docker/cli-plugins/docker-compose:/usr/local/bin/docker-compose:ro
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git maven npm pipx procps
      - name: Allow the user namespaces of the sandbox
        run: sysctl --ignore -w kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: git config --global --add safe.directory "$PWD" && .ci/run

  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: mvn -B -ntp verify
