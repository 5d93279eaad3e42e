/** Takes back what was changed in a pod after its creation, and keeps what admission has added to it. */
import type { Container, Pod, Toleration } from "../../../api/gen/types.ts";
import { allContainers } from "../../../api/pods.ts";
import { podEditsOf } from "../../engine/input/pod_edits.ts";
import { requestsOf } from "./amounts.ts";
import { needsMore } from "./new_pods.ts";

/** @param template the pod that the controller makes, if the input has its template */
export function withoutEdits(pod: Readonly<Pod>, template: Readonly<Pod> | undefined): Readonly<Pod> {
  const { hasAddedTolerations, resizedBy, labels: edited } = podEditsOf(pod);
  if (!hasAddedTolerations && resizedBy === null && edited.length === 0) return pod;
  const labels = { ...pod.metadata?.labels };
  for (const key of edited) {
    const stated = template?.metadata?.labels?.[key];
    if (stated === undefined) delete labels[key];
    else labels[key] = stated;
  }
  function withFirstSize(container: Container): Container {
    const stated = allContainers(template?.spec).find(({ name }) => name === container.name) ?? container;
    const isShrunk = needsMore({ spec: { containers: [stated] } }, { spec: { containers: [container] } });
    const isReset = resizedBy === "kubectl" || resizedBy === "program" && isShrunk;
    return isReset ? { ...container, resources: stated.resources ?? {} } : container;
  }
  const { containers = [], initContainers, tolerations } = pod.spec ?? {};
  const added = hasAddedTolerations && template !== undefined ? unstatedTolerationsOf(pod, template) : [];
  return {
    ...pod,
    metadata: { ...pod.metadata, labels },
    spec: {
      ...pod.spec,
      containers: containers.map(withFirstSize),
      ...initContainers && { initContainers: initContainers.map(withFirstSize) },
      ...tolerations && { tolerations: tolerations.filter((each) => !added.includes(each)) },
    },
  };
}

/** Returns the tolerations that a pod has neither from its template nor from the API's own admission. */
export function unstatedTolerationsOf(pod: Readonly<Pod>, template: Readonly<Pod>): Toleration[] {
  const identityOf = ({ key, operator, value, effect }: Toleration) => [key, operator || "Equal", value, effect].join();
  const isFromAdmission = ({ key = "" }: Toleration) =>
    /^node\.kubernetes\.io\/(not-ready|unreachable|memory-pressure)$/.test(key) || key in requestsOf(pod);
  return (pod.spec?.tolerations ?? []).filter((each) =>
    !isFromAdmission(each) && !template.spec?.tolerations?.map(identityOf).includes(identityOf(each))
  );
}
