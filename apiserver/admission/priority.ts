import type { PriorityClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { pods, priorityClasses } from "../../api/resources.ts";
import { forbidden } from "../../api/status.ts";
import { asRecord, getPath, text } from "../../api/json_value.ts";
import type { ObjectDeps } from "../registry/context.ts";
import { type AdmissionPluginDefinition, displayName } from "./plugin.ts";
import { findObject } from "../registry/write.ts";

interface Priority {
  readonly className: string;
  readonly value: number;
  readonly preemptionPolicy: string;
}

const noPriority: Priority = { className: "", value: 0, preemptionPolicy: "PreemptLowerPriority" };

/** Resolves a pod's priority from its PriorityClass, and allows at most one default class. */
export const priority: AdmissionPluginDefinition = {
  name: "Priority",
  takesPart: "by default",
  make: (objects) => ({
    mutate({ info, subresource, object, old }) {
      if (info !== pods || subresource !== "" || object === null) return;
      return old === null ? setPriority(objects, object) : keepPriority(object, old);
    },
    validate({ info, subresource, object }) {
      if (info === priorityClasses && subresource === "" && object !== null) checkPriorityClass(objects, object);
    },
  }),
};

/** Carries the resolved priority fields over to an update that omits them. */
function keepPriority(pod: KubeObject, old: KubeObject): void {
  const spec = asRecord(getPath(pod, "spec"));
  for (const field of ["priority", "preemptionPolicy"]) {
    const before = getPath(old, "spec", field);
    if (before !== undefined) spec[field] ??= before;
  }
}

/** Sets spec.priority and spec.preemptionPolicy from the pod's PriorityClass, or from the default class. */
async function setPriority(objects: ObjectDeps, pod: KubeObject): Promise<void> {
  const spec = asRecord(getPath(pod, "spec"));
  const name = displayName(pod);
  const className = text(spec["priorityClassName"]);
  const priority = className === "" ? defaultPriority(objects) : await classNamed(objects, className);
  if (priority === null) throw forbidden(pods, name, `no PriorityClass with name ${className} was found`);
  const { value, preemptionPolicy } = priority;
  if (priority.className !== "") spec["priorityClassName"] = priority.className;
  const podPriority = spec["priority"];
  if (podPriority !== undefined && podPriority !== value) {
    const why = `the integer value of priority (${podPriority}) must not be provided in pod spec; ` +
      `priority admission controller computed ${value} from the given PriorityClass name`;
    throw forbidden(pods, name, why);
  }
  const givenPolicy = spec["preemptionPolicy"];
  if (givenPolicy !== undefined && givenPolicy !== preemptionPolicy) {
    const why = `the string value of PreemptionPolicy (${givenPolicy}) must not be provided in pod spec; ` +
      `priority admission controller computed ${preemptionPolicy} from the given PriorityClass name`;
    throw forbidden(pods, name, why);
  }
  spec["priority"] = value;
  spec["preemptionPolicy"] = preemptionPolicy;
}

async function classNamed(objects: ObjectDeps, name: string): Promise<Priority | null> {
  const object = await findObject(objects, priorityClasses, "", name);
  return object === null ? null : priorityOf(object as PriorityClass);
}

function priorityOf({ metadata, value, preemptionPolicy }: PriorityClass): Priority {
  return {
    className: metadata?.name ?? "",
    value: value ?? 0,
    // An earlier release may have stored any text, which would make every pod of the class invalid.
    preemptionPolicy: preemptionPolicy === "Never" ? "Never" : noPriority.preemptionPolicy,
  };
}

/** Returns the default priority. If a race produced several default classes, the lowest value wins. */
function defaultPriority(objects: ObjectDeps): Priority {
  const defaults = objects.strategy(priorityClasses).cache.list("")
    .map((cached) => cached.parsed as PriorityClass)
    .filter((it) => it.globalDefault === true)
    .sort((a, b) => (a.value ?? 0) - (b.value ?? 0));
  return defaults[0] === undefined ? noPriority : priorityOf(defaults[0]);
}

/** Rejects a second default PriorityClass. */
function checkPriorityClass(objects: ObjectDeps, object: KubeObject): void {
  if ((object as PriorityClass).globalDefault !== true) return;
  const name = object.metadata?.name ?? "";
  const { className } = defaultPriority(objects);
  if (className === "" || className === name) return;
  const why = `PriorityClass ${className} is already marked as default. Only one default can exist`;
  throw forbidden(priorityClasses, name, why);
}
