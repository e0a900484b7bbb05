name: CI

on:
  push:
    branches: [main]
  pull_request:
  # Each night, and on request, the job for Linux runs the soak tests instead.
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 240 || 90 }}
    env:
      # A runner has only 14 GB of disk space.
      COMMAND: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '.ci/soak -Dit.test=*Soak,!BacklogSoak' || '.ci/run' }}
    container:
      # The example systems are tested in the versions that Debian ships.
      image: debian:12
      # --init reaps the nodes that tests kill. --privileged lifts Docker's profiles, which forbid
      # the namespaces of the sandbox, and lets a step change the setting of the runner.
      options: --init --privileged
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git maven procps
      - name: Allow the user namespaces of the sandbox
        run: sysctl --ignore -w kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The tests of upgrades build the earlier releases.
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .github/install-maven
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # .ci/run installs helm, Kubernetes, Docker Compose and the linters with it.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD" && sh -c "$COMMAND"

  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    # mq does not claim to work on macOS. The job shows how far it gets, and blocks no change.
    continue-on-error: true
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .github/install-maven
      - run: mvn -B -ntp verify
