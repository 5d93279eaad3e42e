/** Expands `vary` into one document for each combination of its values, or for each variant that it lists. */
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
  if (vary.kind === "listing") return listedVariants(reader, tree, vary);
  if (vary.kind !== "mapping") {
    reader.refuse(vary, "must give fields a list of values each, such as cluster.workers: [3, 6]");
    return documents;
  }
  for (const [path, list] of vary.entries) {
    const values = reader.items(list);
    const keys = keysOf(reader, path, list);
    if (keys === null) continue;
    if (values.length === 0) reader.refuse(list, "needs a list of values");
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

/** Each item sets its fields together, so that a variant can have its own `expect`. */
function listedVariants(reader: ConfigReader, base: DocumentNode, vary: DocumentNode): VariedDocument[] {
  const items = reader.items(vary);
  if (items.length === 0 || items.length > limits.maxRuns) {
    reader.refuse(vary, `needs a list of variants, of which the limit is ${limits.maxRuns}`);
    return [{ name: "", tree: base }];
  }
  const names = new Set<string>();
  return items.map((item) => {
    let tree = base;
    const settings: string[] = [];
    for (const [path, value] of item.kind === "mapping" ? item.entries : []) {
      const keys = keysOf(reader, path, value);
      if (keys !== null) tree = withValue(reader, tree, keys, value, value);
      // Limits judge a run without changing it, so they are no part of its name.
      if (keys?.[0] !== "expect") settings.push(`${path}=${flowText(value)}`);
    }
    const name = settings.join(", ");
    if (name === "") reader.refuse(item, "must set a field other than expect, such as { cluster.workers: 3 }");
    else if (names.has(name)) reader.refuse(item, "lists the same variant twice; repeat runs one again");
    names.add(name);
    return { name, tree };
  });
}

/** Splits a field's path. Returns null, and refuses `origin`, if that field cannot vary. */
function keysOf(reader: ConfigReader, path: string, origin: DocumentNode): string[] | null {
  const keys = path.split(/[.[\]]+/).filter((key) => key !== "");
  if (keys.length > limits.maxVaryDepth) {
    reader.refuse({ ...origin, path: "vary" }, `a path has at most ${limits.maxVaryDepth} parts`);
    return null;
  }
  if (["cluster", "traffic", "setup", "steps", "targets", "containers", "expect"].includes(keys[0] ?? "")) return keys;
  reader.refuse(origin, "must begin with cluster, traffic, steps, setup, targets, containers or expect");
  return null;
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
