// @module-tag docs
// @module-tag compatibility
// @module-tag needs/processes
// @module-tag ci

/** A public name that was added after 1.0.0 says in which version. */
import { readFileSync } from "node:fs";
import ts from "typescript";
import { expect, test } from "vitest";
import { LAST_RELEASE, releaseIndex } from "../support/releases.mjs";
import {
  entriesOf,
  type PublicSymbol,
  programWith,
  publicEntries,
  publicSymbolsIn,
} from "./public-api.ts";

const FIRST_STABLE = "1.0.0";

/** The names of a release's declarations and of their members, such as `Client.close`. */
function namesOf(version: string): Set<string> {
  const names = new Set<string>();
  for (const file of releaseIndex.filesOf(version).filter((name) => name.endsWith(".d.ts"))) {
    const text = readFileSync(releaseIndex.pathOf(version, file), "utf8");
    for (const statement of ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true)
      .statements) {
      const node = ts.isVariableStatement(statement)
        ? statement.declarationList.declarations[0]!
        : statement;
      // The bundler adds a suffix to a name that two modules declare.
      const name = (node as ts.NamedDeclaration).name?.getText().replace(/\$\d+$/, "");
      if (name === undefined) continue;
      if (
        ts.getCombinedModifierFlags(node as ts.Declaration) & ts.ModifierFlags.Export ||
        text.includes(` as ${name} }`)
      )
        names.add(name);
      const hasMembers = ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node);
      for (const member of hasMembers ? node.members : [])
        names.add(`${name}.${member.name?.getText()}`);
    }
  }
  return names;
}

const releases = releaseIndex.releases
  .slice(releaseIndex.releases.findIndex(({ version }) => version === FIRST_STABLE))
  .map(({ version }) => ({ version, names: namesOf(version) }));

/** New names need a minor release. */
function nextVersion(): string {
  const [major, minor, patch] = LAST_RELEASE.version.split(/[.-]/).map(Number);
  return LAST_RELEASE.version.includes("-")
    ? `${major}.${minor}.${patch}`
    : `${major}.${minor! + 1}.0`;
}

const addedIn = (name: string): string =>
  releases.find(({ names }) => names.has(name))?.version.replace(/-.*/, "") ?? nextVersion();

/** Null if it needs no tag: it is as old as 1.0.0, or as its class or interface. */
function expectedTagOf({ name, kind }: PublicSymbol): string | null {
  const implied = kind === "member" ? addedIn(name.split(".")[0]!) : FIRST_STABLE;
  return addedIn(name) === implied ? null : addedIn(name);
}

function tagOf({ declarations }: PublicSymbol): string | null {
  const tag = declarations
    .flatMap((each) => ts.getJSDocTags(each))
    .find(({ tagName }) => tagName.text === "since");
  return tag === undefined ? null : (ts.getTextOfJSDocComment(tag.comment) ?? "");
}

test("@since names the first release that has a public name", () => {
  const entries = [...publicEntries(), ...entriesOf("server")];
  const symbols = publicSymbolsIn(programWith(new Map(), undefined, entries), entries);
  const isNamed = ({ name }: PublicSymbol): boolean =>
    /^\w+(\.\w+)?$/.test(name) && !/\.(__|constructor$)/.test(name);
  const wrong = symbols
    .filter((each) => isNamed(each) && tagOf(each) !== expectedTagOf(each))
    .map(
      (each) =>
        `${each.file}: ${each.name} needs @since ${expectedTagOf(each)}, and has ${tagOf(each)}`,
    );
  expect(symbols.length).toBeGreaterThan(500);
  expect(wrong).toEqual([]);
}, 120_000);
