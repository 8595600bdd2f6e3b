# Runs the group `release`, one job for each of its runs. A log ends with its failed tests and the commands that repeat them.
name: Release suites

on:
  schedule:
    - cron: "41 3 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suite:
    name: ${{ matrix.tests }}
    runs-on: ubuntu-24.04
    # The longest run may take an hour, and the rest is for the installation.
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        # The runs that count or time need a machine to themselves, and each installs only its own programs.
        tests:
          - --suite endurance
          - --suite instructions
          - --suite system
          - --suite heavy
          - --suite kubernetes
          - --with overload
          - --with macos
          - --suite contract --with installed-etcd
          - --with no-shortcuts --no-isolate test/contract/client/ test/simulation/client/ test/simulation/seeds test/simulation/smoke/seeds
          - --with full
    # .ci/run installs Debian's packages. Some tests create network namespaces and mount file systems.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size=8g
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # earlier releases are built from the history
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Trust the checkout, which belongs to the runner's user
        run: git config --global --add safe.directory '*'
      - name: Let tests run programs from /dev/shm, which Docker mounts with noexec
        run: mount -o remount,exec /dev/shm
      - run: .ci/run ${{ matrix.tests }}
