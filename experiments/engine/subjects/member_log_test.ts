import assert from "node:assert/strict";
import { parseRoleChange } from "./member_log.ts";

Deno.test("parseRoleChange() extracts the time and new Raft role from a store log line, and returns null for other lines", () => {
  const line = '{"time":"2026-11-26T16:11:57.419Z","level":"info","component":"store-0","msg":"role changed",';
  const wallMs = Date.parse("2026-11-26T16:11:57.419Z");
  assert.deepEqual(parseRoleChange(`${line}"role":"preCandidate","term":4}`), {
    wallMs,
    what: "suspects the leader, asks for pre-votes (term 4)",
  });
  assert.deepEqual(parseRoleChange(`${line}"role":"leader","term":5}`)?.what, "leads (term 5)");
  for (const other of ["", line, '{"msg":"leader changed"}', `${line}"role":"king","term":1}`]) {
    assert.equal(parseRoleChange(other), null);
  }
});
