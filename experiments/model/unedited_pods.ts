/** Takes back what was changed in a pod after its creation, and keeps what admission has added to it. */
import type { Container, Pod, ResourceRequirements, Toleration } from "../../api/gen/types.ts";
import { allContainers } from "../../api/pods.ts";
import { podEditsOf } from "../input/pod_edits.ts";
import { requestsOf } from "./amounts.ts";

/** @param template the pod that the controller makes, if the input has its template */
export function withoutEdits(pod: Readonly<Pod>, template: Readonly<Pod> | undefined): Readonly<Pod> {
  const edits = podEditsOf(pod);
  const { hasAddedTolerations, isResizedByProgram, sizes } = edits;
  const { containers = [], initContainers, tolerations, resources } = pod.spec ?? {};
  // Every version that can resize the resources of a whole pod also raises its generation.
  const mayBeResized = resources !== undefined && (pod.metadata?.generation ?? 1) > 1;
  if (!hasAddedTolerations && !isResizedByProgram && !mayBeResized && sizes.length + edits.labels.length === 0) {
    return pod;
  }
  const labels = { ...pod.metadata?.labels };
  for (const key of edits.labels) {
    const stated = template?.metadata?.labels?.[key];
    if (stated === undefined) delete labels[key];
    else labels[key] = stated;
  }
  const statedContainers = new Map(allContainers(template?.spec).map((each) => [each.name, each]));
  function withFirstSize(container: Container): Container {
    const stated = (statedContainers.get(container.name) ?? container).resources ?? {};
    const isReset = (path: string, isShrunk: boolean) =>
      isResizedByProgram && isShrunk || sizes.includes(`${container.name}/${path}`);
    return { ...container, resources: resetResources(container.resources ?? {}, stated, isReset) };
  }
  const added = new Set(hasAddedTolerations && template !== undefined ? unstatedTolerationsOf(pod, template) : []);
  return {
    ...pod,
    metadata: { ...pod.metadata, labels },
    spec: {
      ...pod.spec,
      containers: containers.map(withFirstSize),
      ...initContainers && { initContainers: initContainers.map(withFirstSize) },
      ...tolerations && { tolerations: tolerations.filter((each) => !added.has(each)) },
      ...mayBeResized &&
        { resources: resetResources(resources, podResourcesOf(template), (_path, isShrunk) => isShrunk) },
    },
  };
}

/** The request of a whole pod defaults to that of its containers, and to its limit only if they have none. */
function podResourcesOf({ spec }: Readonly<Pod> = {}): ResourceRequirements {
  const { resources = {}, ...rest } = spec ?? { containers: [] };
  const { cpu, memory } = requestsOf({ spec: rest });
  const ofContainers = { ...cpu && { cpu: `${cpu}m` }, ...memory && { memory: `${memory}` } };
  return { ...resources, requests: { ...ofContainers, ...resources.requests } };
}

/** Gives the amounts that `isReset` selects, by paths such as `requests/cpu`, the values of a template. */
function resetResources(
  present: Readonly<ResourceRequirements>,
  { limits = {}, requests }: Readonly<ResourceRequirements>,
  isReset: (path: string, isShrunk: boolean) => boolean,
): ResourceRequirements {
  // The API defaults a request to its limit in a pod, but not in a template.
  const stated = { limits, requests: { ...limits, ...requests } };
  const requestOf = (resources: ResourceRequirements, name: string) =>
    requestsOf({ spec: { containers: [{ name: "", resources }] } })[name] ?? 0;
  const result = { ...present };
  for (const name of ["cpu", "memory"]) {
    for (const kind of ["requests", "limits"] as const) {
      if (!isReset(`${kind}/${name}`, requestOf(stated, name) > requestOf(present, name))) continue;
      const { [name]: _edited, ...others } = result[kind] ?? {};
      const amount = stated[kind][name];
      result[kind] = amount === undefined ? others : { ...others, [name]: amount };
    }
  }
  return result;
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

/** Whether an edit, and not a webhook, has given a pod another image than its template has. */
export function hasEditedImage(pod: Readonly<Pod>, template: Readonly<Pod> | undefined): boolean {
  if (!podEditsOf(pod).hasOtherImage) return false;
  const images = new Map(allContainers(pod.spec).map(({ name, image }) => [name, image]));
  return allContainers(template?.spec).some(({ name, image }) => images.get(name) !== image);
}
