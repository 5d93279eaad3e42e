import assert from "node:assert/strict";
import { isReadAnnotation } from "./read_annotations.ts";

const root = new URL("../../", import.meta.url);
const packages = ["addons", "api", "apiserver", "controllers", "experiments", "kubelet", "proxy", "scheduler"];
/** Sauropod writes, copies or shows these, and none changes what it does. Those of federations and audit events are in no dump. */
const withoutEffect = /last-applied|change-cause|description|limit-ranger|karmada\.io|^(authorization\.)?k8s\.io\//;

function* sourcesIn(directory: URL): Generator<string> {
  for (const { name, isDirectory } of Deno.readDirSync(directory)) {
    if (isDirectory && !/^(gen|tests|testdata|node_modules)$/.test(name)) {
      yield* sourcesIn(new URL(`${name}/`, directory));
    } else if (name.endsWith(".ts") && !name.includes("test")) yield Deno.readTextFileSync(new URL(name, directory));
  }
}

Deno.test("isReadAnnotation() knows every annotation that the code looks up by a literal or a named constant", () => {
  const lookup = /(?:annotations(?:\?\.)?\[|"annotations", |[aA]nnotation =\s+)"([\w.-]+\/[\w.-]+)"/g;
  const sources = packages.flatMap((name) => [...sourcesIn(new URL(`${name}/`, root))]);
  const names = new Set(sources.flatMap((source) => [...source.matchAll(lookup)].map(([, name = ""]) => name)));
  assert.ok(names.size > 40, "the lookups were not found");
  assert.deepEqual([...names].filter((name) => !isReadAnnotation(name) && !withoutEffect.test(name)), []);
});
