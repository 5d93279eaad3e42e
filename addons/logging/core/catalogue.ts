import { asRecord, getPath, type Json } from "../../../api/json_value.ts";
import { catalogueEntriesMax } from "../limits.ts";
import type { Field, Fields } from "../types.ts";
import { intervalMs } from "./dates.ts";
import { ElasticsearchError, expectCount, expectObject, expectString, illegalArgument, toArray } from "./errors.ts";
import { flatten, initialFields, readMapping, withFieldTypes } from "./fields.ts";
import { compileWildcard } from "./words.ts";

/** The store's metadata: indices, templates and lifecycle policies. */

export interface Index {
  readonly name: string;
  /** A number that names the index's files and is never reused. */
  readonly number: number;
  readonly fields: Fields;
  /** The index's `index.lifecycle.name`, or "". */
  readonly policy: string;
  /** The index was auto-created by a write, and is deleted with its last line. */
  readonly isImplicit: boolean;
}

export type SettingsKind = "_index_template" | "_template" | "_ilm/policy";

export interface Catalogue {
  readonly indices: Map<string, Index>;
  /** Templates and lifecycle policies. The property name is part of the stored format. */
  readonly shelves: Readonly<Record<SettingsKind, Map<string, Json>>>;
  nextIndex: number;
  /** A lower bound for the next sequence number. Segments may contain higher ones. */
  nextArrival: number;
}

interface StoredCatalogue extends Pick<Catalogue, "nextIndex" | "nextArrival"> {
  readonly format: number;
  readonly indices: [string, Omit<Index, "fields"> & { fields: [string, Field][] }][];
  readonly shelves: Partial<Record<SettingsKind, [string, Json][]>>;
}

/** @param text the stored catalogue, or null for a new store */
export function readCatalogue(text: string | null): Catalogue {
  const { format, indices, shelves, ...counters }: StoredCatalogue = text === null
    ? { format: 1, indices: [], shelves: {}, nextIndex: 1, nextArrival: 0 }
    : JSON.parse(text);
  if (format !== 1) throw new Error(`Cannot read logs of format ${format}: they are of a newer program`);
  return {
    ...counters,
    indices: new Map(indices.map(([name, index]) => [name, { ...index, fields: new Map(index.fields) }])),
    shelves: {
      _index_template: new Map(shelves._index_template),
      _template: new Map(shelves._template),
      "_ilm/policy": new Map(shelves["_ilm/policy"]),
    },
  };
}

export function catalogueText(catalogue: Catalogue): string {
  return JSON.stringify({ format: 1, ...catalogue }, (_, value) => value instanceof Map ? [...value] : value);
}

/** Adds an index, applying templates. @param given its `mappings` and `settings`, or null if it is auto-created */
export function addIndex(catalogue: Catalogue, name: string, given: Json | null): Index {
  if (!/^(?![-_+]|\.\.?$)[^\p{Lu}\p{C}\s\\/*?"<>|,#:]{1,255}$/u.test(name)) {
    const rule = 'must be in lower case, not begin with - _ +, and have none of \\ / * ? " < > | , # : or blanks';
    throw new ElasticsearchError(400, "invalid_index_name_exception", `Invalid index name [${name}]: ${rule}`);
  }
  if (catalogue.indices.has(name)) {
    throw new ElasticsearchError(400, "resource_already_exists_exception", `index [${name}] already exists`);
  }
  if (catalogue.indices.size >= catalogueEntriesMax) {
    throw illegalArgument(`the store may have ${catalogueEntriesMax} indices`);
  }
  const matchingTemplates = (kind: SettingsKind, rank: string) =>
    [...catalogue.shelves[kind].values()].filter((each) => patternsOf(each).some((fits) => fits(name)))
      .sort((a, b) => Number(a[rank] ?? 0) - Number(b[rank] ?? 0));
  // Apply the highest-priority composable template, or else all matching legacy templates.
  const composable = matchingTemplates("_index_template", "priority").at(-1);
  const layers = [
    ...composable ? [asRecord(composable.template)] : matchingTemplates("_template", "order"),
    given ?? {},
  ];
  const index = { name, ...definitionOf(layers), number: catalogue.nextIndex++, isImplicit: given === null };
  catalogue.indices.set(name, index);
  return index;
}

/** Merges mappings and settings. Later layers override earlier ones. */
function definitionOf(layers: readonly Json[]): Pick<Index, "fields" | "policy"> {
  if (layers.some(({ aliases }) => Object.keys(asRecord(aliases)).length > 0)) {
    throw illegalArgument("[aliases] are not supported");
  }
  const settings = new Map(layers.flatMap((each) => [...flatten(asRecord(each.settings))]));
  return {
    fields: withFieldTypes(initialFields(), new Map(layers.flatMap(({ mappings }) => readMapping(mappings)))),
    policy: String((settings.get("index.lifecycle.name") ?? settings.get("lifecycle.name"))?.[0] ?? ""),
  };
}

/** Validates and stores a template or policy, so that it cannot make later writes fail. */
export function putTemplateOrPolicy({ shelves }: Catalogue, kind: SettingsKind, name: string, body: Json): void {
  if (shelves[kind].size >= catalogueEntriesMax && !shelves[kind].has(name)) {
    throw illegalArgument(`[${kind}] may have ${catalogueEntriesMax} entries`);
  }
  // This throws if the body is nested too deeply to be serialized again.
  flatten(body);
  if (kind === "_ilm/policy") {
    expectObject(getPath(body, "policy", "phases"), "policy.phases");
    policyRetentionMs(body);
    return void shelves[kind].set(name, body);
  }
  if (patternsOf(body).length === 0) throw illegalArgument("[index_patterns] is missing");
  if (toArray(body.composed_of).length > 0) throw illegalArgument("[composed_of] is not supported");
  for (const rank of ["priority", "order"]) expectCount(body[rank] ?? 0, rank);
  definitionOf([kind === "_template" ? body : expectObject(body.template ?? {}, "template")]);
  shelves[kind].set(name, { ...body, index_patterns: toArray(body.index_patterns) });
}

/** Returns the age at which a policy deletes data, or undefined if it has no delete phase. */
export function policyRetentionMs(policy: Json | undefined): number | undefined {
  const phase = getPath(policy, "policy", "phases", "delete");
  return getPath(phase, "actions", "delete") === undefined
    ? undefined
    : intervalMs(getPath(phase, "min_age") ?? "0s", "min_age");
}

/** Resolves names such as `logstash-*,audit,-logstash-2026.01.*`. @param mayMiss ignore missing literal names */
export function findIndices({ indices }: Catalogue, names: string, mayMiss: boolean): Index[] {
  const found = new Set<Index>();
  for (const name of (names === "" || names === "_all" ? "*" : names).split(",", catalogueEntriesMax)) {
    const isExclusion = name.startsWith("-");
    if (!mayMiss && !isExclusion && !name.includes("*") && !indices.has(name)) {
      throw new ElasticsearchError(404, "index_not_found_exception", `no such index [${name}]`);
    }
    const matchesName = compileWildcard(isExclusion ? name.slice(1) : name);
    for (const index of indices.values()) if (matchesName(index.name)) found[isExclusion ? "delete" : "add"](index);
  }
  return [...found];
}

function patternsOf(template: Json): ((name: string) => boolean)[] {
  return toArray(template.index_patterns).map((each) => compileWildcard(expectString(each, "index_patterns")));
}
