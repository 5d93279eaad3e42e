/** Adapts a user plugin to the internal interface. It covers every extension point, since a reload may add some. */
import type { Mutable } from "../../base/objects.ts";
import type { Binding, BindPlugin } from "../binding/plugin.ts";
import type { NodeInfo, PodInfo } from "../core/node_info.ts";
import { maxNodeScore, type NodeCheck, noReasons, type Plugin, type PostFilterResult } from "../core/plugin.ts";
import type { Snapshot } from "../core/snapshot.ts";
import * as limits from "../limits.ts";
import type { LoadedPlugin } from "./loaded_plugin.ts";
import type { SchedulerNode, SchedulerResources } from "./user_plugin.ts";

class PluginNode implements SchedulerNode {
  readonly #info: NodeInfo;
  readonly #podsVersion: number;
  readonly name;
  readonly node;
  readonly allocatable: SchedulerResources;
  readonly requested: SchedulerResources;

  constructor(info: NodeInfo) {
    this.#info = info;
    this.#podsVersion = info.podsVersion;
    this.name = info.name;
    this.node = info.node;
    const allocatable: Mutable<SchedulerResources> = { cpu: info.allocatable.cpu, memory: info.allocatable.memory };
    const requested: Mutable<SchedulerResources> = { cpu: info.used.cpu, memory: info.used.memory };
    for (const [name, amount] of info.allocatable.extended) {
      allocatable[name] = amount;
      requested[name] = 0;
    }
    for (const [name, amount] of info.used.extended) {
      if (amount === 0) continue;
      allocatable[name] ??= 0;
      requested[name] = amount;
    }
    // The amounts are frozen, because later pods and other plug-ins get the same objects.
    this.allocatable = Object.freeze(allocatable);
    this.requested = Object.freeze(requested);
  }

  get isCurrent(): boolean {
    return this.#podsVersion === this.#info.podsVersion && this.node === this.#info.node;
  }

