name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: write

jobs:
  archive:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .github/install-maven
      - name: Build the archive, and try it
        run: .ci/release "$GITHUB_REF_NAME"
      - name: Publish it with its checksum
        env:
          GH_TOKEN: ${{ github.token }}
        run: >
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "mq ${GITHUB_REF_NAME#v}"
          --notes-file target/release-notes.md target/mq-*.tar.gz target/mq-*.tar.gz.sha256
