/** The commands that keep pods away from nodes. */
import type { Node, Taint } from "../../../../api/gen/types.ts";
import { labelValueProblems, qualifiedNameProblems } from "../../../../api/names.ts";
import { nodes } from "../../../../api/resources.ts";
import { isConflict } from "../../../../client/errors.ts";
import { zoneOfLabels } from "../../../../cluster/model/mod.ts";
import { maxConflictRetries } from "../limits.ts";
import { kubectlError } from "./errors.ts";
import { selectObjects, selectorFlag, targetOf } from "./selection.ts";
import type { KubectlCommand, KubectlSession } from "./session.ts";

/**
 * Reads the nodes that the words or the selector name. Beyond kubectl, a word may be a comma-separated list and may
 * name a zone as `zone=NAME`, as the targets of a tour's steps do.
 */
export async function selectNodes(session: KubectlSession, words: readonly string[]): Promise<Node[]> {
  const hasSelector = Boolean(session.given.text("selector")) || session.given.isSet("all");
  if (words.length === 0 && !hasSelector) {
    throw session.usageError(`USAGE: ${session.name.slice("kubectl ".length)} NODE [flags]`);
  }
  if (words.length > 0 && hasSelector) {
    throw session.usageError("cannot specify both a node name and a --selector option");
  }
  const pairs: string[] = [];
  for (const word of words.flatMap((each) => each.split(","))) {
    const all = word.startsWith("zone=") ? (await session.client.list<Node>(nodes)).items : [];
    const inZone = all.filter(({ metadata }) => `zone=${zoneOfLabels(metadata?.labels ?? {})}` === word);
    const names = inZone.length > 0 ? inZone.map((node) => targetOf(node).name) : [word];
    pairs.push(...names.map((name) => name.includes("/") ? name : `node/${name}`));
  }
  const found = await selectObjects<Node>(session, hasSelector ? ["nodes"] : pairs);
  const other = found.find(({ info }) => info.kind !== "Node");
  if (other !== undefined) {
    throw kubectlError(`invalid resource type ${other.info.resource}, only node types are supported`);
  }
  return found.map(({ object }) => object);
}

export async function setCordon(session: KubectlSession, node: Node, isCordoned: boolean): Promise<void> {
  const { name } = targetOf(node);
  const state = isCordoned ? "cordoned" : "uncordoned";
  if ((node.spec?.unschedulable ?? false) === isCordoned) return session.print(`node/${name} already ${state}`);
  await session.client.patch(nodes, { name }, "merge", { spec: { unschedulable: isCordoned || null } });
  session.print(`node/${name} ${state}`);
}

function cordonCommand(summary: string, example: string, isCordoned: boolean): KubectlCommand {
  return {
    summary,
    examples: [example],
    flags: selectorFlag,
    async run(session) {
      for (const node of await selectNodes(session, session.given.operands)) await setCordon(session, node, isCordoned);
    },
  };
}

export const cordon = cordonCommand("let no new pod onto a node", "cordon worker-1", true);
export const uncordon = cordonCommand("let pods onto a node again", "uncordon worker-1", false);

/** A taint to add, or one to remove. A removal without an effect means every taint with the key. */
interface TaintChange extends Taint {
  readonly isRemoval: boolean;
}

export const taint: KubectlCommand = {
  summary: "add a taint to a node, or with a final - remove it",
  examples: ["taint node worker-1 repair=yes:NoExecute", "taint node worker-1 repair-"],
  flags: { ...selectorFlag, all: {}, overwrite: {} },
  async run(session) {
    const { operands } = session.given;
    const isChange = (word: string, at: number) =>
      /:|-$/.test(word) || word.includes("=") && at === operands.length - 1;
    const changes = operands.filter(isChange).map((word) => parseTaintChange(session, word));
    const [kind, ...names] = operands.filter((word, at) => !isChange(word, at));
    if (kind === undefined) throw kubectlError("one or more resources must be specified as <resource> <name>");
    if (changes.length === 0) throw kubectlError("at least one taint update is required");
    const isKind = ["node", "nodes", "no"].includes(kind.toLowerCase());
    if (!isKind && !kind.includes("/")) {
      throw kubectlError(`invalid resource type ${kind}, only node types are supported`);
    }
    for (const node of await selectNodes(session, isKind ? names : [kind, ...names])) {
      await changeTaints(session, node, changes);
    }
  },
};

function parseTaintChange(session: KubectlSession, word: string): TaintChange {
  const isRemoval = word.endsWith("-");
  const spec = isRemoval ? word.slice(0, -1) : word;
  const [, key = spec, value = "", effect = ""] = /^([^=:]*)(?:=([^=:]*))?:([^:]*)$/.exec(spec) ?? [];
  if (effect !== "" && !["NoSchedule", "PreferNoSchedule", "NoExecute"].includes(effect)) {
    throw session.usageError(`invalid taint effect: ${effect}, unsupported taint effect`);
  }
  const problems = [...labelValueProblems(value), ...qualifiedNameProblems(key)];
  if (problems.length > 0) throw session.usageError(`invalid taint spec: ${spec}, ${problems.join("; ")}`);
  if (effect === "" && !isRemoval) throw session.usageError(`invalid taint spec: ${spec}`);
  return { key, ...value !== "" && { value }, effect, isRemoval };
}

/** The list of taints is replaced as a whole, so the write is conditional, and keeps what a controller has just added. */
async function changeTaints(session: KubectlSession, read: Node, changes: readonly TaintChange[]): Promise<void> {
  const { client, given } = session;
  const { name } = targetOf(read);
  const overwrites = given.isSet("overwrite");
  let node = read;
  for (let retries = 0;; retries++) {
    const taints = changedTaints(node, changes, overwrites);
    try {
      const metadata = { resourceVersion: node.metadata?.resourceVersion };
      await client.patch(nodes, { name }, "merge", { metadata, spec: { taints } });
      break;
    } catch (error) {
      if (!isConflict(error) || retries === maxConflictRetries) throw error;
      node = await client.get<Node>(nodes, name);
    }
  }
  const removals = changes.filter(({ isRemoval }) => isRemoval).length;
  const isMixed = removals > 0 && removals < changes.length;
  session.print(`node/${name} ${overwrites || isMixed ? "modified" : removals > 0 ? "untainted" : "tainted"}`);
}

function changedTaints({ metadata, spec }: Node, changes: readonly TaintChange[], overwrites: boolean): Taint[] {
  let taints = spec?.taints ?? [];
  for (const { isRemoval, ...taint } of changes) {
    const { key, value, effect } = taint;
    const others = taints.filter((each) => each.key !== key || effect !== "" && each.effect !== effect);
    const exists = others.length < taints.length;
    if (isRemoval && !exists) {
      throw kubectlError(`taint "${key}${value ? `=${value}` : ""}${effect ? `:${effect}` : ""}" not found`);
    }
    if (!isRemoval && exists && !overwrites) {
      throw kubectlError(
        `node ${metadata?.name} already has ${key} taint(s) with same effect(s) and --overwrite is false`,
      );
    }
    taints = isRemoval ? others : [taint, ...others];
  }
  return taints;
}
