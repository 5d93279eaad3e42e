import assert from "node:assert/strict";
import { isSystemAccount } from "./identity.ts";

Deno.test("the accounts of the system are those from 1 to 999, and nobody", () => {
  assert.deepEqual([0, 1, 999, 1000, 65533, 65534].filter(isSystemAccount), [1, 999, 65534]);
});
