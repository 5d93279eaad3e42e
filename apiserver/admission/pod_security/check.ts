import type { Container, ObjectMeta, PodSpec } from "../../../api/gen/types.ts";
import { compareStrings } from "../../../api/go_text.ts";
import { allContainers } from "../../../api/pods.ts";

/** The subject of a check: a pod, or the template of one. */
export interface Subject {
  readonly metadata: ObjectMeta;
  readonly spec: PodSpec;
}

/** Why a pod is refused: in a word, and in detail. */
export interface Violation {
  readonly reason: string;
  readonly detail: string;
}

/** One rule of the Pod Security Standards. */
export interface Check {
  /** The first v1 minor whose policy has it. */
  readonly since: number;
  /** Not for pods of Windows, which lack what it is about (from v1.25 on). */
  readonly linuxOnly?: boolean;
  /** Not for pods with users of their own, whose root is nobody on the node (from v1.35 on). */
  readonly hostUsersOnly?: boolean;
  /** A rule of the stricter level that says it all. */
  readonly coveredBy?: string;
  readonly id: string;
  /** @param minor the policy's version */
  run(subject: Subject, minor: number): Violation | null;
}

/** Names of the containers that are bad. */
export function badContainers(spec: PodSpec, isBad: (container: Container) => boolean): string[] {
  return allContainers(spec).filter(isBad).map((container) => container.name);
}

export function joinQuoted(names: readonly string[]): string {
  return names.map((name) => `"${name}"`).join(", ");
}

/** `container "a"` or `containers "a", "b"` */
export function containerText(names: readonly string[]): string {
  return `${plural("container", names.length)} ${joinQuoted(names)}`;
}

export function plural(noun: string, count: number): string {
  return count === 1 ? noun : `${noun}s`;
}

/** `pod and container "a"`: who set a bad value. */
export function settersText(isPodBad: boolean, names: readonly string[]): string {
  return [...(isPodBad ? ["pod"] : []), ...(names.length > 0 ? [containerText(names)] : [])].join(" and ");
}

export function sortedSet(values: Iterable<string>): string[] {
  return [...new Set(values)].sort(compareStrings);
}
