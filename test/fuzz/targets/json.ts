import { assert } from "@conclave/base";
import * as wire from "@conclave/wire";
import {
  bytesOfJson,
  JsonError,
  jsonOfBytes,
  jsonType,
  parseJson,
  ValueSplitter,
} from "@conclave/wire/json";
import type { FuzzTarget } from "../fuzzer.ts";
import { textInputs, textOf } from "../inputs.ts";

const TXN = jsonType("TxnRequest");

/** JSON as clients of the gateway send it. */
export const jsonTargets: readonly FuzzTarget[] = [
  {
    name: "JSON request",
    corpus: textInputs(
      '{"compare":[{"target":"CREATE","key":"YQ==","create_revision":"0","result":1}],"success":[{"request_put":{"key":"YQ==","lease":7587862094035551345}}]}',
      '{"failure":[{"requestTxn":{"success":[{"request_range":{"key":"YQ","limit":-1,"sort_order":"ASCEND"}}]}}]}',
    ),
    run: (input) => {
      const bytes = bytesOfJson(TXN, parseJson(textOf(input)));
      const again = bytesOfJson(TXN, parseJson(jsonOfBytes(TXN, bytes)));
      assert(bytes.equals(again), "a request survives a round trip");
      wire.TxnRequest.decode(bytes);
    },
    refusals: [JsonError, SyntaxError, wire.DecodeError],
  },
  {
    name: "JSON stream",
    corpus: textInputs('{"ID":5}\n{"ID":"6"} [{"a":"}\\""}]'),
    run: (input) => {
      const whole = new ValueSplitter(1_000).push(Buffer.from(input));
      const splitter = new ValueSplitter(1_000);
      const cut = [...input].flatMap((octet) => splitter.push(Buffer.from([octet])));
      assert(whole.join() === cut.join(), "values do not depend on chunk boundaries");
    },
    refusals: [RangeError],
  },
];