  get pods() {
    return Array.from(this.#info.pods.values(), ({ pod }) => pod);
  }
}

/** Building every node's amounts for every pod would cost more than most plug-ins, so each is kept until it changes. */
const pluginNodes = new WeakMap<NodeInfo, PluginNode>();

function toPluginNodes(nodes: readonly NodeInfo[]): SchedulerNode[] {
  return nodes.map((info) => {
    let node = pluginNodes.get(info);
    if (!node?.isCurrent) pluginNodes.set(info, node = new PluginNode(info));
    return node;
  });
}

export function throwBadResult(answer: unknown, wanted: string): never {
  // Swallow the promise's rejection, which would otherwise be unhandled and crash the process.
  if (answer instanceof Promise) answer.catch(() => {});
  throw new Error(`it answered ${String(answer)}, where ${wanted} is wanted`);
}

function rejectionReason(answer: unknown): string | null {
  if (answer === undefined || answer === null) return null;
  return typeof answer === "string" ? answer || null : throwBadResult(answer, "a reason or nothing");
}

function number(answer: unknown): number {
  return typeof answer === "number" && Number.isFinite(answer) ? answer : throwBadResult(answer, "a number");
}

export function requireSync<T>(answer: T): T {
  return answer instanceof Promise ? throwBadResult(answer, "an answer at once") : answer;
}

export function pluginOf(loadedPlugin: LoadedPlugin): Plugin {
  return {
    name: loadedPlugin.settings.name,
    preEnqueue: (pod) =>
      loadedPlugin.ask("preEnqueue", pod, (it, context) => rejectionReason(it.preEnqueue?.(pod, context))) ?? null,
    queueSort: ({ pod }) =>
      loadedPlugin.ask("queueSort", pod, (it, context) => number(it.queueSort?.(pod, context))) ?? null,
    filter: { prepare: (pod, { nodes }) => checkOf(loadedPlugin, pod, nodes), preemptible: () => true },
    postFilter: ({ filterRunner }) => postFilterResultOf(loadedPlugin, filterRunner.pod, filterRunner.snapshot),
    score: { weight: 1, prepare: (pod) => (nodes) => scoresOf(loadedPlugin, pod, nodes) },
    reserve({ pod }, { name }) {
      return loadedPlugin.ask("reserve", pod, (it, context) => rejectionReason(it.reserve?.(pod, name, context))) ??
        ((wasBound) => wasBound || loadedPlugin.ask("unreserve", pod, (it) => requireSync(it.unreserve?.(pod, name))));
    },
  };
}

/** Filters all nodes in one call, since the watchdog costs more than a filter. Changed nodes are rechecked. */
function checkOf(loadedPlugin: LoadedPlugin, { pod }: PodInfo, nodes: readonly NodeInfo[]): NodeCheck | null {
  let state: unknown;
  const answers = loadedPlugin.ask("filter", pod, (it, context) => {
    const all = toPluginNodes(nodes);
    state = requireSync(it.preFilter?.(pod, all, context));
    return all.map((node) => rejectionReason(it.filter?.(pod, node, state, context)));
  }, { nodes: nodes.length });
  if (answers === undefined) return null;
  const versions = nodes.map(({ podsVersion }) => podsVersion);
  return (node) => {
    const answer = versions[node.index] === node.podsVersion
      ? answers[node.index]
      : loadedPlugin.ask("filter", pod, (it, context) =>
        rejectionReason(it.filter?.(pod, new PluginNode(node), state, context)), { nodes: 1 });
    return answer ? [answer] : noReasons;
  };
}

function scoresOf(loadedPlugin: LoadedPlugin, { pod }: PodInfo, nodes: readonly NodeInfo[]): number[] {
  if (nodes.length === 0) return [];
  return loadedPlugin.ask("score", pod, (it, context) => {
    const all = toPluginNodes(nodes);
    const state = requireSync(it.preScore?.(pod, all, context));
    const raws = all.map((node) => number(it.score?.(pod, node, state, context)));
    const scores = requireSync(it.normalizeScore?.(raws)) ?? raws;
    return raws.map((_, i) => {
      const score = Math.floor(number(scores[i]));
      return score >= 0 && score <= maxNodeScore ? score : throwBadResult(score, `a score from 0 to ${maxNodeScore}`);
    });
  }, { nodes: nodes.length }) ?? [];
}

function postFilterResultOf(loadedPlugin: LoadedPlugin, { pod }: PodInfo, snapshot: Snapshot): PostFilterResult | null {
  return loadedPlugin.ask("postFilter", pod, (it, context): PostFilterResult | null => {
    const answer = requireSync(it.postFilter?.(pod, toPluginNodes(snapshot.nodes), context));
    if (!answer?.victims.length) return null;
    const victims = answer.victims.map(({ metadata }) =>
      snapshot.node(answer.node)?.pods.get(metadata?.uid ?? "") ??
        throwBadResult(metadata?.name, `a pod of ${answer.node}`)
    );
    return { kind: "preempt", node: answer.node, victims: [...new Set(victims)] };
  }) ?? null;
}

/** Adapts a user plugin's binding hooks. They do I/O, so a rejection fails one pod but does not disable the plugin. */
export function bindPluginOf(loadedPlugin: LoadedPlugin, onLateFailure: (error: unknown) => void): BindPlugin {
  const call = (point: "permit" | "preBind" | "bind" | "postBind", { pod: { pod }, node }: Binding) =>
    loadedPlugin.ask(point, pod, (it) => Promise.resolve<unknown>(it[point]?.(pod, node)));
  function awaited(point: "permit" | "preBind" | "bind", binding: Binding): Promise<unknown> | undefined {
    let isSettled = false;
    const answer = call(point, binding)?.finally(() => isSettled = true);
    return answer && Promise.all([answer, binding.until(() => isSettled, limits.pluginWaitMs)]).then(() => answer);
  }
  const asBindHook = (point: "permit" | "preBind") => (binding: Binding) =>
    awaited(point, binding)?.then((answer) => {
      const reason = rejectionReason(answer);
      if (reason !== null) throw new Error(reason);
    });
  return {
    name: loadedPlugin.settings.name,
    permit: asBindHook("permit"),
    preBind: asBindHook("preBind"),
    bind: (binding) => awaited("bind", binding)?.then((answer) => answer === true),
    postBind: (binding) => void call("postBind", binding)?.catch(onLateFailure),
  };
}
