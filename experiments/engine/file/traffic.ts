import { omitUndefined } from "../../../base/objects.ts";
import type { ConfigReader, DocumentNode } from "../../../cluster/compat/config/mod.ts";
import { objectText } from "../input/objects.ts";
import * as limits from "../limits.ts";
import { chooseKind, readFields, trafficFields } from "./fields.ts";
import { parseObjectReference, workloadResources } from "./steps.ts";
import type { Traffic } from "./types.ts";

const kinds = Object.keys(trafficFields) as (keyof typeof trafficFields)[];

/** Reads the list of traffic. Items that would have the same name are numbered. */
export function readTraffic(reader: ConfigReader, tree: DocumentNode): Traffic[] {
  const items = reader.items(tree);
  if (items.length > limits.maxTraffic) reader.refuse(tree, `too many: the limit is ${limits.maxTraffic}`);
  const all = items.slice(0, limits.maxTraffic).flatMap((item) => readItem(reader, item) ?? []);
  return all.map((each, i) =>
    all.findIndex(({ name }) => name === each.name) === i ? each : { ...each, name: `${each.name}#${i + 1}` }
  );
}

function readItem(reader: ConfigReader, tree: DocumentNode): Traffic | undefined {
  const kind = chooseKind(reader, tree, kinds);
  const common = (given: { name: string | undefined; rate: number; timeout: number }, name: string) => ({
    name: given.name || name,
    line: tree.line,
    rate: given.rate,
    timeoutMs: given.timeout,
  });
  switch (kind) {
    case undefined:
      return undefined;
    case "service": {
      const given = readFields(reader, tree, trafficFields.service);
      if (given?.protocol === "tcp" && (given.keepAlive || (given.path ?? given.host) !== undefined)) {
        return void reader.refuse(tree, "protocol tcp sends no request: leave out path, host and keepAlive");
      }
      return given && { ...given, ...common(given, `service/${given.service}`), kind, target: given.service };
    }
    case "ingress": {
      const given = readFields(reader, tree, trafficFields.ingress);
      const fixed = { kind, port: undefined, protocol: "http" } as const;
      return given && { ...given, ...common(given, `ingress/${given.ingress}`), ...fixed, target: given.ingress };
    }
    case "lease": {
      const given = readFields(reader, tree, trafficFields.lease);
      return given && { ...given, ...common(given, `lease/${given.lease}`), kind, target: given.lease };
    }
    case "workload": {
      const given = readFields(reader, tree, trafficFields.workload);
      const value = tree.kind === "mapping" ? tree.entries.get(kind) : undefined;
      if (given === undefined || value === undefined) return undefined;
      const object = reader.value(
        value,
        () => parseObjectReference(given.workload, given.namespace, workloadResources),
      );
      const name = object && objectText(object.resource.slice(0, -1), object);
      return object && { ...common(given, name ?? ""), kind, object, ready: given.ready };
    }
    case "api": {
      // `api: {rate: 100}` is as natural as `api: 100rps`.
      const given = readFields(reader, flattened(tree, kind), trafficFields.api);
      return given &&
        {
          ...common({ ...given, rate: given.api ?? given.rate }, kind),
          kind,
          ...omitUndefined({ probe: given.probe }),
        };
    }
    case "store": {
      const given = readFields(reader, flattened(tree, kind), trafficFields.store);
      return given &&
        {
          ...common({ ...given, rate: given.store ?? given.rate }, kind),
          kind,
          ...omitUndefined({ windowMs: given.window }),
        };
    }
  }
}

function flattened(tree: DocumentNode, kind: string): DocumentNode {
  const inner = tree.kind === "mapping" ? tree.entries.get(kind) : undefined;
  if (tree.kind !== "mapping" || inner?.kind !== "mapping") return tree;
  return { ...tree, entries: new Map([...[...tree.entries].filter(([name]) => name !== kind), ...inner.entries]) };
}
