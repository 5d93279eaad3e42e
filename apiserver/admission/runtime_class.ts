import type { Pod, RuntimeClass, Toleration } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { compareQuantities, parseQuantity } from "../../api/quantity.ts";
import { pods, runtimeClasses } from "../../api/resources.ts";
import { forbidden } from "../../api/status.ts";
import { equalJson } from "../../api/json_value.ts";
import type { ObjectDeps } from "../registry/context.ts";
import { type AdmissionPluginDefinition, displayName } from "./plugin.ts";
import { findObject } from "../registry/write.ts";
import { wasGiven } from "../../api/empty_fields.ts";

/**
 * Applies a RuntimeClass's overhead, node selector and tolerations to a pod, and rejects other overhead.
 * @see KEP-585, KEP-688
 */
export const runtimeClass: AdmissionPluginDefinition = {
  name: "RuntimeClass",
  takesPart: "by default",
  make: (objects) => ({
    mutate({ operation, info, subresource, object }) {
      if (operation !== "CREATE" || info !== pods || subresource !== "" || object === null) return;
      return setRuntimeClass(objects, object);
    },
    validate({ operation, info, subresource, object }) {
      const pod = object as Pod | null;
      if (operation !== "CREATE" || info !== pods || subresource !== "" || pod?.spec === undefined) return;
      if (pod.spec.runtimeClassName === undefined && !wasGiven(pod.spec, "overhead")) return;
      return checkOverhead(objects, pod);
    },
  }),
};

async function setRuntimeClass(objects: ObjectDeps, object: KubeObject): Promise<void> {
  const pod = object as Pod;
  const name = pod.spec?.runtimeClassName;
  const runtimeClass = name === undefined
    ? null
    : await findObject(objects, runtimeClasses, "", name) as Readonly<RuntimeClass> | null;
  applyRuntimeClass(pod, runtimeClass);
}

/** @param runtimeClass the class that the pod names, or null if there is none @throws ApiError 403 */
export function applyRuntimeClass(pod: Pod, runtimeClass: Readonly<RuntimeClass> | null): void {
  const { spec } = pod;
  if (spec === undefined) return;
  const refuse = (why: string) => forbidden(pods, displayName(pod), why);
  const name = spec.runtimeClassName;
  if (name !== undefined && runtimeClass === null) throw refuse(`pod rejected: RuntimeClass "${name}" not found`);
  const overhead = runtimeClass?.overhead?.podFixed;
  if (overhead === undefined) return addScheduling(pod, runtimeClass);
  if (spec.overhead !== undefined && !sameAmounts(spec.overhead, overhead)) {
    throw refuse("pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
  }
  spec.overhead = { ...overhead };
  addScheduling(pod, runtimeClass);
}

async function checkOverhead(objects: ObjectDeps, { metadata, spec }: Pod): Promise<void> {
  const name = spec?.runtimeClassName;
  const runtimeClass = name === undefined
    ? null
    : await findObject(objects, runtimeClasses, "", name) as RuntimeClass | null;
  const refuse = (why: string) => forbidden(pods, metadata?.name ?? "", `pod rejected: ${why}`);
  if (name !== undefined && runtimeClass === null) throw refuse(`RuntimeClass "${name}" not found`);
  const overhead = runtimeClass?.overhead?.podFixed;
  if (overhead !== undefined && !sameAmounts(spec?.overhead ?? {}, overhead)) {
    throw refuse("Pod's Overhead doesn't match RuntimeClass's defined Overhead");
  }
  if (overhead === undefined && spec !== undefined && wasGiven(spec, "overhead")) {
    throw refuse("Pod Overhead set without corresponding RuntimeClass defined Overhead");
  }
}

function sameAmounts(a: Record<string, string>, b: Record<string, string>): boolean {
  const names = Object.keys(a);
  return names.length === Object.keys(b).length && names.every((name) => {
    const left = a[name];
    const right = b[name];
    return left !== undefined && right !== undefined &&
      compareQuantities(parseQuantity(left), parseQuantity(right)) === 0;
  });
}

function addScheduling(pod: Pod, runtimeClass: RuntimeClass | null): void {
  const scheduling = runtimeClass?.scheduling;
  if (scheduling === undefined || pod.spec === undefined) return;
  const selector: Record<string, string> = { ...pod.spec.nodeSelector };
  for (const [key, value] of Object.entries(scheduling.nodeSelector ?? {})) {
    const own = selector[key];
    if (own !== undefined && own !== value) {
      const why = `conflict: runtimeClass.scheduling.nodeSelector[${key}] = ${value}; ` +
        `pod.spec.nodeSelector[${key}] = ${own}`;
      throw forbidden(pods, displayName(pod), why);
    }
    selector[key] = value;
  }
  if (Object.keys(selector).length > 0) pod.spec.nodeSelector = selector;
  const tolerations: Toleration[] = [...pod.spec.tolerations ?? []];
  for (const toleration of scheduling.tolerations ?? []) {
    if (!tolerations.some((it) => equalJson(it, toleration))) tolerations.push({ ...toleration });
  }
  if (tolerations.length > 0) pod.spec.tolerations = tolerations;
}
