import assert from "node:assert/strict";
import type { Pod, Volume } from "../../api/gen/types.ts";
import { createSimulatedVolumes } from "./simulated.ts";
import { readingClient } from "./testing.ts";
import type { VolumeContext } from "./types.ts";

const context: VolumeContext = { podIP: "", hostIP: "", nodeName: "n", allocatable: {} };

Deno.test("a simulated pod's volume setup fails on a missing Secret, ConfigMap or PVC, except optional and token volumes", async () => {
  const objects: Record<string, unknown> = {};
  const volumes = createSimulatedVolumes(readingClient(objects));
  const setUp = (volume: Omit<Volume, "name">, name = "v") => {
    const pod: Pod = {
      metadata: { uid: "u", namespace: "ns" },
      spec: { containers: [], volumes: [{ name, ...volume }] },
    };
    return volumes.setUp(pod, context);
  };
  const secret = { secret: { secretName: "s" } };
  await assert.rejects(setUp(secret), { name: "VolumeError", message: 'secret "s" not found' });
  await assert.rejects(setUp({ persistentVolumeClaim: { claimName: "c" } }), /persistentvolumeclaim "c" not found/);
  const sources = [{ configMap: { name: "kube-root-ca.crt" } }];
  await assert.rejects(setUp({ projected: { sources } }), /configmap "kube-root-ca.crt" not found/);
  objects["secrets/s"] = {};
  assert.equal((await setUp(secret)).get("v")?.kind, "path");
  await volumes.tearDown("u");
  await setUp({ projected: { sources } }, "kube-api-access-abcde");
  await volumes.tearDown("u");
  await setUp({ configMap: { name: "none", optional: true } });
});
