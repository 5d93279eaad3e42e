import { labelValueProblems, qualifiedNameProblems } from "../../../api/names.ts";
import { normalizeToAscii, parsePortNumber, ValueError } from "../../../base/values/mod.ts";
import type { NodeMount, NodeSettings, PortMapping, Taint, WorkerOptions } from "../../model/mod.ts";
import { loopback, parseListenAddress, parseProtocol } from "../../options/portable.ts";
import type { DocumentNode } from "../../../base/validation/document.ts";
import type { ConfigBuilder } from "./draft.ts";

/** These fields of nodes and their ports are common to all formats. */

const effects = ["NoSchedule", "PreferNoSchedule", "NoExecute"] as const;

/** The label, and the taint, that mark a control plane's node. */
export { controlPlaneRole } from "../../model/mod.ts";

/** The settings that the fields of a file collect for one node. */
export class NodeDraft {
  labels: Record<string, string> = {};
  taints: Taint[] = [];
  readonly #mounts: NodeMount[] = [];
  #options: WorkerOptions = {};

  /** Sets an option. An undefined value, which was empty or has been refused, changes nothing. */
  set<Name extends keyof WorkerOptions>(name: Name, value: WorkerOptions[Name] | undefined): void {
    if (value !== undefined) this.#options = { ...this.#options, [name]: value };
  }

  get options(): WorkerOptions {
    return this.#options;
  }

  mount(draft: ConfigBuilder, tree: DocumentNode, mount: NodeMount): void {
    if (this.#mounts.length >= maxMounts) return draft.refuse(tree, `too many mounts: the limit is ${maxMounts}`);
    if (this.#mounts.some(({ nodePath }) => nodePath === mount.nodePath)) {
      return draft.refuse(tree, `the node has a mount at ${mount.nodePath} already`);
    }
    this.#mounts.push(mount);
    this.set("mounts", this.#mounts);
  }

  finish(isHollow = false): NodeSettings {
    const { labels, taints, options } = this;
    return { isHollow, labels, taints, ...Object.keys(options).length > 0 && { options } };
  }
}

const maxMounts = 256;

export function labelsOf(draft: ConfigBuilder, tree: DocumentNode): Record<string, string> {
  const labels = draft.texts(tree);
  for (const [name, value] of Object.entries(labels)) {
    const fault = qualifiedNameProblems(name)[0] ?? labelValueProblems(value)[0];
    if (fault !== undefined) draft.refuse(tree, `${name}=${value} cannot be a label: ${fault}`);
  }
  return labels;
}

/** Parses labels in the kubelet's `a=b,c=d` flag syntax. */
export function readLabelsFlag(draft: ConfigBuilder, tree: DocumentNode): Record<string, string> {
  const pairs = draft.text(tree).split(",").map((pair) => pair.trim()).filter((pair) => pair !== "");
  return Object.fromEntries(pairs.map((pair) => {
    const at = pair.indexOf("=");
    return at < 0 ? [pair, ""] : [pair.slice(0, at), pair.slice(at + 1)];
  }));
}

/** Parses a taint written as `{ key, value, effect }` or as `key=value:effect`. */
export function taintOf(draft: ConfigBuilder, tree: DocumentNode): Taint | null {
  if (tree.kind === "scalar") return draft.value(tree, taintOfText) ?? null;
  const found = new Map<string, string>();
  const texts = ["key", "value", "effect"];
  const handlers = texts.map((name) => [name, (each: DocumentNode) => void found.set(name, draft.text(each))] as const);
  draft.fields(tree, Object.fromEntries(handlers));
  const { key = "", value = "", effect: wanted = "" } = Object.fromEntries(found);
  const effect = effects.find((each) => each === wanted);
  if (key !== "" && effect !== undefined) return { key, effect, ...(value === "" ? {} : { value }) };
  draft.refuse(tree, `a taint has a key, and an effect: ${effects.join(", ")}`);
  return null;
}

export function taintOfText(text: string): Taint {
  const [, key, value, wanted] = /^([^=:]+)(?:=([^:]*))?:(\w+)$/.exec(normalizeToAscii(text)) ?? [];
  const effect = effects.find((each) => each === wanted);
  if (key === undefined || effect === undefined) throw new ValueError("Not a taint such as gpu=true:NoSchedule.");
  return { key, effect, ...(value === undefined || value === "" ? {} : { value }) };
}

/** Reads the address that the API listens on in addition to 127.0.0.1. */
export function readListenAddress(draft: ConfigBuilder, tree: DocumentNode): void {
  const address = draft.text(tree);
  if (["", loopback, "localhost"].includes(address)) return;
  if (!["0.0.0.0", "::"].includes(address)) return draft.say("listen", tree);
  draft.note(
    tree,
    "the API listens on 127.0.0.1 alone: SAUROPOD_LISTEN=ADDRESS, an address of this machine, lets others in",
  );
}

/**
 * Reads a port mapping. `nodePortName` is the format's name for the node port field.
 * @param node the node that the mapping targets, or undefined for any node
 */
export function readPortMapping(draft: ConfigBuilder, tree: DocumentNode, nodePortName: string, node?: string): void {
  let mapping: Omit<PortMapping, "nodePort"> = {
    listenAddress: loopback,
    ...node !== undefined && { node },
    hostPort: 0,
  };
  let nodePort: number | undefined;
  const change = (fields: Partial<PortMapping> | undefined) => void (mapping = { ...mapping, ...fields });
  const problems = draft.problems.length;
  draft.fields(tree, {
    // In kind, 0 and -1 mean any free port.
    hostPort: (each) =>
      change(draft.value(each, (text) => ({ hostPort: /^\s*(0|-1)\s*$/.test(text) ? 0 : parsePortNumber(text) }))),
    [nodePortName]: (each) => nodePort = draft.value(each, parsePortNumber),
    listenAddress: (each) => change(draft.value(each, (text) => ({ listenAddress: parseListenAddress(text) }))),
    protocol: (each) => change(draft.value(each, parseProtocol)),
    ...node === undefined && {
      node: (each: DocumentNode) => change({ node: draft.text(each) }),
      loadBalancer: (each: DocumentNode) => change(draft.isTrue(each) ? { loadBalancer: true } : {}),
    },
  });
  if (draft.problems.length > problems) return;
  if (nodePort === undefined) return draft.refuse(tree, `a port mapping has a ${nodePortName}`);
  draft.addPort(tree, { ...mapping, nodePort });
}
