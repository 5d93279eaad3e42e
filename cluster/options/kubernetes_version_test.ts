import assert from "node:assert/strict";
import { kubernetesVersions } from "../../api/versions/mod.ts";
import { prng } from "../../base/prng.ts";
import { ValueError } from "../../base/values/mod.ts";
import {
  nearestVersion,
  parseKubernetesVersion,
  parseKubernetesVersions,
  versionNamedBy,
} from "./kubernetes_version.ts";
import { resolveVersionSettings } from "./version_settings.ts";

const digest = `@sha256:${"1a".repeat(32)}`;

Deno.test("parseKubernetesVersion() reads the spellings of kind, k3d, kubeadm and setup-envtest", () => {
  const spellings = `1.34 v1.34 V1.34.3 1.34.x 1.34.* 1.34.x! '1.34' v1.34.0-rc.1 v1.34.1+k3s1 +v1.34 stable-1.34
    ci/latest-1.34 kindest/node:v1.34.0 kindest/node:v1.34.0${digest} docker.io/rancher/k3s:v1.34.1-k3s1
    localhost:5000/node:1.34`;
  for (const text of spellings.split(/\s+/)) assert.equal(parseKubernetesVersion(text), "1.34", text);
  for (const text of ["", "1", "34", "2.34", "1.3", "1.34.3.1", "kindest/node", `kindest/node${digest}`, "node:dev"]) {
    assert.throws(() => parseKubernetesVersion(text), ValueError, text);
  }
  for (const range of ["1.33-1.35", "v1.33.0-v1.35.x"]) assert.throws(() => parseKubernetesVersions(range), ValueError);
  assert.equal(versionNamedBy("rancher/k3s:latest"), null);
  assert.deepEqual(parseKubernetesVersions("1.33, v1.37.1"), ["1.33", "1.37"]);
  assert.deepEqual(parseKubernetesVersions("all"), kubernetesVersions);
  assert.throws(() => parseKubernetesVersions(","), ValueError);
});

Deno.test("nearestVersion() returns a supported Kubernetes version or throws ValueError for random text, noting substitutions", () => {
  const parts = ["1.", "1.", "v", "3", "35", "29", "40", ".", "x", "-", "+", ":", "/", "@", "k3s1", " ", "０"];
  const random = prng(1);
  const outcomes = new Set<string>();
  for (let i = 0; i < 5_000; i++) {
    const text = Array.from({ length: 1 + random.int(5) }, () => parts[random.int(parts.length)]).join("");
    const notes: string[] = [];
    try {
      const version = nearestVersion(text, (line) => notes.push(line));
      assert.equal(notes.length, version === parseKubernetesVersion(text) ? 0 : 1, text);
      outcomes.add(version);
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
    }
  }
  assert.ok(["1.33", "1.35", "1.37"].every((each) => outcomes.has(each)));
});

Deno.test("resolveVersionSettings() defaults to Kubernetes 1.36, clamps unsupported versions, and checks gates for the result", () => {
  const notes: string[] = [];
  assert.deepEqual(resolveVersionSettings({}), { kubernetesVersion: "1.36" });
  assert.deepEqual(
    resolveVersionSettings(
      { kubernetesVersion: "v1.99.0", featureGates: ["kube:HPAScaleToZero=no"] },
      (line) => notes.push(line),
    ),
    { kubernetesVersion: "1.37", featureGates: ["HPAScaleToZero=false"] },
  );
  assert.deepEqual(notes, ["Kubernetes 1.99 is outside 1.33 to 1.37: using the nearest, 1.37"]);
  assert.throws(
    () => resolveVersionSettings({ kubernetesVersion: "1.29", featureGates: ["GangScheduling"] }),
    /GangScheduling \(it is newer than Kubernetes 1.33\)/,
  );
});

Deno.test("a kubernetesVersion or featureGates option of the wrong JavaScript type is rejected, naming the expected type", () => {
  for (const json of ['{"kubernetesVersion":1.35}', '{"featureGates":"A"}', '{"featureGates":[{"A":true}]}']) {
    assert.throws(() => resolveVersionSettings(JSON.parse(json)), /must be an? (string|array)/);
  }
});
