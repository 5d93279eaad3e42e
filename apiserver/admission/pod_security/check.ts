import type { Container, ObjectMeta, PodSpec } from "../../../api/gen/types.ts";
import { compareStrings } from "../../../api/go_text.ts";
import { allContainers } from "../../../api/pods.ts";

/** The subject of a check: a pod, or the template of one. */
export interface Subject {
  readonly metadata: ObjectMeta;
  readonly spec: PodSpec;
}

export interface Violation {
  readonly reason: string;
  readonly detail: string;
}

/** One rule of the Pod Security Standards. */
export interface Check {
  /** The first Kubernetes minor version whose policy includes the check. */
  readonly since: number;
  /** Skips the check for Windows pods, from v1.25 on. */
  readonly linuxOnly?: boolean;
  /** Skips the check for pods in a user namespace (`hostUsers: false`), from v1.35 on. */
  readonly hostUsersOnly?: boolean;
  /** The ID of a `restricted` check that supersedes this one. */
  readonly coveredBy?: string;
  readonly id: string;
  /** @param minor the policy's version */
  run(subject: Subject, minor: number): Violation | null;
}

export function violatingContainerNames(spec: PodSpec, isBad: (container: Container) => boolean): string[] {
  return allContainers(spec).filter(isBad).map((container) => container.name);
}

export function joinQuoted(names: readonly string[]): string {
  return names.map((name) => `"${name}"`).join(", ");
}

/** Formats names as `container "a"` or `containers "a", "b"`. */
export function containerText(names: readonly string[]): string {
  return `${plural("container", names.length)} ${joinQuoted(names)}`;
}

export function plural(noun: string, count: number): string {
  return count === 1 ? noun : `${noun}s`;
}

/** Formats where a forbidden value is set, such as `pod and container "a"`. */
export function violationLocationText(isPodBad: boolean, names: readonly string[]): string {
  return [...(isPodBad ? ["pod"] : []), ...(names.length > 0 ? [containerText(names)] : [])].join(" and ");
}

export function sortedSet(values: Iterable<string>): string[] {
  return [...new Set(values)].sort(compareStrings);
}
