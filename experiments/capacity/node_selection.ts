import type { Node } from "../../api/gen/types.ts";
import { type Labels, matchesSelector, parseSelector, type Selector, SelectorError } from "../../api/labels.ts";
import { keyOf } from "../../client/cache.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { poolOf, zoneOf } from "../objects/nodes.ts";

const maxListedValues = 12;

/** Returns a node's labels, and the short keys `zone`, `pool` and `name` where it has no such labels. */
function labelsOf(node: Readonly<Node>): Labels {
  const zone = zoneOf(node);
  return { ...zone && { zone }, pool: poolOf(node), name: keyOf(node), ...node.metadata?.labels };
}

/**
 * Returns the names of the nodes that any of the texts selects, each a label selector or a list of names.
 * @throws CliError for one that selects none, since the answer would be that everything fits
 */
export function selectNodes(texts: readonly string[], nodes: readonly Node[]): Set<string> {
  const known = new Set(nodes.map(keyOf));
  return new Set(texts.flatMap((text) => {
    const names = text.split(",").map((each) => each.trim().replace(/^node\//, ""));
    if (names.every((name) => known.has(name))) return names;
    const absent = names.filter((name) => !known.has(name));
    if (absent.length < names.length) {
      throw usageError(`--without-nodes ${text}: there is no node ${absent.join(", ")}`);
    }
    const selector = parse(text);
    const selected = nodes.filter((node) => matchesSelector(selector, labelsOf(node))).map(keyOf);
    if (selected.length > 0) return selected;
    throw usageError(`--without-nodes ${text} selects no node`, { hint: hintFor(selector, nodes) });
  }));
}

function parse(text: string): Selector {
  try {
    const selector = parseSelector(text);
    if (selector.length > 0) return selector;
    throw usageError("--without-nodes needs a selector, such as zone=zone-c");
  } catch (cause) {
    if (!(cause instanceof SelectorError)) throw cause;
    throw usageError(`--without-nodes ${text} is not a label selector: ${cause.message}`, { cause });
  }
}

function hintFor(selector: Selector, nodes: readonly Node[]): string {
  const lists = selector.flatMap(({ key }) => {
    const values = [...new Set(nodes.flatMap((node) => labelsOf(node)[key] ?? []))].sort();
    const more = values.length > maxListedValues ? " and others" : "";
    return values.length === 0 ? [] : `${key} is ${values.slice(0, maxListedValues).join(", ")}${more}`;
  });
  return lists.join("; ") || "give names of nodes, their labels, zone=ZONE or pool=POOL";
}
