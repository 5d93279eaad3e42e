import { strictEqual as equal } from "node:assert/strict";
import type { Pod } from "../../../../../api/gen/types.ts";
import { services } from "../../../../../api/resources.ts";
import type { KubectlSession } from "../session.ts";
import { podOf } from "./container.ts";

function pod(nodeName: string, phase: string, ready: string, second: number): Pod {
  const conditions = [{ type: "Ready", status: ready, lastTransitionTime: `2026-01-01T00:00:0${second}Z` }];
  return { spec: { nodeName, containers: [] }, status: { phase, conditions } };
}

Deno.test("podOf() prefers a pod that has a node, runs, and has been ready for longest", async () => {
  const bestFirst = [
    pod("n", "Running", "True", 1),
    pod("n", "Running", "True", 2),
    pod("n", "Running", "False", 0),
    pod("n", "Pending", "False", 0),
    pod("", "Pending", "False", 0),
  ];
  const object = { metadata: {}, spec: { selector: { app: "web" } } };
  for (const [i, best] of bestFirst.entries()) {
    // The cast is safe, because the function only waits for a list of pods.
    const session = {
      client: { list: async () => ({ items: bestFirst.slice(i).reverse() }) },
      until: (_ms: number, check: () => unknown) => check(),
    } as unknown as KubectlSession;
    equal((await podOf(session, { info: services, object }, "attach to")).pod, best);
  }
});
