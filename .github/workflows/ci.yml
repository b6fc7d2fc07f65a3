# .ci/run has the checks of each change. This file only gives it what it needs: root on Debian 13, the git history, Go, and micromamba for Node.js.
# Its step "tools" installs the JDK, Maven and Node.js.
name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:trixie
      # The fault tests make network namespaces and loop devices, and their killed processes must be reaped.
      options: --privileged --init --shm-size 4g
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache: false
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global safe.directory "$PWD" && .ci/run
        shell: bash
