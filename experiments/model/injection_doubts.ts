/** Says where an answer rests on what a webhook is taken to inject, and where the input suggests something else. */
import type { Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import { nameOf, podPartOf } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import type { ClusterPod } from "./contents.ts";
import { injectedBefore, templateKeyOf } from "./injection.ts";
import { objectsOf, type Remark, remarkOn } from "./remark.ts";

/** These parts of a key's domain name no injector, as in `sidecar.istio.io` and `config.linkerd.io`. */
const commonWords = new Set(["sidecar", "proxy", "agent", "config"]);

/** Istio, Linkerd, Vault and others are turned on and off by such labels or annotations. */
const switchSetting = /inject(ion)?$/;
const offValue = /^(false|disabled|no|off)$/;

/** This matches keys such as `sidecar.istio.io/proxyCPU` and `dapr.io/sidecar-memory-limit`. */
const sizeSetting = /\/.*(cpu|mem(ory)?)($|[^a-z]|limit|request)/i;

/** Returns the labels and annotations of a pod, or of a workload's template. */
function settingsOf(object: KubeObject = {}): Readonly<Record<string, string>> {
  const { labels, annotations } = (podPartOf(object)?.pod ?? object).metadata ?? {};
  return { ...labels, ...annotations };
}

function changedSettingsOf(before: KubeObject, after: KubeObject): string[] {
  const old = settingsOf(before);
  const next = settingsOf(after);
  return Object.keys({ ...old, ...next }).filter((key) => old[key] !== next[key]);
}

/** Injectors name their containers after themselves, so `sidecar.istio.io/inject` is about `istio-proxy`. */
function isAbout(key: string, name: string): boolean {
  const [domain = ""] = key.split("/");
  const words = domain.replace(/\.[^.]*$/, "").split(".");
  return words.some((word) => !commonWords.has(word) && `-${name}`.includes(`-${word}`));
}

/** Returns the keys that a workload's template has with another value than one of its pods. */
function pendingSettingsOf(workload: KubeObject, pods: readonly Pod[]): string[] {
  const all = pods.map(settingsOf);
  return Object.entries(settingsOf(workload))
    .flatMap(([key, value]) => all.some((each) => each[key] !== value) ? key : []);
}

/**
 * Whether one of these keys of a template may change which containers its pods get, or their size.
 * @param injected the part that they have got so far
 */
function mayChangeInjection(
  keys: readonly string[],
  after: KubeObject,
  injected: Readonly<Pod> | undefined,
  before = after,
): boolean {
  const old = settingsOf(before);
  const next = settingsOf(after);
  const names = allContainers(injected?.spec).map(({ name }) => name);
  function switches(key: string): boolean {
    if (!switchSetting.test(key)) return false;
    const isOn = next[key] === undefined ? offValue.test(old[key] ?? "") : !offValue.test(next[key]);
    return isOn ? !names.some((name) => isAbout(key, name)) : injected !== undefined;
  }
  return keys.some((key) => switches(key) || names.length > 0 && sizeSetting.test(key));
}

/** Returns remarks on the workloads of the manifests that have pods in the cluster. */
export function injectionRemarks(given: readonly KubeObject[], running: readonly ClusterPod[]): Remark[] {
  const podsByOwner = Map.groupBy(running, ({ owner }) => ownerText(owner));
  const updates = given.flatMap((after) => {
    const own = podsByOwner.get(nameOf(after)) ?? [];
    const before = own[0]?.owner.object;
    if (before === undefined) return [];
    const pods = own.map(({ pod }) => pod);
    return { before, after, pods, injected: injectedBefore(pods, before) };
  });
  const where = (test: (update: typeof updates[number]) => boolean) =>
    updates.filter(test).map(({ after }) => nameOf(after));
  const changed = where(({ before, after, pods, injected }) =>
    mayChangeInjection(
      [...changedSettingsOf(before, after), ...pendingSettingsOf(after, pods)],
      after,
      injected,
      before,
    )
  );
  const mixed = where(({ before, pods, injected }) => {
    const containers = [injected, podPartOf(before)?.pod].flatMap((each) => allContainers(each?.spec));
    const known = new Set(containers.map(({ name }) => name));
    return new Set(pods.map(templateKeyOf)).size > 1 &&
      pods.some(({ spec }) => allContainers(spec).some(({ name }) => !known.has(name)));
  });
  // A refusal is in doubt only if copied containers may have caused it.
  const copied = new Set(where(({ injected }) => injected !== undefined));
  const doubtsRefusal = changed.some((name) => copied.has(name)) && "of pods" as const;
  return [
    ...remarkOn("injection-changed", changed).map((each) => ({
      ...each,
      doubtsRefusal,
    })),
    ...remarkOn("injection-mixed", mixed),
    ...remarkOn("injection-copied", copied),
  ];
}

/** Returns a text for each setting of a pod that restricts where it runs, or which quota counts it. */
function placementFieldsOf({ spec }: Readonly<Pod> = {}): string[] {
  const { nodeAffinity, podAffinity, podAntiAffinity } = spec?.affinity ?? {};
  const required = "requiredDuringSchedulingIgnoredDuringExecution";
  // The API adds to the label selectors of terms, and a DaemonSet adds the node's name in `matchFields`.
  const nodeTerms = nodeAffinity?.[required]?.nodeSelectorTerms?.flatMap((term) => term.matchExpressions ?? []) ?? [];
  return [
    ...(["priorityClassName", "runtimeClassName"] as const).flatMap((name) => spec?.[name] ? [[name, spec[name]]] : []),
    ...Object.entries(spec?.nodeSelector ?? {}),
    ...nodeTerms.map(({ key, operator, values = [] }) => [key, operator, ...values]),
    ...podAffinity?.[required]?.map(({ topologyKey }) => ["affinity", topologyKey]) ?? [],
    ...podAntiAffinity?.[required]?.map(({ topologyKey }) => ["anti-affinity", topologyKey]) ?? [],
    ...spec?.topologySpreadConstraints?.map(({ topologyKey, whenUnsatisfiable }) => [whenUnsatisfiable, topologyKey]) ??
      [],
  ].map((parts) => parts.join(" "));
}

/**
 * Doubts each workload whose running pods have a field for their placement from neither their template nor the API's
 * own admission. A webhook has probably set it, and will do so again.
 * @param created the new pods, as the API has admitted them
 */
export function injectedFieldRemarks(running: readonly ClusterPod[], created: readonly ClusterPod[]): Remark[] {
  const nextOf = new Map(
    created.flatMap(({ pod, owner, refusal }) => refusal === undefined ? [[ownerText(owner), pod]] : []),
  );
  const doubted = [...Map.groupBy(running, ({ owner }) => ownerText(owner))].filter(([name, all]) => {
    const next = nextOf.get(name);
    const { object = {} } = all[0]?.owner ?? {};
    const template = podPartOf(object)?.pod;
    const revisions = Map.groupBy(all, ({ pod }) => templateKeyOf(pod));
    if (next === undefined || template === undefined) return false;
    const explained = new Set([template, next].flatMap(placementFieldsOf));
    // A field that some revision lacks is from another template.
    const [first = [], ...others] = [...revisions.values()].map((own) =>
      own.flatMap(({ pod }) => placementFieldsOf(pod))
    );
    return [...new Set(first)].some((field) =>
      !explained.has(field) && others.every((fields) => fields.includes(field))
    );
  });
  return remarkOn("injection-of-fields", doubted.map(([name]) => name));
}

export interface InjectedOwners {
  /** One pod of each workload whose pods have something injected. */
  readonly copied: readonly ClusterPod[];
  /** One pod of each workload whose template has a setting of an injector that one of the pods lacks. */
  readonly changed: readonly ClusterPod[];
}

/** Examines the workloads of some running pods, for their replacements. */
export function injectedOwnersOf(running: readonly ClusterPod[]): InjectedOwners {
  const copied: ClusterPod[] = [];
  const changed: ClusterPod[] = [];
  for (const own of Map.groupBy(running, ({ owner }) => ownerText(owner)).values()) {
    const [first] = own;
    if (first?.owner.managedBy !== "controller" || first.owner.object === undefined) continue;
    const { object } = first.owner;
    const pods = own.map(({ pod }) => pod);
    const injected = injectedBefore(pods, object);
    if (injected !== undefined) copied.push(first);
    if (mayChangeInjection(pendingSettingsOf(object, pods), object, injected)) changed.push(first);
  }
  return { copied, changed };
}

/** @param others the answer's remarks so far, which may name the same workloads */
export function replacedInjectionRemarks(
  running: readonly ClusterPod[],
  evicted: readonly ClusterPod[],
  others: readonly Remark[],
): Remark[] {
  const namesOf = (all: readonly ClusterPod[]) => new Set(all.map(({ owner }) => ownerText(owner)));
  const owners = namesOf(evicted);
  const { copied, changed } = injectedOwnersOf(
    running.filter(({ owner, isNew }) => !isNew && owners.has(ownerText(owner))),
  );
  const named = new Set(others.filter(({ code }) => code === "injection-copied").flatMap(objectsOf));
  const doubtsRefusal = !namesOf(changed).isDisjointFrom(namesOf(copied));
  return [
    ...remarkOn("injection-changed", namesOf(changed)).map((each) => ({ ...each, doubtsRefusal })),
    ...remarkOn("injection-copied", namesOf(copied).difference(named)),
  ];
}
