import assert from "node:assert/strict";
import { readPem, writePem } from "./pem.ts";

Deno.test("readPem() finds what writePem() wrote, of any length, among comments, CRLF and damaged blocks", () => {
  const noise = [
    "# a: comment\n",
    "-----BEGIN CUT-----\nAAAA\n",
    "-----BEGIN A-----\n!!\n-----END A-----\n",
    "-----BEGIN A-----\n-----END B-----\n",
  ];
  const blocks = Array.from(
    { length: 200 },
    (_, length) => ({
      type: `T ${length}`,
      bytes: Uint8Array.from({ length }, (_, i) => i * length),
      hasHeaders: false,
    }),
  );
  const text = blocks.map((block, i) => noise[i % noise.length] + writePem(block)).join("");
  assert.deepEqual(readPem(text), blocks);
  assert.deepEqual(readPem(text.replaceAll("\n", "\r\n")), blocks);
  assert.equal(readPem("-----BEGIN A-----\nProc-Type: 4\n\nAAAA\n-----END A-----")[0]?.hasHeaders, true);
});
