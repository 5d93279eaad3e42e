import type { Node, PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../api/gen/types.ts";
import { equalJson, type Json } from "../../api/json_value.ts";
import { parseQuantity } from "../../api/quantity.ts";
import { persistentVolumeClaims, persistentVolumes } from "../../api/resources.ts";
import {
  bestVolume,
  bindingAnnotations,
  bindingRefusalOf,
  isReservedFor,
  requestedSize,
  storageClassNameOf,
  waitsForConsumer,
} from "../../api/volume_binding.ts";
import { type Action, type Decision, eventsFor, makeDecision } from "./action.ts";

export interface ClaimView {
  readonly claim: Readonly<PersistentVolumeClaim>;
  readonly named: Readonly<PersistentVolume> | undefined;
  /** The volumes that are reserved for the claim, and the free ones of its class. */
  readonly candidates: readonly Readonly<PersistentVolume>[];
  readonly storageClass: Readonly<StorageClass> | undefined;
  /** The class for claims that specify none. */
  readonly defaultClass: string | undefined;
  readonly selectedNode: Readonly<Node> | undefined;
  /** Names of pods that need the claim and have no node yet. */
  readonly waitingPods: readonly string[];
  /** Whether this process calls the driver of the claim's class. */
  readonly canProvision: boolean;
}

/** Binds a claim, or records an event that explains the delay. @see kubernetes persistentvolume/pv_controller.go */
export function reconcileClaim(view: ClaimView): Decision {
  const { claim } = view;
  if (claim.metadata?.annotations?.[bindingAnnotations.completed] !== undefined) return reconcileBound(view);
  if ((claim.spec?.volumeName ?? "") !== "") return reconcileNamed(view);
  const makeEvent = eventsFor(persistentVolumeClaims, claim);
  const { storageClass, selectedNode, waitingPods } = view;
  const isDelayed = waitsForConsumer(storageClass);
  const volume = bestMatchingVolume(claim, view.candidates, selectedNode ?? (isDelayed ? "later" : null));
  if (volume !== undefined) return makeDecision(bind(volume, claim));
  const className = storageClassNameOf(claim);
  if (className === undefined && view.defaultClass !== undefined) {
    const patch = { spec: { storageClassName: view.defaultClass } };
    return makeDecision([{ kind: "patch", info: persistentVolumeClaims, object: claim, patch }]);
  }
  // A claim whose selected Node is gone goes to its provisioner too, which alone may ask for another node.
  if (
    isDelayed && selectedNode === undefined &&
    claim.metadata?.annotations?.[bindingAnnotations.selectedNode] === undefined
  ) {
    const [reason, message] = waitingPods.length === 0
      ? ["WaitForFirstConsumer", "waiting for first consumer to be created before binding"]
      : ["WaitForPodScheduled", `waiting for pod${waitingPods.length > 1 ? "s" : ""} ${waitingPods} to be scheduled`];
    return makeDecision([{ kind: "announce", event: makeEvent("Normal", reason, message) }]);
  }
  if ((className ?? "") === "") {
    const message = "no persistent volumes available for this claim and no storage class is set";
    return makeDecision([{ kind: "announce", event: makeEvent("Normal", "FailedBinding", message) }]);
  }
  return provision(view, className ?? "");
}

/** Prefers a volume reserved for the claim, and then the fewest access modes, to leave versatile volumes free. */
function bestMatchingVolume(
  claim: Readonly<PersistentVolumeClaim>,
  volumes: readonly Readonly<PersistentVolume>[],
  node: Readonly<Node> | null | "later",
): Readonly<PersistentVolume> | undefined {
  const byRank = Map.groupBy(volumes, (each) => isReservedFor(each, claim) ? 0 : each.spec?.accessModes?.length ?? 0);
  return [...byRank].sort(([a], [b]) => a - b).map(([, group]) => bestVolume(claim, group, node)).find(Boolean);
}

function provision({ claim, storageClass, canProvision }: ClaimView, className: string): Decision {
  const announce = eventsFor(persistentVolumeClaims, claim);
  const failed = (message: string) =>
    makeDecision([{ kind: "announce", event: announce("Warning", "ProvisioningFailed", message) }]);
  if (storageClass === undefined) return failed(`storageclass.storage.k8s.io "${className}" not found`);
  const { provisioner } = storageClass;
  if (provisioner.startsWith("kubernetes.io/")) return failed(`no volume plugin matched name: ${provisioner}`);
  const annotations = Object.fromEntries(bindingAnnotations.provisioner.map((name) => [name, provisioner]));
  const isAnnotated = bindingAnnotations.provisioner.every((name) =>
    claim.metadata?.annotations?.[name] === provisioner
  );
  const actions: Action[] = isAnnotated
    ? []
    : [{ kind: "patch", info: persistentVolumeClaims, object: claim, patch: { metadata: { annotations } } }];
  if (canProvision) return makeDecision(actions);
  const message =
    `Waiting for a volume to be created either by the external provisioner '${provisioner}' or manually by ` +
    "the system administrator. If volume creation is delayed, please verify that the provisioner is running and " +
    "correctly registered.";
  return makeDecision([...actions, { kind: "announce", event: announce("Normal", "ExternalProvisioning", message) }]);
}

function reconcileNamed({ claim, named }: ClaimView): Decision {
  if (named === undefined) return makeDecision([]);
  const message = bindingRefusalOf(named, claim);
  if (message === null) return makeDecision(bind(named, claim));
  const reason = named.spec?.claimRef === undefined ? "VolumeMismatch" : "FailedBinding";
  const announce = eventsFor(persistentVolumeClaims, claim);
  return makeDecision([{ kind: "announce", event: announce("Warning", reason, message) }]);
}

function reconcileBound(view: ClaimView): Decision {
  const { claim, named } = view;
  const lost = (reason: string, message: string): Decision => {
    if (claim.status?.phase === "Lost") return makeDecision([]);
    return makeDecision([
      statusPatch(claim, { phase: "Lost", accessModes: null, capacity: null, currentVolumeAttributesClassName: null }),
      { kind: "announce", event: eventsFor(persistentVolumeClaims, claim)("Warning", reason, message) },
    ]);
  };
  if ((claim.spec?.volumeName ?? "") === "") {
    return lost("ClaimLost", "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!");
  }
  if (named === undefined) {
    return lost("ClaimLost", "Bound claim has lost its PersistentVolume. Data on the volume is lost!");
  }
  if (named.spec?.claimRef === undefined || named.spec.claimRef.uid === claim.metadata?.uid) {
    return makeDecision([...bind(named, claim), ...awaitedExpansion(view)]);
  }
  return lost("ClaimMisbound", "Two claims are bound to the same volume, this one is bound incorrectly");
}

function awaitedExpansion({ claim, canProvision }: ClaimView): Action[] {
  const { phase, capacity } = claim.status ?? {};
  if (canProvision || phase !== "Bound" || requestedSize(claim) <= parseQuantity(capacity?.["storage"] ?? "0").nanos) {
    return [];
  }
  const message = "waiting for an external controller to expand this PVC";
  const event = eventsFor(persistentVolumeClaims, claim)("Normal", "ExternalExpanding", message);
  return [{ kind: "announce", event: { ...event, source: "volume_expand" } }];
}

/** Binds a volume and a claim. The volume is written first, so that no other claim can take it. */
function bind(volume: Readonly<PersistentVolume>, claim: Readonly<PersistentVolumeClaim>): Action[] {
  const actions: Action[] = [];
  const { namespace, name, uid, resourceVersion } = claim.metadata ?? {};
  if (volume.spec?.claimRef?.uid !== uid) {
    const claimRef = { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace, name, uid, resourceVersion };
    const annotations = isReservedFor(volume, claim) ? {} : { [bindingAnnotations.byController]: "yes" };
    const patch = { metadata: { annotations }, spec: { claimRef } };
    actions.push({ kind: "patch", info: persistentVolumes, object: volume, patch });
  }
  const isNamed = claim.spec?.volumeName === volume.metadata?.name;
  if (!isNamed || claim.metadata?.annotations?.[bindingAnnotations.completed] === undefined) {
    const annotations = {
      [bindingAnnotations.completed]: "yes",
      ...(isNamed ? {} : { [bindingAnnotations.byController]: "yes" }),
    };
    const patch = { metadata: { annotations }, spec: { volumeName: volume.metadata?.name } };
    actions.push({ kind: "patch", info: persistentVolumeClaims, object: claim, patch });
  }
  const { accessModes = [], capacity = {}, volumeAttributesClassName: attributes } = volume.spec ?? {};
  if (claim.status?.phase !== "Bound" || !equalJson(claim.status.accessModes, accessModes)) {
    // Set these only on the first binding. Afterwards, resize and modify operations update them.
    const first = { capacity, ...(attributes ? { currentVolumeAttributesClassName: attributes } : {}) };
    actions.push(
      statusPatch(claim, { phase: "Bound", accessModes, ...(claim.status?.phase === "Bound" ? {} : first) }),
    );
  }
  return actions;
}

/** Patches the status without a resourceVersion precondition, because earlier actions may have updated the claim. */
function statusPatch(object: Readonly<PersistentVolumeClaim>, status: Json): Action {
  return {
    kind: "patch",
    info: persistentVolumeClaims,
    object,
    subresource: "status",
    patch: { status },
    anyVersion: true,
  };
}
