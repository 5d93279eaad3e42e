import assert from "node:assert/strict";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import type { ClusterSpec } from "../../cluster/model/spec.ts";
import { checkSupportsExperiment } from "./scenario_experiment.ts";

const spec: ClusterSpec = {
  version: 1,
  name: "one",
  clusterId: "c",
  controlPlanes: 3,
  workers: 0,
  runtime: "hollow",
  hollowNodes: 1,
  timers: "fast",
  slice: 64,
  port: 6443,
};

Deno.test("chaos run refuses faults on store members when the cluster's store is a real etcd", () => {
  const external: ClusterSpec = { ...spec, store: { endpoints: ["tcp:a:1"], tls: false, clientCertificate: false } };
  const refused = (error: unknown) =>
    error instanceof CliError && error.code === exitCode.usage && /has no store members to break/.test(error.message);
  for (const scenario of ["leader-kill", "pause-leader", "partition-leader"]) {
    for (const on of ["api", "store"] as const) {
      assert.throws(
        () => checkSupportsExperiment(external, { on, bug: undefined, scenario }),
        refused,
        `${scenario} on ${on}`,
      );
    }
  }
  assert.throws(() => checkSupportsExperiment(external, { on: "store", bug: undefined, scenario: "nemesis" }), refused);
  checkSupportsExperiment(external, { on: "api", bug: undefined, scenario: "apiserver-kill" });
  checkSupportsExperiment(spec, { on: "api", bug: undefined, scenario: "leader-kill" });
});

Deno.test("an existing cluster is refused if it lacks what the scenario breaks, and only then", () => {
  const check =
    (fields: Partial<ClusterSpec>, settings: Partial<Parameters<typeof checkSupportsExperiment>[1]>) => () =>
      checkSupportsExperiment({ ...spec, ...fields }, {
        on: "api",
        bug: undefined,
        scenario: "leader-kill",
        ...settings,
      });
  assert.throws(check({ allInOne: true }, {}), /runs in one process/);
  assert.throws(check({ bug: "skip-fsync" }, {}), /is wrong on purpose/);
  assert.throws(check({}, { bug: "skip-fsync" }), /was not made with --bug/);
  assert.doesNotThrow(check({ bug: "skip-fsync" }, { bug: "skip-fsync" }));
  assert.throws(check({}, { scenario: "power-loss" }), /keeps its page cache/);
  assert.doesNotThrow(check({ losesPageCache: true }, { scenario: "power-loss" }));
  assert.throws(check({ storeOnly: true }, {}), /has no apiservers/);
  assert.doesNotThrow(check({ storeOnly: true }, { on: "store" }));
});
