import assert from "node:assert/strict";
import { utf8 } from "../base/bytes.ts";
import {
  BatchError,
  decodeBatchRequests,
  decodeBatchResponses,
  encodeBatchRequests,
  encodeBatchResponses,
  maxBatchRequests,
} from "./batch.ts";

Deno.test("a request batch round-trips through its encoding, including empty bodies and bodies with newlines", () => {
  const requests = ["", "{}", 'one\ntwo\n{"length":3}\n', "ü"].map((text, i) => ({
    method: "POST",
    path: `/api/v1/namespaces/n/pods/p${i}/binding?dryRun=All`,
    contentType: "application/json",
    accept: "application/json",
    body: utf8(text),
  }));
  assert.deepEqual(decodeBatchRequests(encodeBatchRequests(requests)), requests);
  const answers = [{ status: 201, contentType: "a/b", retryAfter: "", warnings: ["w"], body: new Uint8Array([10, 0]) }];
  assert.deepEqual(decodeBatchResponses(encodeBatchResponses(answers)), answers);
  assert.deepEqual(decodeBatchRequests(new Uint8Array(0)), []);
});

Deno.test("decodeBatchRequests() rejects malformed and oversized batches", () => {
  const refused = [
    "{}",
    "x\n",
    "[]\n",
    '{"length":-1}\n',
    '{"length":1.5}\n',
    '{"length":4}\nabc',
    `{"method":"GET"}\n`,
    '{"length":0}\n'.repeat(maxBatchRequests + 1),
  ];
  for (const text of refused) assert.throws(() => decodeBatchRequests(utf8(text)), BatchError, text.slice(0, 20));
  assert.throws(() => decodeBatchResponses(utf8('{"status":99,"length":0}\n')), BatchError);
});
