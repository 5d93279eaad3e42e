import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { app, manifestInputOf, withDisk } from "../testing.ts";
import { install } from "./installation.ts";

Deno.test("pods that share a ReadWriteOnce claim do not start, unlike a pod that has it to itself", async () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const claim = objectOf("v1", "PersistentVolumeClaim", "data", { spec });
  const term = { topologyKey: "kubernetes.io/hostname", labelSelector: {} };
  // The preference lets both pods start on one node, so that only moving one shows the weakness.
  const affinity = {
    podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: term }] },
  };
  for (const [replicas, expected] of [[1, []], [2, ["not started"]]] as const) {
    const input = await manifestInputOf([
      app({ cpu: 0, pod: { ...withDisk.pod, affinity }, spec: { replicas } }),
      claim,
    ]);
    const cluster = { ...input.cluster, request: { ...input.cluster.request, zones: 1 } };
    const installed = await install({ ...input, cluster }, { seed: 1, signal: new AbortController().signal });
    assert.deepEqual(installed?.damages.map(({ kind }) => kind), expected);
  }
});
