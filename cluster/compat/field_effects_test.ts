/**
 * Checks that the readers of other tools' files ignore no field in silence. The fields are those of the readers' own
 * tables, so a new one fails these tests until an example has it.
 */
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { parse } from "yaml";
import { utf8 } from "../../base/bytes.ts";
import { errorMessage } from "../../base/errors.ts";
import { fieldPath } from "../../base/validation/document.ts";
import { ConfigReader } from "../../base/validation/reader.ts";
import { configurableFlags } from "../options/mod.ts";
import { readConfiguration } from "./config/mod.ts";
import { readSchedulerFormat } from "./scheduler/scheduler_format.ts";

interface Format {
  /** Returns all that a file leads to: settings, notes or errors. */
  readonly read: (text: string) => unknown;
  /** These fields, by the ends of their paths, ask for nothing. */
  readonly withoutEffect: readonly RegExp[];
}

function readCluster(text: string): unknown {
  try {
    return readConfiguration(utf8(text), "their.yaml", configurableFlags);
  } catch (error) {
    return errorMessage(error);
  }
}

function readScheduler(text: string): unknown {
  const reader = new ConfigReader();
  return [readSchedulerFormat(text, reader), reader.notes, reader.problems];
}

const formats: Readonly<Record<string, Format>> = {
  // Patches name the version of kubeadm's format and the object, and every version is read alike.
  kind: { read: readCluster, withoutEffect: [/Patches(JSON6902)?\[\d+\]\.(apiVersion|metadata|group|version|name)$/] },
  k3d: { read: readCluster, withoutEffect: [/^files\[\d+\]\.description$/] },
  // A component's patch is either refused or noted, whichever component it names.
  kwok: { read: readCluster, withoutEffect: [/^(metadata|status)$/, /^componentsPatches\[\d+\]\.name$/] },
  scheduler: { read: readScheduler, withoutEffect: [/^apiVersion$/, /\.args\.(apiVersion|kind)$/] },
};

/** Returns a copy of a document without the field at `unwanted`. */
function without(value: unknown, unwanted: string, path = ""): unknown {
  if (Array.isArray(value)) return value.map((item, i) => without(item, unwanted, `${path}[${i}]`));
  if (typeof value !== "object" || value === null) return value;
  const kept = Object.entries(value).filter(([name]) => fieldPath(path, name) !== unwanted);
  return Object.fromEntries(kept.map(([name, each]) => [name, without(each, unwanted, fieldPath(path, name))]));
}

/** Calls `read`, and returns each field of each table that it used, with the paths at which the document has it. */
function fieldsUsedBy(read: () => unknown): [field: string, paths: string[]][] {
  const used: [string, string[]][] = [];
  const { fields } = ConfigReader.prototype;
  ConfigReader.prototype.fields = function (tree, handlers, others) {
    const names = Object.keys(handlers);
    for (const name of names) {
      const isPresent = tree.kind === "mapping" && tree.entries.has(name);
      used.push([`${name} of {${names}}`, isPresent ? [fieldPath(tree.path, name)] : []]);
    }
    fields.call(this, tree, handlers, others);
  };
  try {
    read();
  } finally {
    ConfigReader.prototype.fields = fields;
  }
  return used;
}

for (const [name, { read, withoutEffect }] of Object.entries(formats)) {
  Deno.test(`${name} files: each field that is accepted changes the result, or gets a note or a refusal`, () => {
    const file = new URL(`testdata/${name}_fields.yaml`, import.meta.url);
    const examples: unknown[][] = parse(Deno.readTextFileSync(file));
    // JSON has one line, so that removing a field changes no line number in a message.
    const readAll = (documents: readonly unknown[]) =>
      read(documents.map((each) => JSON.stringify(each)).join("\n---\n"));
    const isShown = new Map<string, boolean>();
    for (const documents of examples) {
      const whole = readAll(documents);
      for (const [field, paths] of fieldsUsedBy(() => readAll(documents))) {
        const matters = (path: string) =>
          withoutEffect.some((pattern) => pattern.test(path)) ||
          !isDeepStrictEqual(readAll(documents.map((each) => without(each, path))), whole);
        isShown.set(field, isShown.get(field) === true || paths.some(matters));
      }
    }
    assert.ok(isShown.size > 10);
    assert.deepEqual([...isShown].filter(([, is]) => !is).map(([field]) => field), []);
  });
}
