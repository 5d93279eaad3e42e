/** Generates a claim that names its volume, which Kubernetes's volume controller may refuse to bind. */
import type { PersistentVolume, PersistentVolumeClaim, PersistentVolumeSpec } from "../../../api/gen/types.ts";
import { ofKind } from "../../../experiments/objects/objects.ts";
import { hostLabel } from "../../kit/objects.ts";
import { pick } from "../../kit/random.ts";
import { Draft, type Installation, installationOf } from "./random_installation.ts";

export const firstNamedVolumeSeed = 37_001;

export function randomNamedVolume(seed: number): Installation {
  const draft = new Draft(seed, undefined, "Deployment");
  const { random, namespace } = draft;
  const rarely = <T>(usual: T, ...others: T[]): T => random.int(5) === 0 ? pick(random, others) : usual;
  const storageClassName = pick(random, ["", "manual"]);
  const own = { namespace, name: "data" };
  // A reference with another UID is that of a deleted claim, whose volume was retained.
  const claimRef = pick(random, [undefined, undefined, undefined, own, { ...own, uid: "old" }, {
    ...own,
    name: "other",
  }]);
  const volume: PersistentVolume = {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: namespace },
    spec: {
      accessModes: [rarely("ReadWriteMany", "ReadWriteOnce")],
      capacity: { storage: rarely("4Gi", "1Gi") },
      storageClassName,
      hostPath: { path: "/data" },
      ...claimRef && { claimRef },
    },
  };
  const claimSpec = {
    accessModes: ["ReadWriteMany"],
    resources: { requests: { storage: "2Gi" } },
    volumeName: namespace,
    // A claim without a class gets the default one.
    ...rarely<object>({ storageClassName }, {}, { storageClassName: "other" }),
  };
  // Either object may be in the cluster already.
  const present = pick(random, ["none", "volume", "both"]);
  (present === "none" ? draft.others : draft.present).push(volume);
  if (present === "both") draft.present.push(draft.object("v1 PersistentVolumeClaim", "data", { spec: claimSpec }));
  // The manifests may repeat a volume of the cluster, whose path is immutable.
  if (present !== "none" && claimRef === undefined && random.int(2) === 0) {
    const spec = { ...volume.spec, hostPath: { path: pick(random, ["/data", "/other"]) } };
    const repeated: PersistentVolume = { ...volume, spec };
    draft.others.push(repeated);
  }
  draft.claim = present === "both" ? "named" : "own";
  draft.shape = { ...draft.shape, cpu: "500m", replicas: 1 };
  // An update leaves out a field that the earlier manifest of the volume had, and that may be immutable.
  const isUpdate = present === "none" && claimRef === undefined && random.int(3) > 0;
  if (isUpdate) draft.earlierShape = draft.shape;
  const nodeSelectorTerms = [{ matchExpressions: [{ key: hostLabel, operator: "Exists" }] }];
  const omitted = pick<PersistentVolumeSpec>(random, [
    { nodeAffinity: { required: { nodeSelectorTerms } } },
    { nodeAffinity: { required: { nodeSelectorTerms } } },
    { hostPath: { path: "/data", type: "Directory" } },
    { persistentVolumeReclaimPolicy: "Delete" },
  ]);
  const installation = installationOf(draft);
  const { earlier, application } = installation;
  for (const claim of ofKind<PersistentVolumeClaim>([...earlier, ...application], "PersistentVolumeClaim")) {
    claim.spec = claimSpec;
  }
  for (const each of ofKind<PersistentVolume>(earlier, "PersistentVolume")) each.spec = { ...each.spec, ...omitted };
  return installation;
}
