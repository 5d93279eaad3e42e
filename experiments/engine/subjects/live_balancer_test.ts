import { deepStrictEqual as equal } from "node:assert/strict";
import { backendChanges } from "../../../cluster/host/balancer/mod.ts";
import { parseBalancerChange } from "./live_balancer.ts";

Deno.test("a line of the balancer's log is a change only with a known kind and a time, and if it is no count of repeats", () => {
  const [change] = backendChanges;
  const parse = (line: string) => parseBalancerChange(line, new Map([["127.0.0.1:1", "apiserver-0"]]));
  const lineWith = (fields: object) =>
    JSON.stringify({ change, address: "127.0.0.1:1", time: "1970-01-01T00:00:01Z", ...fields });
  equal(parse(lineWith({})), { wallMs: 1_000, apiServer: "apiserver-0", change });
  equal(parse(lineWith({ address: "127.0.0.1:2" }))?.apiServer, "127.0.0.1:2");
  for (const line of ["cut off", "null", ...[{ change: "other" }, { time: "" }, { repeats: 3 }].map(lineWith)]) {
    equal(parse(line), null, line);
  }
});
