/** Builds manifests for the tests of the reader. */
import assert from "node:assert/strict";
import { stringify } from "yaml";
import { CliError, exitCode } from "../../../cluster/system/mod.ts";
import { readObjects } from "./sources.ts";
import type { Input } from "./types.ts";

/** @param pod fields of the pod's spec */
export function deployment(
  name: string,
  pod: object = {},
  { namespace, replicas }: { readonly namespace?: string; readonly replicas?: number } = {},
): Record<string, unknown> {
  const labels = { app: name };
  const spec = { containers: [{ name: "c", image: "sauropod.dev/echo:1" }], ...pod };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

export function manifestText(objects: readonly object[]): string {
  return objects.map((each) => stringify(each, { aliasDuplicateObjects: false })).join("---\n");
}

export function inputOf(objects: readonly object[]): Promise<Input> {
  return readObjects([{ name: "a.yaml", text: manifestText(objects) }]);
}

/** Returns the message with which the reader refuses the objects. */
export async function refusalOf(objects: readonly object[]): Promise<string> {
  const error = await inputOf(objects).catch((error) => error);
  assert.ok(error instanceof CliError && error.code === exitCode.usage, String(error));
  return error.message;
}
