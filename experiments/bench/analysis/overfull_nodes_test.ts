import { deepStrictEqual as equal } from "node:assert/strict";
import { nodeWith, podWith } from "../../objects/shapes.ts";
import { PodLog } from "../pod_log.ts";
import { overfullNodes } from "./overfull_nodes.ts";

Deno.test("only the first binding by the scheduler that exceeds a node's room is reported", () => {
  const log = new PodLog({ name: "", operations: [] });
  log.addNode(nodeWith("n", { cpu: 1_000, memory: 0, gpuMilli: 0 }));
  function bind(name: string, cpu: number, nodeName = ""): number {
    const { spec } = podWith({ cpu, memory: 0, gpuMilli: 0 });
    const row = log.arrive(name, { spec: { containers: [], ...spec, nodeName } }, 0, true);
    log.bind(row, "n", 0);
    return row;
  }
  log.end(bind("ended", 1_000), 0, false);
  const exact = bind("exact", 1_000);
  bind("pinned", 2_000, "n");
  bind("without-request", 0);
  log.end(exact, 0, false);
  equal(overfullNodes(log), []);
  bind("first", 1);
  bind("second", 1);
  equal(overfullNodes(log), ["n has too little cpu for first"]);
});
