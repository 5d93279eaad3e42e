/**
 * Rules for the pod subresources `resize` (KEP-1287) and `ephemeralcontainers` (KEP-277), as in upstream's
 * pod/strategy.go.
 */
import { copyField } from "../../base/objects.ts";
import { type FieldError, forbidden, invalid } from "../field_errors.ts";
import type { Container, Pod, PodSpec, ResourceRequirements } from "../gen/types.ts";
import { diffInternalForms } from "../internal_form.ts";
import { clone, equalJson } from "../json_value.ts";
import { podQosClass } from "../qos.ts";
import { validateMetaUpdate } from "./meta.ts";
import { mirrorAnnotation } from "./pod_annotations.ts";
import { validatePodSpec } from "./pod_spec.ts";
import type { SubresourceRules } from "./types.ts";
import type { Features } from "../versions/mod.ts";
import { compareQuantities, parseQuantity } from "../quantity.ts";

/** Resets `next` to the old pod, keeping its resourceVersion and managedFields, then applies `change` to the spec. */
function keepAllBut(next: Pod, old: Pod, change: (spec: PodSpec, wanted: PodSpec) => void): void {
  const requestedSpec = next.spec ?? { containers: [] };
  const { resourceVersion, managedFields } = next.metadata ?? {};
  const spec = clone(old.spec ?? { containers: [] });
  change(spec, requestedSpec);
  const generation = old.metadata?.generation ?? 0;
  next.metadata = {
    ...clone(old.metadata ?? {}),
    generation: equalJson(spec, old.spec) ? generation : generation + 1,
    ...(resourceVersion === undefined ? {} : { resourceVersion }),
    ...(managedFields === undefined ? {} : { managedFields }),
  };
  next.spec = spec;
  if (old.status === undefined) delete next.status;
  else next.status = clone(old.status);
}

function copyResources(containers: readonly Container[] | undefined, wanted: readonly Container[] | undefined): void {
  for (const container of containers ?? []) {
    const requestedContainer = wanted?.find((each) => each.name === container.name);
    if (requestedContainer === undefined) continue;
    if (requestedContainer.resources === undefined) delete container.resources;
    else container.resources = clone(requestedContainer.resources);
    if (requestedContainer.resizePolicy !== undefined) container.resizePolicy = clone(requestedContainer.resizePolicy);
  }
}

const resizable: ReadonlySet<string> = new Set(["cpu", "memory"]);

function validateResources(
  next: ResourceRequirements | undefined,
  old: ResourceRequirements | undefined,
  path: string,
): FieldError[] {
  const errors: FieldError[] = [];
  for (const list of ["requests", "limits"] as const) {
    const now = next?.[list] ?? {};
    const before = old?.[list] ?? {};
    for (const name of new Set([...Object.keys(before), ...Object.keys(now)])) {
      if (now[name] === before[name]) continue;
      if (!resizable.has(name)) errors.push(forbidden(path, "only cpu and memory resources are mutable"));
      else if (now[name] === undefined) errors.push(forbidden(path, `resource ${list} cannot be removed`));
    }
  }
  return errors;
}

function validateMemoryLimit(next: Container, old: Container | undefined, path: string): FieldError[] {
  const policy = next.resizePolicy?.find(({ resourceName }) => resourceName === "memory")?.restartPolicy;
  const now = next.resources?.limits?.memory;
  const before = old?.resources?.limits?.memory;
  if (policy === "RestartContainer" || now === undefined) return [];
  if (before !== undefined && compareQuantities(parseQuantity(now), parseQuantity(before)) >= 0) return [];
  const text = `memory limits cannot be ${before === undefined ? "added" : "decreased"} unless resizePolicy is`;
  return [forbidden(`${path}.limits[memory]`, `${text} RestartContainer`)];
}

function validateSameContainers(next: Pod, old: Pod): FieldError[] {
  return (["containers", "initContainers"] as const).flatMap((list) => {
    const now = next.spec?.[list] ?? [];
    const before = old.spec?.[list] ?? [];
    if (now.length !== before.length) {
      return [forbidden(`spec.${list}`, `${list} may not be added or removed on resize`)];
    }
    return now.flatMap(({ name }, i) =>
      name === before[i]?.name
        ? []
        : [forbidden(`spec.${list}[${i}].name`, `${list} may not be renamed or reordered on resize`)]
    );
  });
}

