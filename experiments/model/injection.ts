/** No webhook is called, so what one injects into a new pod is inferred from the running pods of its workload. */
import type { Container, Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import { revisionOf } from "../../controllers/core/stateful_pods.ts";
import { nameOf, ownerNameOf, podPartOf } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { requestsOf } from "./amounts.ts";
import type { ClusterPod } from "./contents.ts";
import { isLarger, limitRangerAnnotation } from "./default_resources.ts";
import { type Remark, remarkOn } from "./remark.ts";

/** These parts of a key's domain name no injector, as in `sidecar.istio.io` and `config.linkerd.io`. */
const commonWords = new Set(["sidecar", "proxy", "agent", "config", "io"]);

/** Returns the name of a pod's controller and revision. The pods that share it come from one template. */
export function templateKeyOf(pod: Readonly<Pod>): string {
  return `${ownerNameOf(pod)} ${revisionOf(pod)}`;
}

/**
 * Returns the running pod that shows the injectors' latest settings, with just the containers and hostPath volumes
 * that the template lacks. A pod without any may have started while a webhook was down, so it does not count.
 */
export function injectedInto(running: readonly Pod[], template: Readonly<Pod> | undefined): Pod | undefined {
  if (template === undefined) return undefined;
  const createdAt = ({ metadata }: Pod) => Date.parse(metadata?.creationTimestamp ?? "") || 0;
  const newestFirst = running.toSorted((a, b) => createdAt(b) - createdAt(a));
  // An earlier template may have had further containers.
  const latest = templateKeyOf(newestFirst[0] ?? {});
  const stated = new Set(allContainers(template.spec).map(({ name }) => name));
  const statedVolumes = new Set(template.spec?.volumes?.map(({ name }) => name));
  const parts = newestFirst.filter((pod) => templateKeyOf(pod) === latest)
    .flatMap((pod) => partOf(pod, (name) => !stated.has(name), (name) => !statedVolumes.has(name)) ?? []);
  const sizeOf = (part: Pod) => requestsOf(part)["cpu"] ?? 0;
  return parts.filter((each) => createdAt(each) === createdAt(parts[0] ?? {})).sort((a, b) => sizeOf(b) - sizeOf(a))[0];
}

/** Pod Security forbids hostPath volumes. The other volumes that webhooks add decide nothing here. */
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
  const injected = injectedInto(running, podPartOf(before ?? {})?.pod);
  if (injected === undefined) return undefined;
  const settings = settingsOf(after);
  const optOuts = changedSettingsOf(before, after)
    .filter((key) => /inject(ion)?$/.test(key) && /^(false|disabled)$/.test(settings[key] ?? ""));
  const stays = (name: string) => !optOuts.some((key) => isAbout(key, name));
  return partOf(injected, stays, stays);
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
  return domain.split(".").some((word) => !commonWords.has(word) && name.split("-").includes(word));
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

/** Returns the pod with the injected part of a newer one, if that has more than its own. Otherwise returns the pod. */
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
  const { [limitRangerAnnotation]: old, ...annotations } = pod.metadata?.annotations ?? {};
  const defaults = injected.metadata?.annotations?.[limitRangerAnnotation] ?? (old && "");
  if (defaults !== undefined) annotations[limitRangerAnnotation] = defaults;
  return withInjected({ ...pod, metadata: { ...pod.metadata, annotations }, spec }, injected);
}

/** Doubts each update that changes an injector's setting for CPU or memory, such as `sidecar.istio.io/proxyCPU`. */
export function resizedInjectionRemarks(given: readonly KubeObject[], running: readonly ClusterPod[]): Remark[] {
  const podsByOwner = Map.groupBy(running, ({ owner }) => ownerText(owner));
  const resized = given.filter((after) => {
    const own = podsByOwner.get(nameOf(after)) ?? [];
    const before = own[0]?.owner.object;
    const keys = changedSettingsOf(before, after).filter((key) => /\/.*(cpu|mem)/i.test(key));
    if (before === undefined || keys.length === 0) return false;
    const injected = injectedAfterUpdate(own.map(({ pod }) => pod), before, after);
    return allContainers(injected?.spec).some(({ name }) => keys.some((key) => isAbout(key, name)));
  });
  return remarkOn("unknown", "injection-resized", resized.map(nameOf)).map((each) => ({
    ...each,
    doubtsRefusal: true,
  }));
}
