#!/usr/bin/env bash
# macos-tests.sh COMMAND...: like macos.sh, for `npm test` and Vitest. In addition:
#
# - Installed packages still see Linux, so that build tools find their native programs.
# - 127.0.0.1 is the only IPv4 address, so dependencies must be installed already.
# - The temporary directory has a path as long as that of macOS, which contains a symbolic link.
set -euo pipefail

if [[ ${1:-} != --in-namespace ]]; then
  if ! unshare --mount --net ip link set lo up 2>/dev/null; then
    echo "skipped: the imitation of macOS needs root, unshare and ip"
    exit 0
  fi
  exec unshare --net "$0" --in-namespace "$@"
fi
shift

ip link set lo up
ip address delete 127.0.0.1/8 dev lo
ip address add 127.0.0.1/32 dev lo

directory=$(mktemp -d /tmp/conclave-macos-XXXXXXXXXXXXXXXXXXXXXXXXXX)
trap 'rm -rf "$directory"' EXIT
mkdir "$directory/private"
ln -s private "$directory/T"

TMPDIR=$directory/T/ IMITATED_WITH_BUILD_TOOLS=1 "$(dirname "$0")/macos.sh" "$@"
