import assert from "node:assert/strict";
import { node, objectOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { chooser } from "../../../tests/kit/random.ts";
import { seedRange } from "../../../tests/kit/seeds.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";

const accessModes = ["ReadWriteOnce"];
const disks = objectOf("storage.k8s.io/v1", "StorageClass", "disks", {
  provisioner: "example.org/disks",
  volumeBindingMode: "WaitForFirstConsumer",
});

function claim(name: string, gibibytes: number, more: object = {}): object {
  const resources = { requests: { storage: `${gibibytes}Gi` } };
  return objectOf("v1", "PersistentVolumeClaim", name, {
    spec: { accessModes, storageClassName: "disks", resources, ...more },
  });
}

function boundClaim(name: string, gibibytes: number): object[] {
  const status = { phase: "Bound" };
  const spec = {
    accessModes,
    storageClassName: "disks",
    capacity: { storage: `${gibibytes}Gi` },
    hostPath: { path: `/${name}` },
    claimRef: { namespace: "default", name },
  };
  return [
    { ...claim(name, gibibytes, { volumeName: name }), status },
    objectOf("v1", "PersistentVolume", name, { spec, status }),
  ];
}

Deno.test("a new claim fits just if its quota has room beside the bound claims", async () => {
  for (const seed of seedRange(1, 12)) {
    const choose = chooser(seed);
    const sizes = Array.from({ length: choose(1, 2, 3) }, () => choose(1, 8, 20));
    const added = choose(1, 5);
    const [resource, needed, unit] = choose<[string, number, string]>(
      ["requests.storage", sizes.reduce((sum, each) => sum + each, added), "Gi"],
      ["disks.storageclass.storage.k8s.io/persistentvolumeclaims", sizes.length + 1, ""],
      ["persistentvolumeclaims", sizes.length + 1, ""],
    );
    const files = { "app.yaml": [claim("new", added), workload("Deployment", "web", 1, requesting(1))] };
    const verdicts = [];
    for (const limit of [needed, needed - 1]) {
      const quota = objectOf("v1", "ResourceQuota", "q", { spec: { hard: { [resource]: `${limit}${unit}` } } });
      const cluster = [node("n"), disks, quota, ...sizes.flatMap((size, i) => boundClaim(`old-${i}`, size))];
      verdicts.push(answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), files)).verdict);
    }
    assert.deepEqual(verdicts, ["fits", "does not fit"], `seed ${seed}`);
  }
});
