/** An integer with this many digits may not be exactly representable as a number. */
const LONG_INTEGER = /\d{16}/;
const LONG_INTEGERS = /(?<![\d.eE+-])-?\d{16,}(?![\d.eE])/g;

/**
 * Like `JSON.parse`, but long integers are parsed as strings, which the mapping also accepts. This keeps lease and member ids exact when
 * clients send them as numbers.
 * @throws SyntaxError
 */
export function parseJson(text: string): unknown {
  if (!LONG_INTEGER.test(text)) return JSON.parse(text);
  let quoted = "";
  let at = 0;
  while (at < text.length) {
    const open = text.indexOf('"', at);
    const plainEnd = open === -1 ? text.length : open;
    quoted += text.slice(at, plainEnd).replace(LONG_INTEGERS, '"$&"');
    if (open === -1) break;
    at = endOfString(text, open);
    quoted += text.slice(open, at);
  }
  return JSON.parse(quoted);
}

/** Returns the offset after the closing quote of the string that starts at `open`. */
function endOfString(text: string, open: number): number {
  let at = open + 1;
  for (;;) {
    const quote = text.indexOf('"', at);
    if (quote === -1) return text.length;
    let slashes = 0;
    while (text[quote - 1 - slashes] === "\\") slashes += 1;
    at = quote + 1;
    if (slashes % 2 === 0) return at;
  }
}
