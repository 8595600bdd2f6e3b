// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

import { expect, test } from "vitest";
import { coverageOf } from "./coverage.ts";
import {
  allExamples,
  COLUMN_GUIDE,
  compiled,
  ENTITIES_GUIDE,
  javaScriptOf,
  POSTGRESQL_GUIDE,
  programIn,
  SEAT_GUIDE,
  typeErrors,
} from "./examples.ts";
import { CALLED_BY_THE_LANGUAGE, NOT_RUN } from "./not-run.ts";
import {
  documentsRejection,
  isAsynchronous,
  newProjectOptions,
  type PublicSymbol,
  publicSymbolsIn,
} from "./public-api.ts";

const examples = compiled(allExamples());
const symbols = publicSymbolsIn(examples.program);
const namesOf = (wanting: readonly PublicSymbol[]) =>
  wanting.map(({ name, file }) => `${file}: ${name}`).sort();

test("every public name is documented", () => {
  expect(namesOf(symbols.filter(({ doc }) => doc === ""))).toEqual([]);
});

test("every function and class has an example", () => {
  const callable = symbols.filter(({ kind }) => kind === "function" || kind === "class");
  expect(namesOf(callable.filter(({ examples }) => examples.length === 0))).toEqual([]);
});

test("the examples in guides and docstrings type-check", () => {
  expect(examples.sources.size).toBeGreaterThan(0);
  expect(typeErrors(examples)).toEqual([]);
}, 120_000);

test("the program of the PostgreSQL guide compiles with the types of pg", () => {
  expect(typeErrors(compiled([POSTGRESQL_GUIDE, COLUMN_GUIDE, SEAT_GUIDE].map(programIn)))).toEqual(
    [],
  );
}, 120_000);

test("the examples compile with the settings of tsc --init", () => {
  const settings = newProjectOptions();
  expect(settings.exactOptionalPropertyTypes).toBe(true);
  const programs = [POSTGRESQL_GUIDE, COLUMN_GUIDE, SEAT_GUIDE, ENTITIES_GUIDE].map(programIn);
  expect(typeErrors(compiled([...examples.sources.keys(), ...programs], settings))).toEqual([]);
}, 120_000);

test("examples import the names that installing the package provides", () => {
  const wrong = [...examples.sources.keys()].filter(({ source }) => source.includes("@conclave/"));
  expect(wrong.map(({ title }) => title)).toEqual([]);
});

test("an output comment in an example becomes a check", () => {
  const example = { title: "", subject: "", source: "console.log(a, b); // true 7: for a reason" };
  expect(javaScriptOf(example, "")).toContain('printed("true 7", a, b)');
});

test("every asynchronous function documents its errors, or that it never rejects", () => {
  const rejecting = symbols.filter(isAsynchronous);
  expect(rejecting.length).toBeGreaterThan(0);
  expect(namesOf(rejecting.filter((each) => !documentsRejection(each)))).toEqual([]);
});

test("runnable examples use every function, method, option, result and type", () => {
  const { notRun, notCovered } = coverageOf(examples);
  const named = (each: PublicSymbol) => !CALLED_BY_THE_LANGUAGE.includes(each.name);
  expect(namesOf(notCovered.filter(named))).toEqual([]);
  expect(
    notRun
      .filter(named)
      .map(({ name }) => name)
      .sort(),
  ).toEqual(Object.keys(NOT_RUN).sort());
}, 120_000);
