/** The source of a module bundled with all its imports, produced by the build's `script` plugin. */
declare module "*?script" {
  const source: string;
  export default source;
}
