#!/usr/bin/env bash
# macos.sh COMMAND...: runs a command on Linux in an imitation of macOS. It needs root.
#
# - There is no /proc, although `ps` works.
# - `sh` is bash.
# - A process may open 256 files.
# - Node reports the platform `darwin`, or the one in IMITATED_PLATFORM.
#
# The kernel, the file system and all native code remain those of Linux.
set -euo pipefail

if [[ ${1:-} != --in-namespace ]]; then
  exec unshare --mount "$0" --in-namespace "$@"
fi
shift

# The real `ps` is kept in the file system that hides /proc, and mounts a new one for itself.
ps=$(command -v ps)
mount -t tmpfs none /proc
cp "$ps" /proc/.ps
cat >/proc/.ps-with-proc <<'END'
#!/bin/sh
exec unshare --mount sh -c 'exec 9</proc/.ps; mount -t proc proc /proc; exec -a ps /proc/self/fd/9 "$@"' ps "$@"
END
chmod +x /proc/.ps-with-proc
mount --bind /proc/.ps-with-proc "$ps"
mount --bind "$BASH" /bin/sh
mount -o remount,ro,bind /proc
ulimit -n 256

IMITATED_NODE=$(command -v node)
export IMITATED_NODE
export NODE_OPTIONS="--require \"$(cd "$(dirname "$0")" && pwd)/macos-preload.cjs\" ${NODE_OPTIONS:-}"
exec "$@"
