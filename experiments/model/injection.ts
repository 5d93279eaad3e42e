/** No webhook is called, so what one injects into a new pod is inferred from the running pods of its workload. */
import type { Container, Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import { revisionOf } from "../../controllers/core/stateful_pods.ts";
import { nameOf, ownerNameOf, podPartOf } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { hasUnfinishedRollout } from "../objects/workloads.ts";
import { requestsOf } from "./amounts.ts";
import type { ClusterPod } from "./contents.ts";
import { isLarger, limitRangerAnnotation } from "./default_resources.ts";
import { type Remark, remarkOn } from "./remark.ts";

/** These parts of a key's domain name no injector, as in `sidecar.istio.io` and `config.linkerd.io`. */
const commonWords = new Set(["sidecar", "proxy", "agent", "config"]);

/** This matches keys such as `sidecar.istio.io/proxyCPU` and `dapr.io/sidecar-memory-limit`. */
const sizeSetting = /\/.*(cpu|mem(ory)?)($|[^a-z]|limit|request)/i;

/** Returns the name of a pod's controller and revision. The pods that share it come from one template. */
export function templateKeyOf(pod: Readonly<Pod>): string {
  return `${ownerNameOf(pod)} ${revisionOf(pod)}`;
}

/**
 * Returns the running pod that shows the injectors' latest settings, with just the containers and hostPath volumes
 * that the template lacks. A pod without any may have started while a webhook was down, so it does not count.
 * @param mayBeOutdated whether the pods may come from an earlier template, which had further volumes
 */
export function injectedInto(
  running: readonly Pod[],
  template: Readonly<Pod> | undefined,
  { mayBeOutdated = false } = {},
): Pod | undefined {
  if (template === undefined) return undefined;
  const namesOf = (all: readonly { name: string }[] = []) => new Set(all.map(({ name }) => name));
  const stated = namesOf(allContainers(template.spec));
  const statedVolumes = namesOf(template.spec?.volumes);
  // A container that some revision lacks may be from another template, and not from a webhook.
  const revisions = [...Map.groupBy(running, templateKeyOf).values()]
    .map((pods) => namesOf(pods.flatMap(({ spec }) => allContainers(spec))));
  const isInjected = (name: string) => !stated.has(name) && revisions.every((names) => names.has(name));
  const parts = running.flatMap((pod) => {
    const containers = allContainers(pod.spec).filter(({ name }) => isInjected(name));
    const mounted = namesOf(containers.flatMap(({ volumeMounts = [] }) => volumeMounts));
    const isCurrent = !mayBeOutdated && revisions.length === 1;
    return partOf(pod, isInjected, (name) => !statedVolumes.has(name) && (isCurrent || mounted.has(name))) ?? [];
  });
  const createdAt = ({ metadata }: Pod) => Date.parse(metadata?.creationTimestamp ?? "") || 0;
  // Creation times count whole seconds, so the larger pod wins a tie.
  const sizeOf = (part: Pod) => requestsOf(part)["cpu"] ?? 0;
  return parts.sort((a, b) => createdAt(b) - createdAt(a) || sizeOf(b) - sizeOf(a))[0];
}

/**
 * Returns the pod with only some containers and hostPath volumes, or undefined if none is left. Pod Security forbids
 * those volumes, whereas the others that webhooks add decide nothing here.
 */
function partOf(
  pod: Readonly<Pod>,
  keepsContainer: (name: string) => boolean,
  keepsVolume: (name: string) => boolean,
): Pod | undefined {
  // A container's mounts would refer to volumes that the template lacks.
  const kept = (all: readonly Container[] = []): Container[] =>
    all.filter(({ name }) => keepsContainer(name))
      .map(({ volumeMounts: _mounts, volumeDevices: _devices, ...container }) => container);
  const containers = kept(pod.spec?.containers);
  const initContainers = kept(pod.spec?.initContainers);
  const volumes = pod.spec?.volumes?.filter(({ name, hostPath }) => hostPath !== undefined && keepsVolume(name)) ?? [];
  if (containers.length + initContainers.length + volumes.length === 0) return undefined;
  return { ...pod, spec: { ...pod.spec, containers, initContainers, volumes } };
}

/** Returns what {@linkcode injectedInto} does for the workload as it was, less what its update turns off. */
export function injectedAfterUpdate(
  running: readonly Pod[],
  before: KubeObject | undefined,
  after: KubeObject,
): Pod | undefined {
  const injected = injectedBefore(running, before);
  if (injected === undefined) return undefined;
  const optOuts = optOutsOf(before, after);
  const stays = (name: string) => !optOuts.some((key) => isAbout(key, name));
  return partOf(injected, stays, stays);
}

function injectedBefore(running: readonly Pod[], before: KubeObject = {}): Pod | undefined {
  return injectedInto(running, podPartOf(before)?.pod, { mayBeOutdated: hasUnfinishedRollout(before) });
}

function optOutsOf(before: KubeObject | undefined, after: KubeObject): string[] {
  const settings = settingsOf(after);
  return changedSettingsOf(before, after)
    .filter((key) => /inject(ion)?$/.test(key) && /^(false|disabled)$/.test(settings[key] ?? ""));
}

function settingsOf(workload: KubeObject = {}): Readonly<Record<string, string>> {
  const { labels, annotations } = podPartOf(workload)?.pod.metadata ?? {};
  return { ...labels, ...annotations };
}

function changedSettingsOf(before: KubeObject | undefined, after: KubeObject): string[] {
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

/** Returns a successor with the containers and hostPath volumes that webhooks have added to the running pod. */
export function withInjected(next: Readonly<Pod>, running: Readonly<Pod>): Pod {
  const { containers = [], initContainers = [], volumes = [] } = next.spec ?? {};
  const isNew = ({ name }: Container) => !allContainers(next.spec).some((each) => each.name === name);
  const mounted = running.spec?.volumes
    ?.filter(({ name, hostPath }) => hostPath !== undefined && !volumes.some((each) => each.name === name)) ?? [];
  return {
    ...next,
    spec: {
      ...next.spec,
      containers: [...containers, ...running.spec?.containers.filter(isNew) ?? []],
      initContainers: [...initContainers, ...running.spec?.initContainers?.filter(isNew) ?? []],
      ...mounted.length > 0 && { volumes: [...volumes, ...mounted] },
    },
  };
}

/** Returns the pod with what {@linkcode injectedInto} has found, if that has more than its own. Otherwise returns the pod. */
export function withLaterInjection(pod: Readonly<Pod>, injected: Readonly<Pod> | undefined): Readonly<Pod> {
  if (injected === undefined) return pod;
  const present = new Map(allContainers(pod.spec).map((each) => [each.name, each]));
  const hasGrown = ({ name, resources }: Container) =>
    !present.has(name) ||
    (["requests", "limits"] as const).some((kind) =>
      Object.entries(resources?.[kind] ?? {})
        .some(([resource, amount]) => isLarger(amount, present.get(name)?.resources?.[kind]?.[resource] ?? "0"))
    );
  const grown = new Set(allContainers(injected.spec).filter(hasGrown).map(({ name }) => name));
  const hasVolume = ({ name }: { name: string }) => pod.spec?.volumes?.some((each) => each.name === name);
  if (grown.size === 0 && (injected.spec?.volumes ?? []).every(hasVolume)) return pod;
  const others = (all: readonly Container[] = []) => all.filter(({ name }) => !grown.has(name));
  const spec = {
    ...pod.spec,
    containers: others(pod.spec?.containers),
    initContainers: others(pod.spec?.initContainers),
  };
  // The old pod's annotation would mark the wrong values of the new containers as defaults. An empty one still says
  // that the pod's own containers have defaults.
  const annotations = { ...pod.metadata?.annotations };
  const defaults = injected.metadata?.annotations?.[limitRangerAnnotation];
  if (defaults !== undefined || limitRangerAnnotation in annotations) {
    annotations[limitRangerAnnotation] = defaults ?? "";
  }
  return withInjected({ ...pod, metadata: { ...pod.metadata, annotations }, spec }, injected);
}

/** Returns remarks on the updated workloads of which the input does not show what the new pods get injected. */
export function injectionRemarks(given: readonly KubeObject[], running: readonly ClusterPod[]): Remark[] {
  const podsByOwner = Map.groupBy(running, ({ owner }) => ownerText(owner));
  const resized: string[] = [];
  const unmatched: string[] = [];
  const mixed: string[] = [];
  for (const after of given) {
    const own = podsByOwner.get(nameOf(after)) ?? [];
    const before = own[0]?.owner.object;
    const pods = own.map(({ pod }) => pod);
    const names = allContainers(injectedBefore(pods, before)?.spec).map(({ name }) => name);
    const template = podPartOf(before ?? {})?.pod;
    const known = new Set([...names, ...allContainers(template?.spec).map(({ name }) => name)]);
    const hasOthers = ({ spec }: Pod) => allContainers(spec).some(({ name }) => !known.has(name));
    if (template !== undefined && pods.some(hasOthers) && hasSeveralRevisions(pods)) mixed.push(nameOf(after));
    if (allContainers(injectedAfterUpdate(pods, before, after)?.spec).length === 0) continue;
    if (changedSettingsOf(before, after).some((key) => sizeSetting.test(key))) resized.push(nameOf(after));
    if (optOutsOf(before, after).some((key) => !names.some((name) => isAbout(key, name)))) {
      unmatched.push(nameOf(after));
    }
  }
  const doubts = [
    ...remarkOn("unknown", "injection-resized", resized),
    ...remarkOn("fits", "injection-may-end", unmatched),
  ];
  return [
    ...doubts.map((each) => ({ ...each, doubtsRefusal: true })),
    ...remarkOn("unknown", "injection-mixed", mixed),
  ];
}

function hasSeveralRevisions(pods: readonly Pod[]): boolean {
  return new Set(pods.map(templateKeyOf)).size > 1;
}
