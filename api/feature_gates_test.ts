import assert from "node:assert/strict";
import { checkGates } from "./feature_gates.ts";
import { featuresOf } from "./versions/mod.ts";

Deno.test("checkGates() accepts without a warning a feature gate set to its default, or an implemented gate that is toggled", () => {
  const terms = [
    "SidecarContainers",
    "CBORServingAndStorage=false",
    "hpascaletozero",
    "gangscheduling=false",
    "GangScheduling",
  ];
  assert.deepEqual(checkGates("1.36", terms), {
    settings: ["SidecarContainers", "CBORServingAndStorage=false", "HPAScaleToZero", "GangScheduling"],
    problems: [],
    warnings: [],
  });
  const { settings } = checkGates("1.37", ["HPAScaleToZero=false"]);
  assert.equal(featuresOf({ kubernetesVersion: "1.37", featureGates: settings }).has("HPAScaleToZero"), false);
});

Deno.test("checkGates() refuses an unknown, removed or locked gate, as Kubernetes does", () => {
  assert.deepEqual(checkGates("1.37", ["WatchLis", "GangScheduling", "HostnameOverride=false"]).problems, [
    "unrecognized feature gate: WatchLis (did you mean WatchList?)",
    "unrecognized feature gate: GangScheduling (Kubernetes 1.37 no longer has it, and GenericWorkload has taken its place)",
    "cannot set feature gate HostnameOverride to false, feature is locked to true",
  ]);
});

Deno.test("checkGates() warns about an unimplemented feature gate, and does not turn off one that is on by default", () => {
  const { settings, warnings } = checkGates("1.35", [
    "CBORServingAndStorage",
    "WindowsGracefulNodeShutdown=false",
    "PodCertificateRequest",
  ]);
  assert.deepEqual(settings, ["CBORServingAndStorage", "PodCertificateRequest"]);
  assert.match(warnings[0] ?? "", /CBORServingAndStorage, PodCertificateRequest: not implemented for Kubernetes 1.35/);
  assert.match(warnings[1] ?? "", /WindowsGracefulNodeShutdown: cannot be switched off/);
});

Deno.test("checkGates() lets a gate's own setting override AllAlpha, whatever the order", () => {
  const { settings } = checkGates("1.36", ["HPAScaleToZero=false", "AllAlpha"]);
  assert.deepEqual(settings.filter((each) => /^(HPAScaleToZero|GangScheduling|WatchList)\b/.test(each)), [
    "GangScheduling",
    "HPAScaleToZero=false",
  ]);
});

Deno.test("an unimplemented gate that was set to false follows its default after an upgrade", () => {
  const { settings: featureGates } = checkGates("1.33", ["DynamicResourceAllocation=false"]);
  assert.deepEqual(featureGates, ["DynamicResourceAllocation=false"]);
  assert.equal(featuresOf({ kubernetesVersion: "1.34", featureGates }).has("DynamicResourceAllocation"), true);
});
