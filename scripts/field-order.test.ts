// @module-tag tooling
// @module-tag needs/node
// @module-tag slow

/**
 * tsup converts chunks to CommonJS with Sucrase, which initializes public fields in the constructor, after all private ones.
 * A private field that is computed from a public one then reads `undefined`, but only under `require`.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { expect, test } from "vitest";
import { root } from "./commands.ts";

/** The public members of `this` that an expression reads at once, and not in a function that it creates. */
function publicReadsIn(node: ts.Node): string[] {
  if (ts.isFunctionLike(node)) return [];
  const isOfThis =
    ts.isPropertyAccessExpression(node) && node.expression.kind === ts.SyntaxKind.ThisKeyword;
  if (isOfThis && ts.isIdentifier(node.name)) return [node.name.text];
  return node.getChildren().flatMap(publicReadsIn);
}

function earlyReadsIn(code: string): string[] {
  const found: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isPropertyDeclaration(node) && ts.isPrivateIdentifier(node.name) && node.initializer) {
      const field = node.name.text;
      found.push(...publicReadsIn(node.initializer).map((name) => `${field} reads ${name}`));
    }
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile("source.ts", code, ts.ScriptTarget.Latest, true));
  return found;
}

test("no private field is initialized from a public one", () => {
  expect(earlyReadsIn("class A { a = 1; #b = [this.a]; #c = () => this.a }")).toEqual([
    "#b reads a",
  ]);
  const found = readdirSync(join(root, "packages")).flatMap((name) => {
    const source = join(root, "packages", name, "src");
    return readdirSync(source, { recursive: true, encoding: "utf8" })
      .filter((path) => /(?<!\.test)\.ts$/.test(path))
      .map((path) => ({ path, code: readFileSync(join(source, path), "utf8") }))
      .filter(({ code }) => /#\w+[^=;\n]* = [^;]*this\.[a-z]/.test(code))
      .flatMap(({ path, code }) => earlyReadsIn(code).map((read) => `${name}/${path}: ${read}`));
  });
  expect(found).toEqual([]);
}, 60_000);
