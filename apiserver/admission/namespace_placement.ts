/** Plug-ins that restrict where a namespace's pods run, by annotations of the namespace. */
import { decodeTyped, TypeMismatchError } from "../../api/codec/typed.ts";
import type { Pod, Toleration } from "../../api/gen/types.ts";
import { equalJson } from "../../api/json_value.ts";
import { podQosClass } from "../../api/qos.ts";
import { namespaces, pods } from "../../api/resources.ts";
import { errorWithoutReason, forbidden, notFound } from "../../api/status.ts";
import { tryParseJson } from "../../base/json.ts";
import type { ObjectDeps } from "../registry/context.ts";
import { findObject } from "../registry/write.ts";
import { podSpecOf } from "./optional_pod_rules.ts";
import { type AdmissionAttributes, type AdmissionPluginDefinition, displayName } from "./plugin.ts";

async function annotationOf(
  objects: ObjectDeps,
  { namespace }: AdmissionAttributes,
  name: string,
): Promise<string | undefined> {
  const object = await findObject(objects, namespaces, "", namespace);
  if (object === null) throw notFound(namespaces, namespace);
  return object.metadata?.annotations?.[`scheduler.alpha.kubernetes.io/${name}`];
}

/** Adds the namespace's node selector to a new pod, and refuses a pod that selects another value. */
export const podNodeSelector: AdmissionPluginDefinition = {
  name: "PodNodeSelector",
  takesPart: "when enabled",
  make(objects) {
    const selectorOf = async (write: AdmissionAttributes) => await annotationOf(objects, write, "node-selector") ?? "";
    const isNewPod = (write: AdmissionAttributes) => podSpecOf(write) !== undefined && write.operation === "CREATE";
    return {
      async mutate(write) {
        if (isNewPod(write)) addNodeSelector(write.object ?? {}, await selectorOf(write));
      },
      async validate(write) {
        if (isNewPod(write)) requiredLabels(write.object ?? {}, await selectorOf(write));
      },
    };
  },
};

/** @param selector a namespace's, such as `a=1,b=2` @throws ApiError if the pod selects another value */
export function addNodeSelector(pod: Pod, selector: string): void {
  const labels = requiredLabels(pod, selector);
  if (pod.spec === undefined || labels.length === 0) return;
  pod.spec.nodeSelector = { ...Object.fromEntries(labels), ...pod.spec.nodeSelector };
}

function requiredLabels(pod: Readonly<Pod>, selector: string): [string, string][] {
  const labels = (selector === "" ? [] : selector.split(",")).map((term): [string, string] => {
    const [key = "", value, surplus] = term.split("=");
    if (value === undefined || surplus !== undefined) {
      throw errorWithoutReason(`invalid selector: [${term.replaceAll("=", " ")}]`);
    }
    return [key.trim(), value.trim()];
  });
  if (labels.every(([key, value]) => (pod.spec?.nodeSelector?.[key] ?? value) === value)) return labels;
  throw forbidden(pods, displayName(pod), "pod node label selector conflicts with its namespace node label selector");
}

/** Adds the namespace's default tolerations to a new pod, and refuses those that the namespace does not allow. */
export const podTolerationRestriction: AdmissionPluginDefinition = {
  name: "PodTolerationRestriction",
  takesPart: "when enabled",
  make(objects) {
    async function tolerationsIn(write: AdmissionAttributes, name: string): Promise<Toleration[]> {
      const list = tryParseJson(await annotationOf(objects, write, name) || "[]");
      try {
        // Check the types now, because the pod is not decoded again between admission and storage.
        if (Array.isArray(list)) return list.map((each) => decodeTyped(each, "io.k8s.api.core.v1.Toleration").object);
      } catch (error) {
        if (!(error instanceof TypeMismatchError)) throw error;
      }
      throw errorWithoutReason(`the annotation scheduler.alpha.kubernetes.io/${name} is not a list of tolerations`);
    }
    async function validate(write: AdmissionAttributes): Promise<void> {
      const tolerations = podSpecOf(write)?.tolerations ?? [];
      const allowed = tolerations.length === 0 ? [] : await tolerationsIn(write, "tolerationsWhitelist");
      if (allowed.length === 0 || tolerations.every((each) => allowed.some((other) => covers(other, each)))) return;
      throw errorWithoutReason(
        "pod tolerations (possibly merged with namespace default tolerations) conflict with its namespace whitelist",
      );
    }
    return {
      async mutate(write) {
        const spec = podSpecOf(write);
        if (spec === undefined) return;
        const added = write.operation === "CREATE" ? await tolerationsIn(write, "defaultTolerations") : [];
        if (podQosClass(write.object as Pod) !== "BestEffort") {
          added.push({ key: "node.kubernetes.io/memory-pressure", operator: "Exists", effect: "NoSchedule" });
        }
        if (added.length > 0) spec.tolerations = withoutCovered([...spec.tolerations ?? [], ...added]);
        await validate(write);
      },
      validate,
    };
  },
};

/** Drops each toleration that another makes redundant. Of equal ones, the first stays. */
function withoutCovered(all: readonly Toleration[]): Toleration[] {
  const kept: Toleration[] = [];
  for (const [i, each] of all.entries()) {
    const isCoveredLater = all.slice(i + 1).some((other) => !equalJson(other, each) && covers(other, each));
    if (!isCoveredLater && !kept.some((other) => covers(other, each))) kept.push(each);
  }
  return kept;
}

/** Returns whether `wide` tolerates every taint that `narrow` does, for at least as long. */
function covers(wide: Toleration, narrow: Toleration): boolean {
  if (equalJson(wide, narrow)) return true;
  const { key = "", effect = "", operator, tolerationSeconds: seconds } = wide;
  if (key !== (narrow.key ?? "") && !(key === "" && operator === "Exists")) return false;
  if (effect !== "" && effect !== narrow.effect) return false;
  if (effect === "NoExecute" && seconds !== undefined && (narrow.tolerationSeconds ?? Infinity) > seconds) return false;
  return operator === "Exists" || (narrow.operator === "Equal" && (narrow.value ?? "") === (wide.value ?? ""));
}
