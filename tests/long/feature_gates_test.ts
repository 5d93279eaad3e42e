import assert from "node:assert/strict";
import { gateHistories, type GateName } from "../../api/versions/gates.ts";
import { featuresOf, gateState } from "../../api/versions/mod.ts";
import { versionDocument } from "../../apiserver/discovery/documents.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { startKubernetes } from "../differential/servers.ts";
import { upstreamPrograms, upstreamVersions } from "./upstream.ts";

for (const version of upstreamVersions) {
  const name = `the table of gates and /version equal those of kube-apiserver ${version}`;
  testWith(upstreamPrograms(version), name, async () => {
    const target = { kubernetesVersion: version, featureGates: [] };
    await using server = await startKubernetes(target);
    const metrics = await (await server.fetch("/metrics")).text();
    const theirs = new Map(
      [...metrics.matchAll(/^kubernetes_feature_enabled\{name="(\w+)",stage="(\w*)"\} (\d)/gm)]
        .filter(([, gate]) => gate !== "AllAlpha" && gate !== "AllBeta")
        .map(([, gate = "", stage = "", value]) => [gate, `${stage.toLowerCase() || "ga"} ${value === "1"}`]),
    );
    const features = featuresOf(target);
    const ours = new Map((Object.keys(gateHistories) as GateName[]).flatMap((gate) => {
      const stage = gateState(gate, version)?.stage ?? "removed";
      // A gate that a later release put on old behaviour has a history from 1.0, but no earlier binary knows it.
      const isBackdated = gateHistories[gate].startsWith("1.0 ") && !theirs.has(gate);
      return stage === "removed" || isBackdated ? [] : [[gate, `${stage} ${features.has(gate)}`] as const];
    }));
    assert.deepEqual(Object.fromEntries(ours), Object.fromEntries(theirs));

    const document: Record<string, string> = await (await server.fetch("/version")).json();
    const ourDocument = versionDocument(features.gitVersion);
    assert.deepEqual(Object.keys(ourDocument).sort(), Object.keys(document).sort());
    for (const key of Object.keys(document).filter((key) => /[mM](ajor|inor)$/.test(key))) {
      assert.equal(ourDocument[key], document[key], key);
    }
  });
}
