/** Attributes Callgrind's counts to functions, including those that V8 has compiled. */

interface CompiledCode {
  readonly start: number;
  readonly end: number;
  readonly name: string;
}

/** Parses the lines `START SIZE NAME` of `--perf-basic-prof`. Later code can reuse an address. */
function compiledCodeOf(names: string): CompiledCode[] {
  return [...names.matchAll(/^(?:0x)?([\da-f]+) ([\da-f]+) (.*)$/gm)].map(([, at, size, name]) => {
    const start = Number.parseInt(at!, 16);
    return { start, end: start + Number.parseInt(size!, 16), name: name!.replace(/ \S*\//, " ") };
  });
}

/**
 * The instructions that each function has executed itself, without those of its callees.
 * @param counts Callgrind's output, with uncompressed addresses and names
 * @param names V8's names of compiled code
 */
export function instructionsByFunction(counts: string, names: string): Map<string, number> {
  const compiled = compiledCodeOf(names);
  const totals = new Map<string, number>();
  let symbol = "";
  let code: CompiledCode | undefined;
  let isCostOfCall = false;
  for (const line of counts.split("\n")) {
    if (line.startsWith("fn=")) symbol = line.slice("fn=".length).replace(/'\d+$/, "");
    if (line.startsWith("0x") && !isCostOfCall) {
      const [address = 0, count = 0] = line.split(" ").map(Number);
      const contains = (each: CompiledCode) => each.start <= address && address < each.end;
      let name = symbol;
      if (symbol.startsWith("0x")) {
        if (code === undefined || !contains(code)) code = compiled.findLast(contains);
        name = code?.name ?? "(native code without a symbol)";
      }
      totals.set(name, (totals.get(name) ?? 0) + count);
    }
    isCostOfCall = line.startsWith("calls=");
  }
  return totals;
}
