import { ok } from "node:assert/strict";
import { raftLimits } from "./limits.ts";

Deno.test("Raft's limit on uncommitted bytes is large enough for the maximum number of in-flight appends", () => {
  const { maxInflightAppends, maxAppendBytes, maxUncommittedBytes } = raftLimits;
  ok(maxInflightAppends * maxAppendBytes <= maxUncommittedBytes);
});
