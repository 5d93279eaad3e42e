/** Expands `vary` into one document for each combination of its values. */
import type { ConfigReader, DocumentNode } from "../../../cluster/compat/config/mod.ts";
import * as limits from "../limits.ts";

export interface VariedDocument {
  /** Such as `cluster.workers=3, steps.0.for=1m`. */
  readonly name: string;
  readonly tree: DocumentNode;
}

export function expandVary(reader: ConfigReader, tree: DocumentNode): VariedDocument[] {
  const vary = tree.kind === "mapping" ? tree.entries.get("vary") : undefined;
  let documents: VariedDocument[] = [{ name: "", tree }];
  if (vary === undefined || vary.kind === "scalar" && vary.text === "") return documents;
  if (vary.kind !== "mapping") {
    reader.refuse(vary, "must give fields a list of values each, such as cluster.workers: [3, 6]");
    return documents;
  }
  for (const [path, list] of vary.entries) {
    const keys = path.split(/[.[\]]+/).filter((key) => key !== "");
    const values = reader.items(list);
    if (!["cluster", "traffic", "steps", "targets", "containers", "expect"].includes(keys[0] ?? "")) {
      reader.refuse(list, "must begin with cluster, traffic, steps, targets, containers or expect");
    } else if (values.length === 0) reader.refuse(list, "needs a list of values");
    else if (new Set(values.map(flowText)).size < values.length) {
      reader.refuse(list, "has a value twice; repeat runs one again");
    } else if (documents.length * values.length > limits.maxRuns) {
      reader.refuse(list, `too many combinations: the limit is ${limits.maxRuns}`);
    } else {
      documents = documents.flatMap(({ name, tree }) =>
        values.map((value) => ({
          name: `${name === "" ? "" : `${name}, `}${path}=${flowText(value)}`,
          tree: withValue(reader, tree, keys, value, list),
        }))
      );
    }
  }
  return documents;
}

function flowText(tree: DocumentNode): string {
  if (tree.kind === "scalar") return tree.text;
  if (tree.kind === "listing") return `[${tree.items.map(flowText).join(", ")}]`;
  return `{${[...tree.entries].map(([name, each]) => `${name}: ${flowText(each)}`).join(", ")}}`;
}

/** Returns a copy of the tree with a value at a path. Missing mappings are added. @param origin the item of `vary` */
function withValue(
  reader: ConfigReader,
  tree: DocumentNode | undefined,
  [key, ...rest]: readonly string[],
  value: DocumentNode,
  origin: DocumentNode,
): DocumentNode {
  if (key === undefined) return value;
  if (tree?.kind === "listing") {
    if (!/^\d+$/.test(key) || Number(key) >= tree.items.length) {
      reader.refuse(origin, `${tree.path} is a list, whose items are numbered from 0 to ${tree.items.length - 1}`);
      return tree;
    }
    return {
      ...tree,
      items: tree.items.with(Number(key), withValue(reader, tree.items[Number(key)], rest, value, origin)),
    };
  }
  const entries = new Map(tree?.kind === "mapping" ? tree.entries : []);
  if (tree?.kind === "scalar" && tree.text !== "") {
    // `timers: upstream` is short for `timers: { profile: upstream }`.
    if (/\.timers(\[\d+\])?$/.test(tree.path)) entries.set("profile", tree);
    else reader.refuse(origin, `${tree.path} has no fields`);
  }
  entries.set(key, withValue(reader, entries.get(key), rest, value, origin));
  return { kind: "mapping", line: (tree ?? origin).line, path: (tree ?? origin).path, entries };
}
