import { parseInteger, parseMilli } from "../../../api/quantity.ts";
import { parseBoolean, parseIntegerBetween, trimSpaceAndQuotes } from "../../../base/values/mod.ts";
import {
  clientRateLimitNames,
  type Flags,
  isShapeField,
  maxHollowNodes,
  maxWorkers,
  resourcesOf,
  timerNames,
} from "../../model/mod.ts";
import {
  nodePath,
  parseClientRateLimits,
  parseCpuMillis,
  parseMemoryBytes,
  parseNodeResources,
  parsePodCount,
  parseTimerOverrides,
  parseZone,
} from "../../options/mod.ts";
import { type DocumentNode, scalarAt } from "../../../base/validation/document.ts";
import type { ConfigBuilder } from "./draft.ts";
import { checkQuantity, maxPids } from "./kubelet_settings.ts";
import { labelsOf, NodeDraft, readPortMapping, taintOf } from "./node_fields.ts";
import * as shape from "../../../base/validation/shapes.ts";
import { type FieldHandler, ignoreField } from "../../../base/validation/reader.ts";
import { readFeatureGates } from "./cluster_fields.ts";

export const sauropodFormat = { apiVersion: "sauropod.dev/v1alpha1", kind: "Cluster" } as const;

/** Reads Sauropod's own format: every flag of `up` by name, plus nodes, ports, images and manifests. */
export function readSauropodConfig(draft: ConfigBuilder, tree: DocumentNode, fields: Flags): void {
  const flags = Object.keys(fields).map((name): [string, FieldHandler] => [name, (each) => draft.say(name, each)]);
  draft.fields(tree, {
    ...Object.fromEntries(flags),
    apiVersion: ignoreField,
    kind: ignoreField,
    featureGates(each) {
      if (each.kind !== "mapping") return draft.say("featureGates", each);
      readFeatureGates(draft, each);
      draft.areGatesOptional = false;
    },
    timers: (each) => each.kind === "mapping" ? readTimers(draft, each) : draft.say("timers", each),
    timerOverrides: (each) => draft.sayMore("timerOverrides", each),
    clientRateLimits: (each) =>
      each.kind === "mapping" ? readClientRateLimits(draft, each) : draft.say("clientRateLimits", each),
    nodeResources: (each) => draft.extend("nodeResources", readResources(draft, each), each),
    nodes: (each) => readNodes(draft, each),
    ports: (each) => draft.items(each).forEach((item) => readPortMapping(draft, item, "nodePort")),
    images(each) {
      for (const item of draft.items(each)) {
        const image = draft.value(
          item,
          (text) => isArchive(text) ? { path: draft.pathOf(text) } : { name: text.trim() },
        );
        if (image !== undefined) draft.images.push(image);
      }
    },
    manifests(each) {
      const paths = draft.items(each).map((item) => draft.value(item, (text) => draft.pathOf(text)));
      draft.manifests.push(...paths.flatMap((path) => path === undefined ? [] : [{ path }]));
    },
  });
  const countFlags = ["workers", "hollowNodes"].filter((name) => draft.nodes.length > 0 && draft.has(name));
  for (const name of countFlags) draft.refuse(tree, `nodes says how many there are: leave out ${name}`);
}

/** Reads `{ profile: upstream, nodeMonitorGrace: 20s }`. */
function readTimers(draft: ConfigBuilder, tree: DocumentNode): void {
  const named = timerNames.map((name): [string, FieldHandler] => [
    name,
    (each) =>
      draft.extend("timerOverrides", draft.value(each, (text) => parseTimerOverrides(`${name}=${text}`)) ?? [], each),
  ]);
  draft.fields(tree, { profile: (each) => draft.say("timers", each), ...Object.fromEntries(named) });
}

