import type { Section } from "./section.ts";

/** A section and its selected rows. */
export interface Choice {
  readonly section: Section;
  readonly rows: readonly string[];
  readonly isWhole: boolean;
}

/**
 * Resolves the command-line arguments. Each names a section (`sdk`), a row of a section (`sdk/put`), or the first row with that name (`put`).
 * No arguments select everything.
 * @throws Error that lists the valid names, if an argument matches nothing
 */
export function selectRows(words: readonly string[], sections: readonly Section[]): Choice[] {
  const wanted = words.map((word) => placeOf(word, sections));
  return sections.flatMap((section): Choice[] => {
    const rows = section.rows.map(({ name }) => name);
    const ofSection = wanted.filter((place) => place.section === section);
    if (words.length === 0 || ofSection.some(({ row }) => row === undefined)) {
      return [{ section, rows, isWhole: true }];
    }
    const chosen = rows.filter((name) => ofSection.some(({ row }) => row === name));
    return chosen.length === 0 ? [] : [{ section, rows: chosen, isWhole: false }];
  });
}

function placeOf(word: string, sections: readonly Section[]) {
  const whole = sections.find(({ name }) => name === word);
  if (whole !== undefined) return { section: whole, row: undefined };
  for (const section of sections) {
    const row = section.rows.find(
      ({ name }) => name === word || `${section.name}/${name}` === word,
    );
    if (row !== undefined) return { section, row: row.name };
  }
  const known = sections.flatMap(({ name, rows }) => [
    name,
    ...rows.map((row) => `${name}/${row.name}`),
  ]);
  throw new Error(`unknown section or row "${word}"; expected one of: ${known.join(" ")}`);
}
