/** Takes back what was changed in a pod after its creation, and keeps what admission has added to it. */
import type { Container, Pod, Toleration } from "../../../api/gen/types.ts";
import { allContainers } from "../../../api/pods.ts";
import { podEditsOf } from "../../engine/input/pod_edits.ts";
import { requestsOf } from "./amounts.ts";
import { needsMore } from "./new_pods.ts";

/** @param template the pod that the controller makes, if the input has its template */
export function withoutEdits(present: Readonly<Pod>, template: Readonly<Pod> | undefined): Readonly<Pod> {
  const pod = template === undefined ? present : withFirstPodResources(present, template);
  const { hasAddedTolerations, isResizedByProgram, sizes, labels: edited } = podEditsOf(pod);
  if (!hasAddedTolerations && !isResizedByProgram && sizes.length + edited.length === 0) return pod;
  const labels = { ...pod.metadata?.labels };
  for (const key of edited) {
    const stated = template?.metadata?.labels?.[key];
    if (stated === undefined) delete labels[key];
    else labels[key] = stated;
  }
  const statedContainers = new Map(allContainers(template?.spec).map((each) => [each.name, each]));
  const setWithKubectl = new Set(sizes);
  function withFirstSize(container: Container): Container {
    const { limits = {}, requests } = (statedContainers.get(container.name) ?? container).resources ?? {};
    // The API defaults a request to its limit in a pod, but not in a template.
    const stated = { limits, requests: { ...limits, ...requests } };
    const resources = { ...container.resources };
    const requested = requestsOf({ spec: { containers: [container] } });
    const first = requestsOf({ spec: { containers: [{ ...container, resources: stated }] } });
    for (const name of ["cpu", "memory"]) {
      const isShrunk = isResizedByProgram && (first[name] ?? 0) > (requested[name] ?? 0);
      for (const kind of ["requests", "limits"] as const) {
        if (!isShrunk && !setWithKubectl.has(`${container.name}/${kind}/${name}`)) continue;
        const { [name]: _edited, ...others } = resources[kind] ?? {};
        const amount = stated[kind][name];
        resources[kind] = amount === undefined ? others : { ...others, [name]: amount };
      }
    }
    return { ...container, resources };
  }
  const { containers = [], initContainers, tolerations } = pod.spec ?? {};
  const added = new Set(hasAddedTolerations && template !== undefined ? unstatedTolerationsOf(pod, template) : []);
  return {
    ...pod,
    metadata: { ...pod.metadata, labels },
    spec: {
      ...pod.spec,
      containers: containers.map(withFirstSize),
      ...initContainers && { initContainers: initContainers.map(withFirstSize) },
      ...tolerations && { tolerations: tolerations.filter((each) => !added.has(each)) },
    },
  };
}

/** Every version that can resize the resources of a whole pod also raises its generation. */
function withFirstPodResources(pod: Readonly<Pod>, template: Readonly<Pod>): Readonly<Pod> {
  const resources = template.spec?.resources;
  const isShrunk = resources !== undefined && (pod.metadata?.generation ?? 1) > 1 && needsMore(template, pod);
  return isShrunk ? { ...pod, spec: { containers: [], ...pod.spec, resources } } : pod;
}

/** Returns the tolerations that a pod has neither from its template nor from the API's own admission. */
export function unstatedTolerationsOf(pod: Readonly<Pod>, template: Readonly<Pod>): Toleration[] {
  const identityOf = ({ key, operator, value, effect }: Toleration) => [key, operator || "Equal", value, effect].join();
  const isExtendedResource = (key: string) => key.includes("/") && key in requestsOf(pod);
  const isFromAdmission = ({ key = "" }: Toleration) =>
    /^node\.kubernetes\.io\/(not-ready|unreachable|memory-pressure)$/.test(key) || isExtendedResource(key);
  const stated = new Set(template.spec?.tolerations?.map(identityOf));
  return (pod.spec?.tolerations ?? []).filter((each) => !isFromAdmission(each) && !stated.has(identityOf(each)));
}
