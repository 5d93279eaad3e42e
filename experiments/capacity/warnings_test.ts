import assert from "node:assert/strict";
import { node, objectOf, podsOf, requesting } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";
import { capacityText } from "./report/text.ts";

Deno.test("an answer is unknown if the pods of a claim are newly apart, unless the claim may be shared", async () => {
  async function warns(accessModes: readonly string[], from: readonly string[]): Promise<boolean> {
    const spec = requesting(5, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] });
    const storage = { storage: "1Gi" };
    const cluster = [
      ...["n0", "n1", "n2"].map((name) => node(name, { cpu: name === "n0" ? 10 : 8 })),
      ...podsOf("Deployment", "web", from, spec),
      objectOf("v1", "PersistentVolume", "disk", {
        spec: { accessModes, capacity: storage, csi: { driver: "example.com", volumeHandle: "a" } },
      }),
      objectOf("v1", "PersistentVolumeClaim", "data", {
        metadata: { name: "data", annotations: { "pv.kubernetes.io/bind-completed": "yes" } },
        spec: { accessModes, volumeName: "disk", resources: { requests: storage } },
        status: { phase: "Bound" },
      }),
    ];
    const { remarks } = answerIn(await benchOn(cluster, { withoutNodes: ["n0"] }));
    return remarks.some(({ code }) => code === "disk-may-be-held");
  }
  assert.equal(await warns(["ReadWriteOnce"], ["n0", "n0"]), true);
  assert.equal(await warns(["ReadWriteOnce", "ReadWriteMany"], ["n0", "n0"]), false);
  assert.equal(await warns(["ReadWriteOnce"], ["n0", "n1"]), false);
  assert.equal(await warns(["ReadWriteOnce"], ["n0"]), false);
});

Deno.test("up to 40 nodes get a line each, and more get a mark each, the fullest first", async () => {
  async function textFor(count: number): Promise<string> {
    const nodes = Array.from({ length: count + 1 }, (_, i) => node(`n${i}`));
    const pods = [
      ...podsOf("Deployment", "half", ["n1"], requesting(4)),
      ...podsOf("Job", "all", ["n2"], requesting(8)),
    ];
    return capacityText((await benchOn([...nodes, ...pods], { withoutNodes: ["n0"] })).report, 32);
  }
  assert.match(await textFor(40), /^n1 .*█{5}░{5} 50/m);
  assert.match(await textFor(41), /:\n {2}█▅▁{28}\n {2}▁{11}$/m);
});
