/** Reads a program's readiness and role from its log, which costs it nothing, and works while it is cut off. */
import type { BackendPoolConfig } from "../../../cluster/host/balancer/mod.ts";
import type { ComponentKind } from "../../../cluster/model/mod.ts";

export interface BalancerArguments extends Pick<BackendPoolConfig, "timers"> {
  readonly listen: string;
  readonly backends: readonly { readonly name: string; readonly address: string; readonly url: string }[];
}

export const balancerReadyLine = "listening";

export interface ProgramStatus {
  readonly ready: boolean;
  readonly role: string;
  /** The term of a member of etcd. */
  readonly term?: number;
}

/** Returns what a line changes. An apiserver's readiness is not in its log. */
export function statusChangeOf(kind: ComponentKind, line: string): Partial<ProgramStatus> | null {
  if (kind === "balancer") return line === balancerReadyLine ? { ready: true } : null;
  if (kind === "store") {
    const [, state, term] = / became (leader|follower|(?:pre-)?candidate) at term (\d+)/.exec(line) ?? [];
    if (state !== undefined) return { role: state.endsWith("candidate") ? "no leader" : state, term: Number(term) };
    return line.includes("ready to serve client requests") ? { ready: true } : null;
  }
  if (kind === "apiserver") return null;
  if (/attempting to acquire leader lease/i.test(line)) return { ready: true, role: "standby" };
  return /successfully acquired lease/i.test(line) ? { role: "leader" } : null;
}
