import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { pendingClaimRemarks } from "./pending_claims.ts";

const accessModes = ["ReadWriteOnce"];
const storage = { storage: "1Gi" };
const pending = (name: string, spec: object = {}) =>
  objectOf("v1", "PersistentVolumeClaim", name, {
    metadata: { namespace: "default" },
    spec: { accessModes, resources: { requests: storage }, ...spec },
    status: { phase: "Pending" },
  });
const volume = (name: string, spec: object = {}) =>
  objectOf("v1", "PersistentVolume", name, {
    spec: { accessModes, capacity: storage, storageClassName: "own", ...spec },
  });

Deno.test("a pending claim is doubted if it competes for a new volume, or the model would not give it that volume", () => {
  const own = { storageClassName: "own" };
  const storageClass = objectOf("storage.k8s.io/v1", "StorageClass", "own", { provisioner: "example.com" });
  const naming = (name: string, volumeName: string) => pending(name, { ...own, volumeName });
  const reserved = volume("v", { storageClassName: "other", claimRef: { namespace: "default", name: "a" } });
  const cases: [given: KubeObject[], cluster: KubeObject[], expected: boolean][] = [
    [[volume("v")], [pending("a", own), naming("b", "v")], true],
    [[volume("v"), volume("w")], [naming("a", "v"), naming("b", "w")], false],
    [[naming("a", "v"), volume("v")], [pending("a", { storageClassName: "other" }), naming("b", "v")], true],
    [[naming("a", "absent")], [pending("a", own)], true],
    [[naming("a", "v"), volume("v")], [pending("a", own)], true],
    [[naming("a", "v")], [naming("a", "v")], false],
    [[reserved], [storageClass, pending("a", own)], true],
    [[pending("a", own), volume("v")], [storageClass, pending("a")], true],
    [[volume("v")], [storageClass, pending("a", { storageClassName: "other" })], false],
  ];
  for (const [i, [given, cluster, expected]] of cases.entries()) {
    assert.equal(pendingClaimRemarks(given, cluster).length > 0, expected, `case ${i}`);
  }
});
