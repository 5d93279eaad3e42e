/** The steps by which stories of every family break their nodes, and the times that those take. */
import type { NodeState } from "../kubelet.ts";
import { hastySeconds } from "./cast.ts";
import { type NodeName, rest, type Setting, type StoryStep, wait } from "./story.ts";

/** Kubernetes's pod garbage collector runs every 20 s, and waits 40 s for a missing node. No flag shortens either. */
export const podGcTimers = { periodMs: 20_000, quarantineMs: 40_000 };
export const podGcMs = 23_000;
export const orphanGcMs = 70_000;
export const evictionMs = hastySeconds * 1_000 + 3_000;

export function becomes(node: NodeName, state: NodeState, { nodeGraceMs }: Setting): StoryStep[] {
  const restMs = { "ready": 2_000, "not ready": evictionMs, "silent": nodeGraceMs + evictionMs + 1_000 }[state];
  return [{ verb: "node", node, state }, rest(restMs)];
}

export function outOfService(node: NodeName): StoryStep {
  return { verb: "taint", node, taints: [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }] };
}

/** A kubelet is silent for a moment, and then reports its node and pods as not ready before it reports them as ready. */
export function kubeletRestart(node: NodeName): StoryStep[] {
  const report = (state: NodeState) => ({ verb: "node", node, state } as const);
  return [report("silent"), wait(2_000), report("not ready"), wait(500), report("ready"), rest(evictionMs)];
}
