import assert from "node:assert/strict";
import fc from "fast-check";
import { parseFlags, readApiServerFlags } from "./flags.ts";

Deno.test("parseFlags() reads --flag=value and --flag value alike, in order", () => {
  const flag = fc.record({ name: fc.stringMatching(/^[a-c][a-c-]?$/), value: fc.string(), isJoined: fc.boolean() });
  fc.assert(
    fc.property(fc.array(flag), (flags) => {
      const args = flags.flatMap(({ name, value, isJoined }) =>
        isJoined || value.startsWith("-") ? `--${name}=${value}` : [`--${name}`, value]
      );
      const expected = [...Map.groupBy(flags, ({ name }) => name)].map((
        [name, all],
      ) => [name, all.map(({ value }) => value)]);
      assert.deepEqual([...parseFlags(args)], expected);
    }),
    { seed: 1 },
  );
});

Deno.test("readApiServerFlags() warns about each ignored kube-apiserver flag, without printing its possibly secret value", () => {
  const { warnings, features } = readApiServerFlags([
    "--allow-privileged",
    "--oidc-client-secret=hunter2",
    "--feature-gates=GangScheduling=true,Unknown=true",
    "--feature-gates",
    "ClusterTrustBundle=false",
    "--authorization-mode=Node,RBAC,Webhook",
  ]);
  assert.deepEqual([features.has("GangScheduling"), features.has("ClusterTrustBundle")], [true, false]);
  assert.deepEqual(warnings, [
    "--oidc-client-secret is not supported and was ignored",
    "ignored: unrecognized feature gate: Unknown",
    "authorization mode Webhook is not supported",
  ]);
});

Deno.test("readApiServerFlags() rejects kube-apiserver flags that ask for a restriction which Sauropod cannot enforce", () => {
  const refusals = (...args: string[]) => readApiServerFlags(args).refusals;
  for (
    const flag of [
      "--authorization-config=/a.yaml",
      "--authorization-mode=AlwaysDeny",
      "--allow-privileged=false",
      "--runtime-config=api/alpha=true,batch/v1=false",
      "--admission-control-config-file=/a.yaml",
      "--enable-admission-plugins=NodeRestriction,EventRateLimit",
    ]
  ) assert.match(refusals(flag).join(), /cannot be enforced here/, flag);
  assert.deepEqual(refusals("--authorization-mode=Node,RBAC", "--allow-privileged=true", "--event-ttl=1h"), []);
  assert.deepEqual(refusals("--runtime-config=api/all=true,batch/v2alpha1=false"), []);
});

Deno.test("readApiServerFlags() refuses an unknown gate once a version is chosen, and obeys --emulated-version", () => {
  assert.match(readApiServerFlags(["--feature-gates=GangScheduling=true"], "1.34").refusals.join(), /unrecognized/);
  assert.equal(readApiServerFlags(["--emulated-version=kube=1.33"], "1.34").features.version, "1.33");
});
