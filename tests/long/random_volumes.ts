/** Generates a pod that only one node may take, with claims in every state, and changes that may let it in. */
import type { Pod, Volume } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { Prng } from "../../base/prng.ts";
import { choose, node } from "../../scheduler/testing.ts";

export interface Change {
  readonly object: KubeObject;
  /** A merge patch. Without one, the object is created, or deleted if it exists. */
  readonly patch?: object;
}

export interface VolumeCase {
  readonly objects: readonly KubeObject[];
  readonly pod: Pod;
  readonly changes: readonly Change[];
}

const hostLabel = "kubernetes.io/hostname";
const zoneLabel = "topology.kubernetes.io/zone";
const namespace = "default";

function objectOf(type: string, metadata: object, fields: object): KubeObject {
  const [apiVersion = "", kind = ""] = type.split(" ");
  return { apiVersion, kind, metadata, ...fields };
}

/** @param name that of the case's pod, node, class and driver */
export function randomVolumeCase(random: Prng, name: string): VolumeCase {
  const zone = () => choose(random, ["a", "a", "b"]);
  const oneIn = (count: number) => random.int(count) === 0;
  const host = node(name, { labels: { [zoneLabel]: "a" } });
  const driver = `${name}.example.com`;
  const objects: KubeObject[] = [host];
  const changes: Change[] = oneIn(4) ? [{ object: host, patch: { metadata: { labels: { [zoneLabel]: "b" } } } }] : [];
  /** Makes the object exist from the start, or only after the changes, or never. */
  const sooner = (object: KubeObject) => oneIn(4) ? oneIn(3) || changes.push({ object }) : objects.push(object);

  const matchLabelExpressions = [{ key: zoneLabel, values: [zone()] }];
  sooner(objectOf("storage.k8s.io/v1 StorageClass", { name }, {
    provisioner: choose(random, [driver, driver, "kubernetes.io/no-provisioner"]),
    volumeBindingMode: oneIn(6) ? "Immediate" : "WaitForFirstConsumer",
    ...oneIn(4) && { allowedTopologies: [{ matchLabelExpressions }] },
  }));
  if (oneIn(4)) {
    objects.push(objectOf("storage.k8s.io/v1 CSIDriver", { name: driver }, { spec: { storageCapacity: true } }));
    const capacity = { storageClassName: name, nodeTopology: {}, capacity: choose(random, ["1Gi", "3Gi"]) };
    sooner(objectOf("storage.k8s.io/v1 CSIStorageCapacity", { namespace, name }, capacity));
  }
  if (oneIn(3)) {
    const drivers = [{ name: driver, nodeID: name, allocatable: { count: random.int(3) } }];
    objects.push(objectOf("storage.k8s.io/v1 CSINode", { name }, { spec: { drivers } }));
  }

  function volumeFor(claim: string, accessModes: string[], fields: object, phase: string): KubeObject {
    const nodeSelectorTerms = [{ matchExpressions: [{ key: zoneLabel, operator: "In", values: [zone()] }] }];
    const spec = {
      accessModes,
      storageClassName: name,
      capacity: { storage: oneIn(5) ? "1Gi" : "2Gi" },
      csi: { driver, volumeHandle: claim },
      ...oneIn(2) && { nodeAffinity: { required: { nodeSelectorTerms } } },
      ...fields,
    };
    const labels = phase === "Bound" && oneIn(3) ? { [zoneLabel]: zone() } : {};
    return objectOf("v1 PersistentVolume", { name: claim, labels }, { spec, status: { phase } });
  }

  function addClaim(claim: string, state: string): Volume {
    const accessModes = [choose(random, ["ReadWriteOnce", "ReadWriteOncePod"])];
    const volumeName = state === "bound" || state === "naming" ? claim : undefined;
    const spec = { accessModes, volumeName, storageClassName: name, resources: { requests: { storage: "2Gi" } } };
    const annotations = state === "bound" ? { "pv.kubernetes.io/bind-completed": "yes" } : {};
    const status = { phase: state === "bound" ? "Bound" : "Pending" };
    const object = objectOf("v1 PersistentVolumeClaim", { namespace, name: claim, annotations }, { spec, status });
    const claimRef = { namespace, name: claim };
    if (state === "bound") objects.push(object, volumeFor(claim, accessModes, { claimRef }, "Bound"));
    else sooner(object);
    // Only the change of the node may make a pod fit less, since a scheduler may accept it between two others.
    if (state === "reserved") objects.push(volumeFor(claim, accessModes, { claimRef }, "Available"));
    if (state === "free" || state === "naming") sooner(volumeFor(claim, accessModes, {}, "Available"));
    return { name: claim, persistentVolumeClaim: { claimName: claim } };
  }

  const states = Array.from(
    { length: 1 + random.int(2) },
    () => choose(random, ["bound", "bound", "new", "new", "free", "free", "reserved", "naming"]),
  );
  const volumes = states.map((state, i) => addClaim(`${name}-${i}`, state));
  const containers = [{ name: "c", image: "a" }];
  if (oneIn(3)) {
    const held = states[0] === "bound" && oneIn(2) ? volumes.slice(0, 1) : [addClaim(`${name}-held`, "bound")];
    const holder = objectOf("v1 Pod", { namespace, name: `${name}-holder` }, {
      spec: { containers, nodeName: name, volumes: held },
    });
    objects.push(holder);
    changes.push({ object: holder });
  }
  const spec = { containers, volumes, nodeSelector: { [hostLabel]: name } };
  return { objects, changes, pod: objectOf("v1 Pod", { namespace, name }, { spec }) };
}
