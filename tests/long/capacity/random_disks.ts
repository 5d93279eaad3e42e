/** Generates a Deployment whose pods may need one ReadWriteOnce volume on two nodes at once. */
import { hostLabel } from "../../kit/objects.ts";
import { pick } from "../../kit/random.ts";
import { Draft, type Installation, installationOf } from "./random_installation.ts";
import { attachesAnnotation, diskDriver, hostDrivers } from "./real_storage.ts";

export const firstDiskSeed = 35_001;

export function randomDisks(seed: number): Installation {
  const draft = new Draft(seed, ["zone-a", "zone-a", "zone-a"], "Deployment");
  const { random, namespace, nodes } = draft;
  const provisioner = pick(random, [diskDriver, diskDriver, diskDriver, hostDrivers.unlimited]);
  const metadata = { name: namespace };
  const fields = { provisioner, volumeBindingMode: "WaitForFirstConsumer" };
  draft.present.push({ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata, ...fields });
  if (provisioner === diskDriver) {
    for (const { metadata = {} } of nodes) metadata.annotations = { [attachesAnnotation]: "true" };
  }
  draft.claim = "own";
  const replicas = pick(random, [1, 1, 2]);
  draft.shape = { ...draft.shape, cpu: "500m", replicas };
  if (random.int(4) > 0) draft.earlierShape = { ...draft.shape, replicas: 1, cpu: pick(random, ["250m", "500m"]) };
  draft.keepsAnnotation = random.int(4) === 0;
  draft.surges = random.int(3) > 0;
  const isPinned = random.int(5) === 0;
  if (isPinned) draft.pod.nodeSelector = { [hostLabel]: `${namespace}-0` };
  const isChanged = !draft.keepsAnnotation || draft.earlierShape?.cpu !== draft.shape.cpu;
  const overlaps = replicas > 1 || draft.surges && draft.earlierShape !== undefined && isChanged;
  draft.mayBeUnknown = overlaps && provisioner === diskDriver && !isPinned;
  return installationOf(draft);
}