/** Reads `{ schedulerQps: 50, schedulerBurst: 100 }`. */
function readClientRateLimits(draft: ConfigBuilder, tree: DocumentNode): void {
  const named = clientRateLimitNames.map((name): [string, FieldHandler] => [
    name,
    (each) =>
      draft.extend(
        "clientRateLimits",
        draft.value(each, (text) => parseClientRateLimits(`${name}=${text}`)) ?? [],
        each,
      ),
  ]);
  draft.fields(tree, Object.fromEntries(named));
}

/** Reads `{ nvidia.com/gpu: 8 }`, or the flag's `NAME=QUANTITY` as a text or a list. */
function readResources(draft: ConfigBuilder, tree: DocumentNode): string[] {
  const entries = tree.kind === "mapping"
    ? [...tree.entries].map(([name, each]) => [`${name}=`, each] as const)
    : (tree.kind === "listing" ? tree.items : [tree]).map((each) => ["", each] as const);
  return entries.flatMap(([prefix, each]) => {
    // An amount that is left empty is an error, whereas an empty field is not.
    const value = prefix !== "" && each.kind === "scalar" && each.text === "" ? scalarAt(each, "?") : each;
    return draft.value(value, (text) => parseNodeResources(prefix + text)) ?? [];
  });
}

/** Tells an archive path from an image name by its prefix or file extension. */
function isArchive(text: string): boolean {
  return /^\s*[.~$/]|\.(tar|tgz|tar\.\w+)\s*$/.test(text);
}

function readNodes(draft: ConfigBuilder, tree: DocumentNode): void {
  for (const item of draft.items(tree)) {
    let count = 1;
    let isHollow = false;
    const node = new NodeDraft();
    draft.fields(item, {
      count: (each) => count = draft.value(each, (text) => parseIntegerBetween(text, 1, maxHollowNodes)) ?? 1,
      hollow: (each) => isHollow = draft.isTrue(each),
      labels: (each) => node.labels = labelsOf(draft, each),
      taints: (each) => node.taints = draft.items(each).flatMap((taint) => taintOf(draft, taint) ?? []),
      cpus: (each) => node.set("cpuMillis", draft.value(each, parseCpuMillis)),
      memory: (each) => node.set("memoryBytes", draft.value(each, parseMemoryBytes)),
      reservedCpus: (each) =>
        node.set("reservedCpuMillis", draft.value(each, (text) => parseMilli(checkQuantity(text)))),
      reservedMemory: (each) =>
        node.set("reservedMemoryBytes", draft.value(each, (text) => parseInteger(checkQuantity(text)))),
      mounts: (each) => draft.items(each).forEach((mount) => readMount(draft, node, mount)),
      maxPods: (each) => node.set("maxPods", draft.value(each, parsePodCount)),
      resources: (each) => node.set("resources", resourcesOf(readResources(draft, each))),
      zone: (each) => node.set("zone", draft.value(each, parseZone)),
      podPidsLimit: (each) =>
        node.set("podPidsLimit", draft.value(each, (text) => parseIntegerBetween(text, 1, maxPids))),
      evictionHard: (each) => node.set("evictionHard", draft.value(each, trimSpaceAndQuotes)),
      seccompDefault: (each) => node.set("seccompDefault", draft.value(each, parseBoolean)),
    });
    const settings = node.finish(isHollow);
    if (isHollow && !Object.keys(settings.options ?? {}).every(isShapeField)) {
      draft.refuse(item, "a simulated node takes no mounts, podPidsLimit, evictionHard or seccompDefault");
    }
    for (let i = 0; i < count; i++) draft.nodes.push(settings);
    // The file will be rejected, so stop allocating nodes.
    if (draft.nodes.length > maxWorkers + maxHollowNodes) return;
  }
}

function readMount(draft: ConfigBuilder, node: NodeDraft, tree: DocumentNode): void {
  const read = shape.object(
    { hostPath: shape.parsed((text) => draft.pathOf(text)), nodePath: shape.parsed(nodePath) },
    { readOnly: shape.boolean },
  );
  const mount = read(tree, draft);
  if (mount !== undefined) node.mount(draft, tree, { ...mount, readOnly: mount.readOnly ?? false });
}
