/** Reads a kubelet's settings, from its flags or from a KubeletConfiguration. */
import { parseInteger, parseMilli, tryParseQuantity } from "../../../api/quantity.ts";
import { parseBoolean, parseIntegerBetween, trimSpaceAndQuotes, ValueError } from "../../../base/values/mod.ts";
import { maxPodsLimit } from "../../model/mod.ts";
import { domainHandler, entriesOf, readFeatureGates } from "./cluster_fields.ts";
import { type DocumentNode, scalarAt } from "../../../base/validation/document.ts";
import type { ConfigBuilder } from "./draft.ts";
import { type NodeDraft, readLabelsFlag, taintOf } from "./node_fields.ts";
import { rejectIfUnenforceable } from "./restrictions.ts";
import { readTimerFlag } from "./timer_flags.ts";

/** The largest value of kernel.pid_max. */
export const maxPids = 4_194_304;

/** @param name a flag without its leading dashes, or a field */
export function readKubeletSetting(draft: ConfigBuilder, node: NodeDraft, name: string, value: DocumentNode): void {
  switch (name.replaceAll("-", "").toLowerCase()) {
    case "nodelabels":
      return void Object.assign(node.labels, readLabelsFlag(draft, value));
    case "registerwithtaints": {
      const items = value.kind === "scalar"
        ? draft.text(value).split(",").filter(Boolean).map((text) => scalarAt(value, text))
        : draft.items(value);
      return void node.taints.push(...items.flatMap((each) => taintOf(draft, each) ?? []));
    }
    case "maxpods": {
      const count = draft.value(value, (text) => parseIntegerBetween(text, 0, 2 ** 31)) || undefined;
      if (count !== undefined && count > maxPodsLimit) {
        draft.note(value, `a node has addresses for ${maxPodsLimit} pods`);
      }
      return node.set("maxPods", count && Math.min(count, maxPodsLimit));
    }
    case "podpidslimit":
    case "podmaxpids":
      // Zero and -1 mean that a pod has no limit of its own.
      return node.set(
        "podPidsLimit",
        draft.value(value, (text) => /^\s*(0|-1)\s*$/.test(text) ? maxPids : parseIntegerBetween(text, 1, maxPids)),
      );
    case "seccompdefault":
      return node.set("seccompDefault", draft.value(value, parseBoolean) ?? true);
    case "evictionhard": {
      // A later patch is merged into an earlier one, signal by signal.
      const added = entriesOf(draft, value, "<").map(([signal, amount]) => `${signal}<${draft.text(amount)}`);
      const all = [...node.options.evictionHard?.split(",") ?? [], ...added].filter(Boolean);
      return node.set("evictionHard", [...new Map(all.map((each) => [each.split("<")[0], each])).values()].join());
    }
    case "systemreserved":
    case "kubereserved":
      return readReserved(draft, node, value);
    case "featuregates":
      return readFeatureGates(draft, value);
    case "clusterdomain":
      return domainHandler(draft)(value);
  }
  if (readTimerFlag(draft, "kubelet", name, value)) return;
  if (!rejectIfUnenforceable(draft, name, value)) draft.note(value, `kubelets here have no setting ${name}`);
}

/** Adds to the node's reserved resources, because kube-reserved and system-reserved are summed. */
function readReserved(draft: ConfigBuilder, node: NodeDraft, tree: DocumentNode): void {
  for (const [resource, amount] of entriesOf(draft, tree)) {
    const add = (option: "reservedCpuMillis" | "reservedMemoryBytes", parse: (text: string) => number) =>
      node.set(option, draft.value(amount, (text) => (node.options[option] ?? 0) + parse(checkQuantity(text))));
    if (resource === "cpu") add("reservedCpuMillis", parseMilli);
    else if (resource === "memory") add("reservedMemoryBytes", parseInteger);
    else draft.note(amount, `only cpu and memory can be reserved, not ${resource}`);
  }
}

export function checkQuantity(given: string): string {
  const text = trimSpaceAndQuotes(given);
  if (!tryParseQuantity(text) || text.startsWith("-")) throw new ValueError("Not a quantity such as 500m or 1Gi.");
  return text;
}
