/** The flags of Node with which a program imports the sources of our packages, not their builds. */
export const FROM_SOURCES: readonly string[] = [
  "--import",
  new URL("from-sources.ts", import.meta.url).href,
];
