import assert from "node:assert/strict";
import { testWith } from "../../platform/deno/test_tools.ts";
import { suites } from "../differential/run.ts";
import { testBesideKubernetes } from "../differential/slice.ts";
import { laterGates, type Target } from "../differential/target.ts";
import { run, succeeded } from "../e2e/harness.ts";
import { upstreamPrograms } from "./upstream.ts";

/** The scenarios of lost nodes wait for half a minute, and need a machine that is not busy. */
const all = Object.keys(suites).filter((name) => name !== "lost-nodes" && name !== "connections");
const withLaterGates: Target = { kubernetesVersion: "1.34", featureGates: laterGates };

testBesideKubernetes("1.34 with the gates of 1.36", withLaterGates, all);
testBesideKubernetes("1.34 for proxies and WebSocket handshakes", withLaterGates, ["connections"]);

testWith(
  upstreamPrograms("1.34"),
  "deno task differential finds no difference from the objects of Kubernetes 1.34",
  async () => {
    const args = ["task", "--quiet", "differential", "objects", "--slice", "--kubernetes-version", "1.34"];
    assert.match(succeeded(await run(Deno.execPath(), args, { timeoutMs: 590_000 })), /^[1-9]\d* passed, 0 failed$/m);
  },
);