/** Returns the sort of pod that cannot be resized at all, if this is one. */
function unresizableSort({ metadata, spec }: Pod, features: Features): string | undefined {
  if (metadata?.annotations?.[mirrorAnnotation] !== undefined) return "static pods";
  if (spec?.os?.name === "windows") return "windows pods";
  const { requests, limits } = spec?.resources ?? {};
  const isFixed = (requests ?? limits) !== undefined && !features.has("InPlacePodLevelResourcesVerticalScaling");
  return isFixed ? "pods with pod-level resources" : undefined;
}

/** A kubelet shows that it can resize by reporting the resources of running containers. The first of them decides. */
function kubeletMayResize({ status }: Pod): boolean {
  const running = status?.containerStatuses?.find(({ state }) => state?.running !== undefined);
  // Sauropod's kubelet reports none for a BestEffort pod, whose resources cannot change anyway.
  return running === undefined || running.resources !== undefined || status?.qosClass === "BestEffort";
}

function validateResize(next: Pod, old: Pod, features: Features): FieldError[] {
  // An error that the stored pod has too is forgiven, so those about it are raised only for another object.
  const isRequest = next !== old;
  const sort = unresizableSort(old, features);
  if (isRequest && sort !== undefined) return [forbidden("[]", `${sort} cannot be resized`)];
  const errors = [
    ...validateMetaUpdate(next.metadata, old.metadata),
    ...validatePodSpec(next.spec, "spec", next.metadata?.name ?? "", features),
  ];
  const qosClass = old.status?.qosClass ?? podQosClass(old);
  if (podQosClass(next) !== qosClass) {
    errors.push(invalid("spec", qosClass, "Pod QOS Class may not change as a result of resizing"));
  }
  if (isRequest && !kubeletMayResize(old)) {
    errors.push(forbidden("spec", "Pod running on node without support for resize"));
  }
  const restructured = validateSameContainers(next, old);
  if (restructured.length > 0) return [...errors, ...restructured];
  for (const list of ["containers", "initContainers"] as const) {
    for (const [i, container] of (next.spec?.[list] ?? []).entries()) {
      const before = old.spec?.[list]?.[i];
      const path = `spec.${list}[${i}].resources`;
      errors.push(...validateResources(container.resources, before?.resources, path));
      if (list === "initContainers" && container.restartPolicy !== "Always") {
        if (!equalJson(container.resources, before?.resources)) {
          errors.push(forbidden("spec", "resources for non-sidecar init containers are immutable"));
        }
      } else if (!features.has("memoryLimitsMayShrink")) errors.push(...validateMemoryLimit(container, before, path));
    }
  }
  return errors;
}

/** Allows ephemeral containers to be added, but not changed or removed. */
function validateEphemeral(next: Pod, old: Pod, features: Features): FieldError[] {
  const errors = [
    ...validateMetaUpdate(next.metadata, old.metadata),
    ...validatePodSpec(next.spec, "spec", next.metadata?.name ?? "", features),
  ];
  const path = "spec.ephemeralContainers";
  const now = next.spec?.ephemeralContainers ?? [];
  for (const before of old.spec?.ephemeralContainers ?? []) {
    const after = now.find((each) => each.name === before.name);
    if (after === undefined) {
      errors.push(forbidden(path, `existing ephemeral containers ${JSON.stringify(before.name)} may not be removed\n`));
    } else if (!equalJson(after, before)) {
      const text = `existing ephemeral containers ${JSON.stringify(before.name)} may not be changed\n`;
      const diff = diffInternalForms(before, after, "core.v1.EphemeralContainer", undefined, features);
      errors.push(forbidden(path, text + diff));
    }
  }
  return errors;
}

export function podSubresourceRules(features: Features): Record<"ephemeralcontainers" | "resize", SubresourceRules> {
  return {
    ephemeralcontainers: {
      prepare: (next, old) =>
        keepAllBut(next, old, (spec, { ephemeralContainers }) => {
          if (ephemeralContainers === undefined) delete spec.ephemeralContainers;
          else spec.ephemeralContainers = clone(ephemeralContainers);
        }),
      validate: (next, old) => validateEphemeral(next, old, features),
    },
    resize: {
      prepare(next, old) {
        // A pod with other containers is left for validation to refuse. It keeps its finalizers, because an update
        // that removes the pod is forgiven the errors of its spec.
        if (validateSameContainers(next, old).length > 0) {
          return copyField(next.metadata ??= {}, old.metadata, "finalizers");
        }
        keepAllBut(next, old, (spec, wanted) => {
          copyResources(spec.containers, wanted.containers);
          copyResources(spec.initContainers, wanted.initContainers);
        });
      },
      validate: (next, old) => validateResize(next, old, features),
    },
  };
}
