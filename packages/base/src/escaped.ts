/** Other clients wrote these texts, so control characters must not reach a terminal. */
export function escaped(text: string): string {
  return text.replace(
    /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/** Like {@link escaped}, but keeps line breaks and tabs. */
export function escapedLines(text: string): string {
  if (/^[ -~]*$/.test(text)) return text; // Every lock whose signal was used ends with an error.
  return text.replace(/[^\r\n\t]+|\r(?!\n)/g, escaped);
}
