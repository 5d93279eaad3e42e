import assert from "node:assert/strict";
import { createSimAuthority } from "../../platform/sim/mod.ts";
import { type ClusterSpec, numberedInstance, timersOf } from "../model/mod.ts";
import { specOf } from "../testing.ts";
import { apiServerConfig } from "./apiserver.ts";
import type { InstanceContext } from "./context.ts";

function configOf(fields: Partial<ClusterSpec>): ReturnType<typeof apiServerConfig> {
  const spec = specOf(fields);
  const identity = (name: string) => createSimAuthority("ca").issue(name);
  // No other part of the context is read.
  const context = {
    spec,
    instance: numberedInstance(spec, "apiserver", 0),
    timers: timersOf("fast"),
    identity,
  } as InstanceContext;
  return apiServerConfig(context, { privateKeyPem: "", publicKeyPem: "" });
}

Deno.test("new nodes get no taint if the node lifecycle controller is off in either way", () => {
  assert.deepEqual(configOf({}).admissionPlugins?.disable, []);
  for (const fields of [{ nodeLifecycle: false }, { controllers: ["-nodelifecycle", "*"] }]) {
    assert.deepEqual(configOf(fields).admissionPlugins?.disable, ["TaintNodesByCondition"]);
  }
});
