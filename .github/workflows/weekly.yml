# The long steps of .ci/run, each on a machine of its own, which is set up as in ci.yml.
name: Weekly
on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        step: [soak, mutations, mutants, matrix, all-suites]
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
      - run: git config --global safe.directory "$PWD" && .ci/run programs ${{ matrix.step }}
        shell: bash
