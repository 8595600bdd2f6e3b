// @module-tag jobs
// @module-tag needs/node

import { expect, test } from "vitest";
import { DUE, runRecordOf } from "./format.ts";

test.each([
  { text: "", record: DUE },
  { text: "null", record: DUE },
  { text: '"done"', record: DUE },
  { text: '{"state":"over","attempt":"2","failures":-1,"error":{}}', record: DUE },
  { text: '{"state":"due","isManual":true}', record: { ...DUE, isManual: true } },
  {
    text: '{"state":"done","attempt":2,"fence":7,"result":"1","more":0}',
    record: { ...DUE, state: "done", attempt: 2, fence: 7, result: "1" },
  },
])("invalid fields of the stored run $text get their defaults", ({ text, record }) => {
  expect(runRecordOf(text)).toEqual(record);
});
