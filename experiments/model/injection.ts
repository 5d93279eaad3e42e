/** No webhook is called, so what one injects into a new pod is inferred from the running pods of its workload. */
import type { Container, Pod } from "../../api/gen/types.ts";
import { equalJson } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import { revisionOf } from "../../controllers/core/stateful_pods.ts";
import { ownerNameOf, podPartOf } from "../objects/objects.ts";
import { hasUnfinishedRollout } from "../objects/workloads.ts";
import { requestsOf } from "./amounts.ts";
import { limitRangerAnnotation } from "./default_resources.ts";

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
  // A native sidecar that starts after the template's init containers adds nothing to those, so it becomes an ordinary
  // container.
  const all = pod.spec?.initContainers ?? [];
  const lastOwn = all.findLastIndex(({ name }) => !keepsContainer(name));
  const isLate = ({ restartPolicy }: Container, i: number) => restartPolicy === "Always" && lastOwn >= 0 && i > lastOwn;
  const late = all.filter(isLate).map(({ restartPolicy: _policy, ...container }) => container);
  const containers = kept([...pod.spec?.containers ?? [], ...late]);
  const initContainers = kept(all.filter((each, i) => !isLate(each, i)));
  const volumes = pod.spec?.volumes?.filter(({ name, hostPath }) => hostPath !== undefined && keepsVolume(name)) ?? [];
  if (containers.length + initContainers.length + volumes.length === 0) return undefined;
  return { ...pod, spec: { ...pod.spec, containers, initContainers, volumes } };
}

/** Returns the injected part of the running pods, given their workload as it is before any update. */
export function injectedBefore(running: readonly Pod[], before: KubeObject = {}): Pod | undefined {
  return injectedInto(running, podPartOf(before)?.pod, { mayBeOutdated: hasUnfinishedRollout(before) });
}

/** Returns a successor with the containers and hostPath volumes that webhooks have added to the running pod. */
export function withInjected(next: Readonly<Pod>, running: Readonly<Pod>): Pod {
  const { containers = [], initContainers = [], volumes = [] } = next.spec ?? {};
  const isNew = ({ name }: Container) => !allContainers(next.spec).some((each) => each.name === name);
  const { sidecars = [], others = [] } = Object.groupBy(
    running.spec?.initContainers?.filter(isNew) ?? [],
    ({ restartPolicy }) => restartPolicy === "Always" ? "sidecars" : "others",
  );
  const mounted = running.spec?.volumes
    ?.filter(({ name, hostPath }) => hostPath !== undefined && !volumes.some((each) => each.name === name)) ?? [];
  return {
    ...next,
    spec: {
      ...next.spec,
      containers: [...containers, ...running.spec?.containers.filter(isNew) ?? []],
      // A native sidecar adds to each init container that starts after it, so this order needs the most.
      initContainers: [...sidecars, ...initContainers, ...others],
      ...mounted.length > 0 && { volumes: [...volumes, ...mounted] },
    },
  };
}

/** Returns the pod with the injected part of its newest sibling in place of its own, or itself if those are equal. */
export function withLaterInjection(
  pod: Readonly<Pod>,
  injected: Readonly<Pod> | undefined,
  template: Readonly<Pod> | undefined,
): Readonly<Pod> {
  if (injected === undefined) return pod;
  const own = injectedInto([pod], template);
  // Variables and arguments differ from pod to pod, and decide nothing here.
  const outlineOf = ({ spec }: Readonly<Pod> = {}) => [
    allContainers(spec).map(({ name, resources = {}, securityContext = {} }) => [name, resources, securityContext]),
    spec?.volumes ?? [],
  ];
  if (equalJson(outlineOf(own), outlineOf(injected))) return pod;
  const without = <T extends { name: string }>(all: readonly T[] = [], gone: readonly T[] = []) =>
    all.filter(({ name }) => !gone.some((each) => each.name === name));
  const spec = {
    ...pod.spec,
    containers: without(pod.spec?.containers, allContainers(own?.spec)),
    initContainers: without(pod.spec?.initContainers, allContainers(own?.spec)),
    volumes: without(pod.spec?.volumes, own?.spec?.volumes),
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
