import { labelValue, qualifiedName } from "../../../api/names.ts";
import { normalizeToAscii, portNumber, ValueError } from "../../../base/values/mod.ts";
import type { PortMapping, Taint } from "../../model/mod.ts";
import type { Tree } from "./document.ts";
import type { ConfigBuilder } from "./draft.ts";

/** These fields of nodes and their ports are common to all formats. */

const effects = ["NoSchedule", "PreferNoSchedule", "NoExecute"] as const;

/** The label, and the taint, that mark a control plane's node. */
export const controlPlaneRole = "node-role.kubernetes.io/control-plane";

export function labelsOf(draft: ConfigBuilder, tree: Tree): Record<string, string> {
  const labels = draft.texts(tree);
  for (const [name, value] of Object.entries(labels)) {
    const fault = qualifiedName(name)[0] ?? labelValue(value)[0];
    if (fault !== undefined) draft.refuse(tree, `${name}=${value} cannot be a label: ${fault}`);
  }
  return labels;
}

/** Parses labels in the kubelet's `a=b,c=d` flag syntax. */
export function labelsOfText(draft: ConfigBuilder, tree: Tree): Record<string, string> {
  const pairs = draft.text(tree).split(",").map((pair) => pair.trim()).filter((pair) => pair !== "");
  return Object.fromEntries(pairs.map((pair) => {
    const at = pair.indexOf("=");
    return at < 0 ? [pair, ""] : [pair.slice(0, at), pair.slice(at + 1)];
  }));
}

/** Parses a taint written as `{ key, value, effect }` or as `key=value:effect`. */
export function taintOf(draft: ConfigBuilder, tree: Tree): Taint | null {
  if (tree.kind === "scalar") return draft.value(tree, taintOfText) ?? null;
  const [found, texts] = [new Map<string, string>(), ["key", "value", "effect"]];
  const handlers = texts.map((name) => [name, (each: Tree) => void found.set(name, draft.text(each))] as const);
  draft.fields(tree, Object.fromEntries(handlers));
  const { key = "", value = "", effect: wanted = "" } = Object.fromEntries(found);
  const effect = effects.find((each) => each === wanted);
  if (key !== "" && effect !== undefined) return { key, effect, ...(value === "" ? {} : { value }) };
  draft.refuse(tree, `a taint has a key, and an effect: ${effects.join(", ")}`);
  return null;
}

function taintOfText(text: string): Taint {
  const [, key, value, wanted] = /^([^=:]+)(?:=([^:]*))?:(\w+)$/.exec(normalizeToAscii(text)) ?? [];
  const effect = effects.find((each) => each === wanted);
  if (key === undefined || effect === undefined) throw new ValueError("Not a taint such as gpu=true:NoSchedule.");
  return { key, effect, ...(value === undefined || value === "" ? {} : { value }) };
}

/** Reads the address that the API listens on in addition to 127.0.0.1. */
export function readListen(draft: ConfigBuilder, tree: Tree): void {
  const address = draft.text(tree);
  if (["", loopback, "localhost"].includes(address)) return;
  if (address !== "0.0.0.0") return draft.say("listen", tree);
  draft.note(tree, "the API listens on 127.0.0.1 alone: --listen ADDRESS lets others in");
}

export const loopback = "127.0.0.1";

/**
 * Reads a port mapping. `nodePortName` is the format's name for the node port field.
 * @param node the node that the mapping targets, or undefined for any node
 */
export function portMappingOf(draft: ConfigBuilder, tree: Tree, nodePortName: string, node?: string): void {
  let mapping: Partial<PortMapping> = { listenAddress: loopback, ...(node === undefined ? {} : { node }) };
  const port = (name: "hostPort" | "nodePort") => (each: Tree) => {
    const value = draft.value(each, portNumber);
    if (value !== undefined) mapping = { ...mapping, [name]: value };
  };
  draft.fields(tree, {
    hostPort: port("hostPort"),
    [nodePortName]: port("nodePort"),
    listenAddress: (each) => mapping = { ...mapping, listenAddress: draft.text(each) },
    protocol: draft.only(/^tcp$/i, draft.refused("only TCP can be forwarded")),
    ...(node === undefined ? { node: (each: Tree) => mapping = { ...mapping, node: draft.text(each) } } : {}),
  });
  const { hostPort, nodePort, listenAddress = loopback } = mapping;
  if (hostPort === undefined || nodePort === undefined) {
    return draft.refuse(tree, `a port mapping has a hostPort and a ${nodePortName}`);
  }
  draft.addPort(tree, { ...mapping, hostPort, nodePort, listenAddress });
}
