# Runs the random tests with fresh seeds. The log ends with the commands that replay the failures.
name: Soak

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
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
      - run: .ci/run soak --minutes 180
