/** Reads objects as manifests, and looks into the result, for the tests of the reader. */
import assert from "node:assert/strict";
import { getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { utf8 } from "../../base/bytes.ts";
import { readConfiguration } from "../../cluster/compat/config/mod.ts";
import type { UpRequest } from "../../cluster/operations/lifecycle/mod.ts";
import { configurableFlags, defaultValues } from "../../cluster/options/mod.ts";
import { resolveConfiguration, upRequestOf } from "../../cluster/request/mod.ts";
import { CliError, exitCode } from "../../cluster/system/mod.ts";
import { manifestText } from "../../tests/kit/objects.ts";
import { nameOf } from "../objects/objects.ts";
import { readObjects } from "./sources.ts";
import type { Input } from "./types.ts";

export function inputOf(objects: readonly object[]): Promise<Input> {
  return readObjects([{ name: "a.yaml", text: manifestText(objects) }]);
}

/** Returns the message with which the reader refuses the objects. */
export async function refusalOf(objects: readonly object[]): Promise<string> {
  const error = await inputOf(objects).catch((error) => error);
  assert.ok(error instanceof CliError && error.code === exitCode.usage, String(error));
  return error.message;
}

export function uncheckedInput(objects: readonly KubeObject[]): Input {
  return { objects: objects.map((object) => ({ object, file: "a.yaml" })), assumptions: [] };
}

/** @param path such as `spec.replicas` */
export function fieldOf({ objects }: Input, name: string, path: string): unknown {
  const found = objects.find(({ object }) => nameOf(object) === name);
  assert.ok(found, `${name} is missing`);
  return getPath(found.object, ...path.split("."));
}

export function namesIn({ objects }: Input): string[] {
  return objects.map(({ object }) => nameOf(object));
}

/** Returns the object of each assumption, with the last name of its field. */
export function assumedIn({ assumptions }: Pick<Input, "assumptions">): string[] {
  return assumptions.map(({ object, field }) => `${object} ${field.split(".").at(-1)}`.trim());
}

/** Returns a request of `up` for two workers in two zones. */
export async function requestOf(changes: Partial<UpRequest> = {}): Promise<UpRequest> {
  const text = "{ apiVersion: sauropod.dev/v1alpha1, kind: Cluster, workers: 2, zones: 2 }";
  const read = { file: "up.yaml", configuration: readConfiguration(utf8(text), "up.yaml", configurableFlags) };
  const flags = { given: defaultValues(configurableFlags), sources: new Map() };
  return { ...await upRequestOf(resolveConfiguration(flags, read, () => {}), () => {}), ...changes };
}
