/** Names that users rely on, each with a description of its behavior. */
export type Names = Readonly<Record<string, string>>;

export const REMEDY =
  "Users rely on these. Only a major release may remove or change one, with an upgrade step in the changelog. " +
  "In that case, or if the old result was wrong, correct test/compat/golden/releases too, and say why in the commit.";

/** The recorded names that are missing now, or have another meaning. */
export function changes(before: Names, now: Names): readonly string[] {
  return Object.entries(before)
    .filter(([name, meaning]) => now[name] !== meaning)
    .map(([name, meaning]) => `${name} was "${meaning}", ${changeOf(now[name])}`);
}

function changeOf(meaning: string | undefined): string {
  return meaning === undefined ? "is missing now" : `is "${meaning}" now`;
}
