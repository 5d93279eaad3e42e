/** Says where an answer rests on what a webhook is taken to inject, and where the input suggests something else. */
import type { Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import { nameOf, podPartOf } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import type { ClusterPod } from "./contents.ts";
import {
  changedSettingsOf,
  injectedAfterUpdate,
  injectedBefore,
  isAbout,
  optOutsOf,
  settingsOf,
  templateKeyOf,
} from "./injection.ts";
import { type Remark, remarkOn } from "./remark.ts";

/** This matches keys such as `sidecar.istio.io/proxyCPU` and `dapr.io/sidecar-memory-limit`. */
const sizeSetting = /\/.*(cpu|mem(ory)?)($|[^a-z]|limit|request)/i;

function turnsOn(key: string, value: string | undefined): boolean {
  return /inject(ion)?$/.test(key) && !/^(false|disabled)$/.test(value ?? "");
}

/** Returns the keys that a workload's template has with another value than one of its pods. */
function pendingSettingsOf(workload: KubeObject, pods: readonly Pod[]): string[] {
  const all = pods.map(settingsOf);
  return Object.entries(settingsOf(workload))
    .flatMap(([key, value]) => all.some((each) => each[key] !== value) ? key : []);
}

/** Whether one of these keys of a template may give its pods a further or larger container. */
function mayInjectMore(keys: readonly string[], workload: KubeObject, hasInjected: boolean): boolean {
  const settings = settingsOf(workload);
  return keys.some((key) => turnsOn(key, settings[key]) || hasInjected && sizeSetting.test(key));
}

/** Returns remarks on the workloads of the manifests that have pods in the cluster. */
export function injectionRemarks(given: readonly KubeObject[], running: readonly ClusterPod[]): Remark[] {
  const podsByOwner = Map.groupBy(running, ({ owner }) => ownerText(owner));
  const updates = given.flatMap((after) => {
    const own = podsByOwner.get(nameOf(after)) ?? [];
    const before = own[0]?.owner.object;
    if (before === undefined) return [];
    const pods = own.map(({ pod }) => pod);
    const names = allContainers(injectedBefore(pods, before)?.spec).map(({ name }) => name);
    return { before, after, pods, names, isInjected: injectedAfterUpdate(pods, before, after) !== undefined };
  });
  const where = (test: (update: typeof updates[number]) => boolean) =>
    updates.filter(test).map(({ after }) => nameOf(after));
  const changed = where(({ before, after, pods, isInjected }) =>
    mayInjectMore([...changedSettingsOf(before, after), ...pendingSettingsOf(after, pods)], after, isInjected)
  );
  const unmatched = where(({ before, after, names, isInjected }) =>
    isInjected && optOutsOf(before, after).some((key) => !names.some((name) => isAbout(key, name)))
  );
  const mixed = where(({ before, pods, names }) => {
    const known = new Set([...names, ...allContainers(podPartOf(before)?.pod.spec).map(({ name }) => name)]);
    return new Set(pods.map(templateKeyOf)).size > 1 &&
      pods.some(({ spec }) => allContainers(spec).some(({ name }) => !known.has(name)));
  });
  // A refusal may be due to the copied containers, which only the workloads that have some can show.
  const injected = new Set(where(({ isInjected }) => isInjected));
  const mayBeSmaller = (names: readonly string[]) => names.some((name) => injected.has(name));
  return [
    ...remarkOn("unknown", "injection-changed", changed).map((each) => ({
      ...each,
      doubtsRefusal: mayBeSmaller(changed),
    })),
    ...remarkOn("fits", "injection-may-end", unmatched).map((each) => ({ ...each, doubtsRefusal: true })),
    ...remarkOn("unknown", "injection-mixed", mixed),
    ...remarkOn("fits", "injection-copied", injected),
  ];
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
    const hasInjected = injectedBefore(pods, object) !== undefined;
    if (hasInjected) copied.push(first);
    if (mayInjectMore(pendingSettingsOf(object, pods), object, hasInjected)) changed.push(first);
  }
  return { copied, changed };
}

/** @param evicted the running pods that are replaced */
export function replacedInjectionRemarks(evicted: readonly ClusterPod[]): Remark[] {
  const { copied, changed } = injectedOwnersOf(evicted);
  const namesOf = (all: readonly ClusterPod[]) => all.map(({ owner }) => ownerText(owner));
  return [
    ...remarkOn("unknown", "injection-changed", namesOf(changed)),
    ...remarkOn("fits", "injection-copied", namesOf(copied)),
  ];
}
