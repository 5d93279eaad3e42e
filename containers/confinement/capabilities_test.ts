import { deepStrictEqual as deepEqual, ok, strictEqual as equal, throws } from "node:assert/strict";
import { boundingCapabilities, containerCapabilities, defaultCapabilities } from "./capabilities.ts";

const all = boundingCapabilities("CapBnd:\t000001ffffffffff\n");
const of = (add: string[], drop: string[], held = all) => {
  return containerCapabilities({ privileged: false, add, drop }, held);
};

Deno.test("containerCapabilities() applies add and drop to the default set, handling ALL before individual names", () => {
  equal(all.length, 41);
  deepEqual(of([], []).sort(), [...defaultCapabilities].sort());
  ok(of(["NET_ADMIN"], []).includes("NET_ADMIN"));
  deepEqual(of(["NET_BIND_SERVICE"], ["ALL"]), ["NET_BIND_SERVICE"]);
  deepEqual(of(["ALL"], ["cap_sys_admin"]), all.filter((name) => name !== "SYS_ADMIN"));
  deepEqual(of([], ["all"]), []);
  deepEqual(containerCapabilities({ privileged: true, add: [], drop: ["ALL"] }, all), all);
});

Deno.test("containerCapabilities() omits capabilities outside the host's bounding set, and rejects unknown names", () => {
  const held = boundingCapabilities("Name:\tx\nCapBnd:\t000001fffeffffff\nCapAmb:\t0\n");
  deepEqual(all.filter((name) => !held.includes(name)), ["SYS_RESOURCE"]);
  deepEqual(of(["SYS_RESOURCE"], ["ALL"], held), []);
  throws(() => of(["NET_ADMINN"], []), /There is no capability "NET_ADMINN": names are like NET_ADMIN, or ALL/);
});
