/**
 * The first two lines of the `conclave` command, which do what Node cannot do for itself.
 *
 * The file is both a shell script and JavaScript. For the shell, `":"` is a command that does
 * nothing, and the rest of the line runs and then replaces the shell by Node, with the same file.
 * For JavaScript, it is a string followed by a comment. `conclave-node` has no such line.
 */
import type { Options } from "tsup";

/**
 * By default (`NotifyAccess=main`), systemd accepts a readiness notification only from the main
 * process, and Node cannot create the datagram socket for it. Perl, which is usually installed
 * alongside systemd, opens the socket and then executes Node. `$^F` keeps the socket open across
 * that `exec`, and a leading `@` names an abstract socket.
 */
const CONNECTED_TO_SYSTEMD = [
  "eval q{use Socket; $^F = 99; my $path = $ENV{NOTIFY_SOCKET}; $path =~ s/^@/\\0/;",
  "socket(S, AF_UNIX, SOCK_DGRAM, 0) && connect(S, sockaddr_un($path)) && ($ENV{CONCLAVE_NOTIFY_FD} = fileno S)};",
  'exec @ARGV or die "$ARGV[0]: $!\\n"',
].join(" ");

/**
 * Node resets an ignored SIGHUP, so the shell checks for `nohup`. It cannot trap a signal that was
 * ignored when it started, so `h` stays set after it has sent SIGHUP to itself.
 */
const DETECT_NOHUP =
  'h=1; trap h= HUP; kill -HUP $$; trap - HUP; test "$h" && export CONCLAVE_NOHUP=1;';

/**
 * The first process of a container has to collect orphans, which Node cannot do. For `conclave
 * register`, the shell stays in that role and forwards signals. A trap interrupts `wait`, and a
 * background command loses its standard input unless that is passed explicitly.
 */
const STAY_AS_INIT = [
  'case "$$ $* " in "1 register "* | "1 "*" register "*) exec 3<&0; node "$0" "$@" <&3 3<&- & p=$!;',
  'for s in HUP INT QUIT TERM USR1 USR2; do trap "w=1; kill -$s $p" $s; done;',
  'w=1; while test "$w"; do w=; wait $p; c=$?; done; exit $c;; esac;',
].join(" ");

const PROGRAM_START = `#!/usr/bin/env sh
":" /*; ${DETECT_NOHUP} ${STAY_AS_INIT} test "$NOTIFY_SOCKET" && command -v perl >/dev/null && exec perl -e '${CONNECTED_TO_SYSTEMD}' node "$0" "$@"; exec node "$0" "$@" # */;`;

/** Replaces the shebang line. The number of lines must not change, or the source map is wrong. */
export const programStart: NonNullable<Options["plugins"]>[number] = {
  name: "program-start",
  renderChunk: (code) => ({ code: code.replace(/^#!.*\n/, () => PROGRAM_START) }),
};
