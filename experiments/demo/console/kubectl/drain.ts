import type { Pod } from "../../../../api/gen/types.ts";
import { controllerOf, isMirrorPod, isPodTerminal } from "../../../../api/pods.ts";
import { pods } from "../../../../api/resources.ts";
import { ApiError } from "../../../../api/status.ts";
import { evictPod, listPodsOnNodes } from "../../../../cluster/operations/reshape/drain.ts";
import { evictionRetryMs } from "../limits.ts";
import { CommandError } from "../types.ts";
import { selectNodes, setCordon } from "./nodes.ts";
import { selectorFlag, targetOf } from "./selection.ts";
import type { KubectlCommand, KubectlSession } from "./session.ts";

/** The pods that a drain refuses to touch without a flag, in the order in which kubectl tests them. */
const obstacles = [{
  applies: (pod: Pod) => controllerOf(pod.metadata)?.kind === "DaemonSet",
  flag: "ignoreDaemonsets",
  refusal: "DaemonSet-managed Pods (use --ignore-daemonsets to ignore)",
  warning: "ignoring DaemonSet-managed Pods",
  stays: true,
}, {
  applies: (pod: Pod) => pod.spec?.volumes?.some(({ emptyDir }) => emptyDir !== undefined) ?? false,
  flag: "deleteEmptydirData",
  refusal: "Pods with local storage (use --delete-emptydir-data to override)",
  warning: null,
  stays: false,
}, {
  applies: (pod: Pod) => !controllerOf(pod.metadata),
  flag: "force",
  refusal: "Pods that declare no controller (use --force to override)",
  warning: "deleting Pods that declare no controller",
  stays: false,
}];

export const drain: KubectlCommand = {
  summary: "cordon a node and evict its pods",
  examples: ["drain worker-1 --ignore-daemonsets"],
  flags: {
    ...selectorFlag,
    ignoreDaemonsets: {},
    deleteEmptydirData: {},
    force: {},
    timeout: { value: "<duration>" },
  },
  async run(session) {
    const { timeoutMs } = session;
    const chosen = await selectNodes(session, session.given.operands);
    if (session.failures.length > 0) return;
    for (const node of chosen) await setCordon(session, node, true);
    const pending: string[] = [];
    const allProblems: string[] = [];
    for (const { name } of chosen.map(targetOf)) {
      const problems = await drainNode(session, name, timeoutMs);
      if (problems.length === 0) session.print(`node/${name} drained`);
      else {
        session.printError(
          `error: unable to drain node "${name}" due to error: ${problemsText(problems)}, continuing command...`,
        );
        pending.push(` ${name}`);
        allProblems.push(...problems);
      }
    }
    if (pending.length === 0) return;
    throw new CommandError(["There are pending nodes to be drained:", ...pending, ...allProblems].join("\n"));
  },
};

function problemsText(problems: readonly string[]): string {
  return problems.length === 1 ? problems.join("") : `[${problems.join(", ")}]`;
}

/** @returns why the node is not drained */
async function drainNode(session: KubectlSession, node: string, timeoutMs: number): Promise<string[]> {
  const refused = new Map<string, string[]>();
  const warned = new Map<string, string[]>();
  function note(notes: Map<string, string[]>, text: string, { metadata }: Pod): void {
    notes.set(text, [...notes.get(text) ?? [], `${metadata?.namespace}/${metadata?.name}`]);
  }
  function isToBeEvicted(pod: Pod): boolean {
    if (isMirrorPod(pod)) return false;
    for (const { applies, flag, refusal, warning, stays } of isPodTerminal(pod) ? [] : obstacles) {
      if (!applies(pod)) continue;
      const isAllowed = session.given.isSet(flag);
      if (!isAllowed) note(refused, refusal, pod);
      else if (warning !== null) note(warned, warning, pod);
      if (stays || !isAllowed) return false;
    }
    return true;
  }
  const leaving = (await listPodsOnNodes(session, [node])).filter(isToBeEvicted);
  const linesOf = (notes: Map<string, string[]>) => [...notes].map(([text, names]) => `${text}: ${names.join(", ")}`);
  if (refused.size > 0) return linesOf(refused).map((line) => `cannot delete ${line}`);
  if (warned.size > 0) session.warn(linesOf(warned).join("; "));
  const problems = await evictAll(session, leaving, timeoutMs);
  if (problems.length === 0) return [];
  session.printError(`There are pending pods in node "${node}" when an error occurred: ${problemsText(problems)}`);
  const pending = (await listPodsOnNodes(session, [node])).filter(isToBeEvicted);
  for (const { metadata } of pending) session.printError(`pod/${metadata?.name}`);
  return problems;
}

/** Evicts the pods, retries those that a budget protects, and waits until all are gone. @returns the failures */
async function evictAll(session: KubectlSession, leaving: readonly Pod[], timeoutMs: number): Promise<string[]> {
  const { clock } = session.context.subject.platform;
  /** The time of each pod's next eviction, or null once one was accepted. */
  const remaining = new Map<Pod, number | null>(leaving.map((pod) => [pod, -Infinity]));
  const problems: string[] = [];
  const evictionError = ({ metadata }: Pod) =>
    `error when evicting pods/"${metadata?.name}" -n "${metadata?.namespace}"`;
  async function evict(pod: Pod): Promise<void> {
    const { name, namespace } = targetOf(pod);
    session.print(`evicting pod ${namespace}/${name}`);
    try {
      await evictPod(session.client, name, namespace);
      remaining.set(pod, null);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      if (error.code === 429) {
        session.printError(`${evictionError(pod)} (will retry after ${evictionRetryMs / 1_000}s): ${error.message}`);
        remaining.set(pod, clock.monotonic() + evictionRetryMs);
        return;
      }
      remaining.delete(pod);
      if (error.code !== 404) problems.push(`${evictionError(pod)}: ${error.message}`);
    }
  }
  await session.until(timeoutMs, async () => {
    for (const [pod, evictAtMs] of [...remaining]) {
      if (evictAtMs !== null) {
        if (evictAtMs <= clock.monotonic()) await evict(pod);
      } else if (await session.isGone(pods, pod)) {
        remaining.delete(pod);
        session.print(`pod/${pod.metadata?.name} evicted`);
      }
    }
    return remaining.size === 0;
  });
  for (const [pod, evictAtMs] of remaining) {
    const { name, namespace } = targetOf(pod);
    const during = evictAtMs === null
      ? `error when waiting for pod "${name}" in namespace "${namespace}" to terminate`
      : evictionError(pod);
    problems.push(`${during}: global timeout reached: ${session.given.text("timeout")}`);
  }
  return problems;
}
