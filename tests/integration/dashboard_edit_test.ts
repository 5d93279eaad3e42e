/** The dashboard's editor merges by the keys that the apiserver's OpenAPI documents give. */
import assert from "node:assert/strict";
import { threeWayMerge } from "../../addons/dashboard/core/edit.ts";
import { mergeSchemaOf } from "../../addons/dashboard/core/list_keys.ts";
import { start } from "../../apiserver/testing.ts";

function deployment(container: object, finalizers: string[] = []): object {
  const containers = [{ name: "web", image: "web:1", ...container }, { name: "side" }];
  return { metadata: { finalizers }, spec: { template: { spec: { containers } } } };
}

function env(...names: string[]): object {
  return { env: names.map((name) => ({ name })) };
}

Deno.test("an edit keeps somebody else's change of another field or item of a list with keys", async () => {
  await using server = await start();
  const schema = mergeSchemaOf((await server.get("/openapi/v3/apis/apps/v1")).body, "apps/v1", "Deployment");
  function check(base: object, mine: object, theirs: object, merged: object, clashes: string[] = []): void {
    const versions = { base: deployment(base), mine: deployment(mine), theirs: deployment(theirs) };
    assert.deepEqual(threeWayMerge(versions, schema), {
      value: deployment(merged),
      clashes: clashes.map((field) => `spec.template.spec.containers[web].${field}`),
    });
  }
  const resources = { limits: { cpu: "1" } };
  check({}, { resources }, { image: "web:2", ...env("A") }, { resources, image: "web:2", ...env("A") });
  check({}, env("A"), env("B"), env("A", "B"));
  check(env("A", "B", "C"), env("A", "M", "B"), env("B", "C", "T"), env("M", "B", "T"));
  check(env("A", "B"), env("B", "A"), env("A", "T", "B"), env("B", "A", "T"));
  check(env("A"), {}, env("A", "T"), env("T"));
  const tcp = { containerPort: 53, protocol: "TCP" };
  const udp = { containerPort: 53, protocol: "UDP" };
  const named = { ...tcp, name: "dns" };
  check({ ports: [tcp] }, { ports: [named] }, { ports: [tcp, udp] }, { ports: [named, udp] });

  check({}, { image: "mine" }, { image: "theirs" }, { image: "mine" }, ["image"]);
  check(env("A", "B"), env("B"), { env: [{ name: "A", value: "1" }, { name: "B" }] }, env("B"), ["env[A]"]);
  check({}, { args: ["a"] }, { args: ["b"] }, { args: ["a"] }, ["args"]);
  check({}, env("A", "A"), env("B"), env("A", "A"), ["env"]);

  const sets = { base: deployment({}, ["a"]), mine: deployment({}, []), theirs: deployment({}, ["a", "b"]) };
  assert.deepEqual(threeWayMerge(sets, schema).value, deployment({}, ["b"]));
});
