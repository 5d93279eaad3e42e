import { ok } from "node:assert/strict";
import { silentApiServerMs as clientLimitMs } from "../../client/mod.ts";
import { silentApiServerMs } from "./timers.ts";

Deno.test("clients leave a silent apiserver within the time that the timer profiles allow for it", () => {
  ok(clientLimitMs <= silentApiServerMs);
});
