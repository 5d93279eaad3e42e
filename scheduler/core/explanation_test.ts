import assert from "node:assert/strict";
import { defaultProfile } from "../plugins/mod.ts";
import { node, pod } from "../testing.ts";
import { explain } from "./explanation.ts";
import { podInfo } from "./node_info.ts";
import { Snapshot } from "./snapshot.ts";

Deno.test("a bound pod is explained without its own requests, with the best nodes and the nearest misses first", () => {
  const snapshot = new Snapshot();
  const small = { allocatable: { cpu: "1" } };
  const nodes = [
    node("a-both", { ...small, unschedulable: true }),
    node("b-cordoned", { unschedulable: true }),
    node("d-small", small),
    node("c-small", small),
    node("own"),
    node("roomy", { allocatable: { cpu: "64" } }),
  ];
  for (const each of nodes) snapshot.setNode(each);
  const info = podInfo(pod("p", { requests: { cpu: "3" }, spec: { nodeName: "own" } }));
  snapshot.setPod(info, "own");
  const { fitting, refusing } = explain(defaultProfile, snapshot, info);
  assert.deepEqual(fitting.map(({ node }) => node), ["roomy", "own"]);
  assert.deepEqual(refusing.map(({ nodes }) => nodes), [["c-small", "d-small"], ["b-cordoned"], ["a-both"]]);
  assert.equal(snapshot.node("own")?.used.cpu, 3_000);
});
