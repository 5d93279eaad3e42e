/**
 * This module defines the steps of scenarios. In manifests and names, `$NS` is the namespace and `$UID(Kind/name)` an
 * object's UID.
 */
import { isRecord, type Json } from "../../../api/json_value.ts";
import type { Feature, Features, KubernetesVersion } from "../../../api/versions/mod.ts";
import type { Behaviour } from "./kubelet.ts";
import type { Snapshot } from "./snapshot.ts";

export interface Scenario {
  readonly name: string;
  /** The last one is a `settle`. */
  readonly steps: readonly Step[];
  /** The scenario is left out where this feature is off. */
  readonly needs?: Feature;
  /** The scenario is left out for a version whose installed patch release has a bug in it. A comment names the fix. */
  readonly brokenIn?: KubernetesVersion;
  /** Whether `--slice` runs it. */
  readonly slice?: true;
  /** Differences that are not compared, because Kubernetes differs from itself there. A comment says why. */
  readonly races?: RegExp;
}

export type Step =
  | { readonly verb: "create"; readonly manifests: readonly Json[] }
  | { readonly verb: "patch"; readonly target: Target; readonly patch: Json; readonly subresource?: string }
  | { readonly verb: "delete"; readonly target: Target; readonly options: Json }
  | { readonly verb: "evict"; readonly target: Target }
  | { readonly verb: "tell"; readonly target: Target; readonly behaviour: Behaviour }
  | { readonly verb: "settle" | "pause"; readonly expectations: readonly Expectation[] };

/** `Kind/name`, where `*` stands for anything; or at most `limit` of those that contain `where`. */
export type Target = string | { readonly key: string; readonly where?: Json; readonly limit?: number };

export interface Expectation {
  readonly text: string;
  readonly needs?: Feature;
  holds(snapshot: Snapshot): boolean;
}

/** The expectation is left out where the feature is off. */
export function given(needs: Feature, expectation: Expectation): Expectation {
  return { ...expectation, needs };
}

/** Returns the scenario without the expectations that need a feature which is off, or null if it is left out. */
export function scenarioFor(features: Features, scenario: Scenario): Scenario | null {
  const applies = ({ needs }: { readonly needs?: Feature }) => needs === undefined || features.has(needs);
  const steps = scenario.steps.map((step) =>
    "expectations" in step ? { ...step, expectations: step.expectations.filter(applies) } : step
  );
  return applies(scenario) && scenario.brokenIn !== features.version ? { ...scenario, steps } : null;
}

/** In this order. Names of objects without a namespace begin with `$NS-`. */
export function create(...manifests: Json[]): Step {
  return { verb: "create", manifests };
}

/** A JSON merge patch. */
export function patch(target: Target, patch: Json, subresource?: string): Step {
  return { verb: "patch", target, patch, ...(subresource === undefined ? {} : { subresource }) };
}

export function remove(target: Target, options: Json = {}): Step {
  return { verb: "delete", target, options };
}

/** The response's code is compared, and may be a refusal. */
export function evict(target: Target): Step {
  return { verb: "evict", target };
}

/** Has the kubelet report something else of these pods. */
export function tell(target: Target, behaviour: Behaviour): Step {
  return { verb: "tell", target, behaviour };
}

/** Waits until the expectations hold on both sides, and compares. They must name a state that lasts until the next step. */
export function settle(...expectations: Expectation[]): Step {
  return { verb: "settle", expectations };
}

/** As `settle`, but compares nothing. */
export function pause(...expectations: Expectation[]): Step {
  return { verb: "pause", expectations };
}

/** Exactly so many objects match `key` and contain `part`. */
export function count(key: string, wanted: number, part: Json = {}): Expectation {
  return {
    text: `${wanted} of ${key} with ${JSON.stringify(part)}`,
    holds: ({ objects }) =>
      [...objects].flatMap(([each, list]) => matchesKey(key, each) ? list : [])
        .filter((object) => contains(object, part)).length === wanted,
  };
}

export function has(key: string, part: Json = {}): Expectation {
  return count(key, 1, part);
}

export function status(key: string, part: Json): Expectation {
  return has(key, { status: part });
}

export function condition(key: string, type: string, fields: Json = {}): Expectation {
  return status(key, { conditions: [{ type, status: "True", ...fields }] });
}

export function gone(key: string): Expectation {
  return count(key, 0);
}

/** An Event whose line in the snapshot contains this text. */
export function event(text: string): Expectation {
  return { text: `an Event with "${text}"`, holds: ({ events }) => events.values().some((it) => it.includes(text)) };
}

export function matchesKey(pattern: string, key: string): boolean {
  return new RegExp(`^${pattern.replace("$NS", "[a-z0-9]+").replaceAll("*", ".*")}$`).test(key);
}

/** In `part`, null and 0 also match what is absent, true whatever is present, and a list's items may be anywhere in it. */
export function contains(value: unknown, part: unknown): boolean {
  if (Array.isArray(part)) {
    return Array.isArray(value) && part.every((wanted) => value.some((item) => contains(item, wanted)));
  }
  if (isRecord(part)) {
    return Object.entries(part).every(([name, wanted]) => contains(isRecord(value) ? value[name] : undefined, wanted));
  }
  if (part === true) return value !== undefined && value !== null && value !== false;
  return part === null || part === 0 ? (value ?? part) === part : value === part;
}
