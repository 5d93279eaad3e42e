import assert from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { prng } from "../../../base/prng.ts";
import { type HeatMapCell, isEmpty, NodeUsageTracker } from "./census.ts";

Deno.test("NodeUsageTracker's per-node pod totals equal a full recount after random pod and node changes and relists", () => {
  const random = prng(7);
  const census = new NodeUsageTracker();
  const told = new Map<string, HeatMapCell>();
  const pods = new Map<string, { nodeName: string; cpu: number }>();
  const nodes = new Set<string>();
  const names = ["", "a", "b", "c"];
  for (let step = 0; step < 3_000; step++) {
    const draw = random.int(50);
    const isGone = random.int(3) === 0;
    const nodeName = names[random.int(4)] ?? "";
    if (draw === 0) {
      census.forgetPods();
      pods.clear();
    } else if (draw === 1) {
      census.forgetNodes();
      nodes.clear();
    } else if (draw < 10 && nodeName !== "") {
      census.node({ metadata: { name: nodeName } }, isGone);
      nodes[isGone ? "delete" : "add"](nodeName);
    } else {
      const name = `p${random.int(8)}`;
      const cpu = random.int(900);
      const phase = draw > 45 ? "Succeeded" : "Running";
      const containers = [{ name, resources: { requests: { cpu: `${cpu}m` } } }];
      const pod: Pod = { metadata: { name }, spec: { nodeName, containers }, status: { phase } };
      census.pod(pod, isGone);
      if (isGone || phase === "Succeeded") pods.delete(name);
      else pods.set(name, { nodeName, cpu });
    }
    if (random.int(3) > 0) continue;
    for (const cell of census.takeChanged()) told.set(cell.name, structuredClone(cell));
    for (const name of names) {
      const own = [...pods.values()].filter((each) => each.nodeName === name);
      const cell = told.get(name);
      assert.equal(cell === undefined || isEmpty(cell), own.length === 0 && !nodes.has(name));
      assert.equal(cell?.requested.cpu ?? 0, own.reduce((sum, { cpu }) => sum + cpu, 0));
      assert.equal(cell?.unready ?? 0, own.length);
    }
  }
});
