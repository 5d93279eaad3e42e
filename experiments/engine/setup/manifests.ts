/** Prepares the objects that a run applies. */
import type { PodTemplateSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { podPartOf } from "../../objects/objects.ts";
import type { ContainerTimes } from "../experiment_file/types.ts";
import type { Subject } from "../subjects/subject.ts";

export function hasSimulatedPods({ dial, cluster }: Subject): boolean {
  return dial === null || cluster.spec.hollowNodes > 0;
}

/** Returns an object with the times of its containers, if the subject needs to be told them. */
export function timedFor(subject: Subject, object: KubeObject, times: ContainerTimes): KubeObject {
  const pod = subject.simulation?.programs && podPartOf(object)?.pod;
  const isKnown = pod !== undefined && subject.simulation?.programs?.knowsTimesOf(pod);
  return hasSimulatedPods(subject) && !isKnown ? withTimes(object, times) : object;
}

/** Adds the annotations by which simulated kubelets time the containers of a pod or a workload. Its own ones win. */
export function withTimes(object: KubeObject, { startMs, stopMs }: ContainerTimes): KubeObject {
  const times = { "sauropod.dev/start-time": `${startMs}ms`, "sauropod.dev/stop-time": `${stopMs}ms` };
  const timed = <T extends Pick<PodTemplateSpec, "metadata">>(pod: T): T => ({
    ...pod,
    metadata: { ...pod.metadata, annotations: { ...times, ...pod.metadata?.annotations } },
  });
  if (object.kind === "Pod") return timed(object);
  const { spec }: KubeObject & { spec?: { template?: PodTemplateSpec } } = object;
  if (object.apiVersion !== "apps/v1" || spec?.template === undefined) return object;
  return Object.assign({}, object, { spec: { ...spec, template: timed(spec.template) } });
}

/** Puts namespaces and CRDs first, and adds the namespaces that objects only name, as those of `helm template` do. */
export function withNamespacesFirst(
  objects: readonly ManifestObject[],
  existing: ReadonlySet<string | undefined>,
): ManifestObject[] {
  const isFirst = ({ object }: ManifestObject) =>
    object.kind === "Namespace" || object.kind === "CustomResourceDefinition";
  const named = new Map(objects.map(({ object, file }) => [object.metadata?.namespace ?? "default", file]));
  for (const { object } of objects) if (object.kind === "Namespace") named.delete(object.metadata?.name ?? "");
  const missing = [...named].filter(([name]) => name !== "" && name !== "default" && !existing.has(name))
    .map(([name, file]) => ({ file, object: { apiVersion: "v1", kind: "Namespace", metadata: { name } } }));
  return [...missing, ...objects.filter(isFirst), ...objects.filter((each) => !isFirst(each))];
}
