/** Selectors, tolerations and conditions are validated by their type, wherever a kind's schema has one. */
import type { FieldError } from "../field_errors.ts";
import type { Affinity, Condition, LabelSelector, NodeSelector, Toleration } from "../gen/types.ts";
import { validateLabelSelector } from "../labels.ts";
import type { KubeObject } from "../meta.ts";
import { validateConditions } from "./conditions.ts";
import { validateAffinity, validateNodeSelector, validateTolerations } from "./placement.ts";
import { TypeWalk } from "./type_walk.ts";

const core = "io.k8s.api.core.v1";
const meta = "io.k8s.apimachinery.pkg.apis.meta.v1";

type Check = (value: unknown, path: string) => FieldError[];

const checks: ReadonlyMap<string, Check> = new Map<string, Check>([
  [`${meta}.LabelSelector`, (value, path) => validateLabelSelector(value as LabelSelector, path)],
  [`${core}.NodeSelector`, (value, path) => validateNodeSelector(value as NodeSelector, path)],
  [`${core}.Affinity`, (value, path) => validateAffinity(value as Affinity, path)],
]);

const listChecks: ReadonlyMap<string, Check> = new Map<string, Check>([
  [`${core}.Toleration`, (value, path) => validateTolerations(value as Toleration[], path)],
  [`${meta}.Condition`, (value, path) => validateConditions(value as Condition[], path)],
]);

const walk = new TypeWalk(checks.keys(), listChecks.keys(), [
  // Skipped because pod validation already covers its selectors, and pods are the hot path.
  `${core}.PodSpec`,
  // Skipped because upstream does not validate these, and existing manifests and controllers may rely on that.
  "io.k8s.api.autoscaling.v2.MetricIdentifier",
  `${core}.ServiceStatus`,
  "io.k8s.api.networking.v1.ServiceCIDRStatus",
  "io.k8s.api.resource.v1.AllocationResult",
]);

/** @param part `status`, or all other fields */
export function validateByType(type: string, object: KubeObject, part: "status" | "rest"): FieldError[] {
  return walk.find(object, type)
    .filter(({ path }) => path.startsWith("status") === (part === "status"))
    .flatMap(({ type, path, value }) => (checks.get(type) ?? listChecks.get(type))?.(value, path) ?? []);
}
