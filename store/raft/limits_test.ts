import { ok } from "node:assert/strict";
import { raftLimits } from "./limits.ts";

Deno.test("raftLimits: a full window of appends fits within the limit of uncommitted data", () => {
  const { maxInflightAppends, maxAppendBytes, maxUncommittedBytes } = raftLimits;
  ok(maxInflightAppends * maxAppendBytes <= maxUncommittedBytes);
});
