/** Reads the annotations of Helm's hooks, and puts a chart's objects into the order in which Helm creates them. */
import type { KubeObject } from "../../../api/meta.ts";
import { deletePoliciesOf } from "../../input/hook_policies.ts";
import { isBuiltIn } from "../../objects/objects.ts";

export { isDeletedOnSuccess } from "../../input/hook_policies.ts";

export type HookPhase = "pre" | "post";

/** A hook of both phases is in both lists. */
export interface Steps extends Record<HookPhase, readonly KubeObject[]> {
  readonly main: readonly KubeObject[];
}

function wordsOf({ metadata }: KubeObject, annotation: string): string[] {
  return String(metadata?.annotations?.[annotation] ?? "").split(",").flatMap((each) => each.trim() || []);
}

export function isHook(object: KubeObject): boolean {
  return wordsOf(object, "helm.sh/hook").length > 0;
}

/** Returns whether Helm waits for the object to finish before it goes on. */
export function runsToCompletion(object: KubeObject): boolean {
  return isHook(object) && isBuiltIn(object) && (object.kind === "Job" || object.kind === "Pod");
}

export function isDeletedBeforeCreation(hook: KubeObject): boolean {
  const policies = deletePoliciesOf(hook);
  return policies.length === 0 || policies.includes("before-hook-creation");
}

/** Hooks run by weight and then by name. Others keep the order of Helm's output. @see helm pkg/action/hooks.go */
export function stepsOf(objects: readonly KubeObject[], isUpgrade: boolean): Steps {
  const weightOf = (hook: KubeObject) => Number(/^[-+]?\d+$/.exec(wordsOf(hook, "helm.sh/hook-weight").join()) ?? 0);
  const byName = ({ metadata: a }: KubeObject, { metadata: b }: KubeObject) =>
    a?.name === b?.name ? 0 : (a?.name ?? "") < (b?.name ?? "") ? -1 : 1;
  const hooksOf = (phase: HookPhase) =>
    objects.filter((each) => wordsOf(each, "helm.sh/hook").includes(`${phase}-${isUpgrade ? "upgrade" : "install"}`))
      .sort((a, b) => weightOf(a) - weightOf(b) || byName(a, b));
  return { pre: hooksOf("pre"), main: objects.filter((each) => !isHook(each)), post: hooksOf("post") };
}
