/** What every change and what a release must pass, in order, as arguments of `npm test`. */
export const GROUPS: Readonly<Record<string, readonly string[]>> = {
  ci: [
    "--suite quick",
    "--suite slow",
    "--suite contract",
    "--suite simulation",
    "--suite quick --with no-shortcuts",
    "--suite simulation --with no-shortcuts",
    "--suite processes",
  ],
  release: [
    "--suite endurance",
    "--suite instructions",
    "--suite system",
    "--suite heavy",
    "--suite kubernetes",
    "--with overload",
    "--with macos",
    "--suite contract --with installed-etcd",
    "--with no-shortcuts --no-isolate test/contract/client/ test/simulation/client/ test/simulation/seeds test/simulation/smoke/seeds",
    "--with full",
  ],
};
