import { deepStrictEqual as equal } from "node:assert/strict";
import { prng } from "../../../base/prng.ts";
import type { ApplicationTraffic } from "../experiment_file/types.ts";
import { healthCheckLagMs } from "../limits.ts";
import { backendsVia, type ModelledClientContext } from "./modelled_clients.ts";
import type { Frontend } from "./service_model.ts";

/** Each node has a ready backend whose address is the node's name, and one that is not ready. */
function byNode(...names: string[]) {
  return new Map(names.map((ip) => [ip, [{ ip, isReady: true }, { ip, isReady: false }]]));
}

/** Returns the addresses that 50 requests may reach. The casts leave out the fields that the choice does not read. */
function reachedVia(via: string | undefined, now: object, checked: object = {}): string[] {
  const frontend = {
    backends: [{ ip: "any" }],
    internalByNode: null,
    externalByNode: null,
    ...now,
  } as unknown as Frontend;
  const context = {
    view: {
      isStopped: (name: string) => name === "off",
      nodes: new Map([["drained", { spec: { unschedulable: true } }]]),
    },
    model: { frontend: (...args: unknown[]) => args.at(-1) === -healthCheckLagMs ? checked : null },
    random: prng(1),
    atMs: 0,
  } as unknown as ModelledClientContext;
  const reached = Array.from(
    { length: 50 },
    () => backendsVia({ via } as ApplicationTraffic, frontend, context)[0]?.ip ?? "none",
  );
  return [...new Set(reached)].sort();
}

Deno.test("clients on nodes use those that run and are not drained", () => {
  const internalByNode = byNode("a", "b", "off", "drained");
  equal(reachedVia("nodes", { internalByNode }), ["a", "b"]);
  equal([reachedVia(undefined, { internalByNode }), reachedVia("load-balancer", { internalByNode })], [["any"], [
    "any",
  ]]);
  equal(reachedVia("nodes", { internalByNode: byNode("off") }), ["any"]);
});

Deno.test("a load balancer uses the nodes that had a ready backend at its last health check", () => {
  const checked = { externalByNode: byNode("a", "emptied").set("new", []) };
  equal(reachedVia("load-balancer", { externalByNode: byNode("a", "new") }, checked), ["a", "none"]);
});
