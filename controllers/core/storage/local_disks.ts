/** Decides where a new local volume lies, and whether it behaves like a disk: in one zone, and on one node at a time. */
import type { Node, PersistentVolumeClaim, StorageClass } from "../../../api/gen/types.ts";
import {
  bindingAnnotations,
  crashTestParameter,
  diskAnnotation,
  strictSyncParameter,
  zonalParameter,
} from "../../../api/volume_binding.ts";
import { utf8 } from "../../../base/bytes.ts";
import { crc32c } from "../../../base/crc32c.ts";
import { chooseMachine, machineOf } from "./machines.ts";
import type { StringMap } from "./parameters.ts";
import { allowedTopologies } from "./topology.ts";

const zoneLabel = "topology.kubernetes.io/zone";

type Claim = Readonly<PersistentVolumeClaim>;

export interface LocalPlacement {
  readonly machine: string;
  /** A node can use the volume if it has the labels of one of these. Without any, every node of the machine can. */
  readonly places: readonly StringMap[];
}

/** Returns where the claim's volume is to be, or an error message. */
export function placeLocalVolume(
  claim: Claim,
  storageClass: Readonly<StorageClass> | undefined,
  cluster: { readonly nodes: readonly Readonly<Node>[]; readonly runsOnFirst: boolean },
): LocalPlacement | string {
  const { uid = "", name = "", annotations } = claim.metadata ?? {};
  const selectedNode = annotations?.[bindingAnnotations.selectedNode];
  const isZonal = storageClass?.parameters?.[zonalParameter] === "true";
  const terms = storageClass?.allowedTopologies ?? [];
  const termKeys = terms.flatMap(({ matchLabelExpressions = [] }) => matchLabelExpressions.map(({ key }) => key));
  const keys = [...new Set([...isZonal ? [zoneLabel] : [], ...termKeys])].sort();
  if (storageClass === undefined || keys.length === 0) {
    return { machine: chooseMachine(uid, selectedNode, cluster), places: [] };
  }
  const placeOf = ({ metadata: { labels = {} } = {} }: Readonly<Node>): StringMap =>
    Object.fromEntries(keys.flatMap((key) => labels[key] === undefined ? [] : [[key, labels[key]]]));
  const placesByNode = new Map(cluster.nodes.map((node) => [node.metadata?.name ?? "", placeOf(node)]));
  const allowed = allowedTopologies(placesByNode, storageClass, selectedNode, spreadOf(name));
  if (typeof allowed === "string") return allowed;
  const isShared = !isZonal && hasSharedMode(claim.spec?.accessModes);
  const first = JSON.stringify(allowed[0]);
  const nodesThere = cluster.nodes.filter((node) => JSON.stringify(placeOf(node)) === first);
  // The first machine must not get a volume whose zone has nodes only on other machines.
  const runsOnFirst = cluster.runsOnFirst && nodesThere.some((node) => machineOf(node) === "");
  return {
    machine: chooseMachine(uid, selectedNode, { nodes: nodesThere, runsOnFirst }),
    places: isShared ? allowed : allowed.slice(0, 1),
  };
}

/** The claims of a StatefulSet differ only in their ordinal, by which they take turns among the zones. */
function spreadOf(claimName: string): number {
  const [, stem = claimName, ordinal = "0"] = /^(.*)-(\d{1,9})$/.exec(claimName) ?? [];
  return crc32c(utf8(stem)) + Number(ordinal);
}

function hasSharedMode(accessModes: readonly string[] = []): boolean {
  return accessModes.some((mode) => mode.endsWith("Many"));
}

/** Returns why a class of local volumes cannot serve the claim, or null if it can. */
export function diskRejectionReason(claim: Claim, { parameters = {} }: Readonly<StorageClass>): string | null {
  for (const name of [zonalParameter, crashTestParameter, strictSyncParameter]) {
    if (!["true", "false"].includes(parameters[name] ?? "false")) return `parameter ${name} must be "true" or "false"`;
  }
  if (parameters[strictSyncParameter] === "true" && parameters[crashTestParameter] !== "true") {
    return `parameter ${strictSyncParameter} needs ${crashTestParameter}: "true"`;
  }
  return parameters[crashTestParameter] === "true" && hasSharedMode(claim.spec?.accessModes)
    ? "a crash-test volume is used on one node at a time, so it must be ReadWriteOnce or ReadWriteOncePod"
    : null;
}

/** Returns the annotations by which the attach controller and the kubelets know a disk. */
export function diskAnnotationsOf(
  { parameters, places }: { readonly parameters: StringMap; readonly places: readonly StringMap[] },
): StringMap {
  const isCrashTest = parameters[crashTestParameter] === "true";
  return {
    ...(isCrashTest || places.length > 0) && { [diskAnnotation]: "true" },
    ...isCrashTest && { [crashTestParameter]: "true" },
    ...parameters[strictSyncParameter] === "true" && { [strictSyncParameter]: "true" },
  };
}
