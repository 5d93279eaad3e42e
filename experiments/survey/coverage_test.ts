import assert from "node:assert/strict";
import { node, objectOf, zonedNodes } from "../../tests/kit/objects.ts";
import { checksOf, coverageOf, namesText } from "./coverage.ts";
import { missingWorkloadsOf } from "./input/missing_workloads.ts";
import { pendingMax } from "./placement/model.ts";
import { app, autoscaler, budget, examined, ingress, type Objects, quorum, service, webhook } from "./testing.ts";

async function covered(objects: Objects, only: string[] = []) {
  const { input, examination, options } = await examined(objects, only);
  const coverage = coverageOf(input, examination, only, missingWorkloadsOf(input, options.selection));
  return { ...coverage, input, text: coverage.notCovered.join("\n") };
}

Deno.test("coverageOf() counts as unjudged what is not ready, not defined, not placeable or not selected", async () => {
  const { judged, unjudged, text } = await covered([
    app(),
    app({ name: "off", on: [] }),
    app({ name: "job", kind: "Job", unready: 2 }),
    app({ name: "broken", unready: 2 }),
    app({ name: "db", kind: "StatefulSet" }).slice(1),
    app({ name: "gpu", pod: { resourceClaims: [{ name: "a", resourceClaimName: "a" }] } }),
  ]);
  assert.deepEqual(judged, ["deployment/web"]);
  assert.deepEqual(unjudged.toSorted(), ["deployment/broken", "deployment/gpu", "statefulset/db"]);
  for (
    const sentence of [
      /0 replicas: deployment.off\./,
      /no loss: deployment.broken\./,
      /not judged: statefulset.db\./,
      /of these: deployment.gpu\./,
    ]
  ) assert.match(text, sentence);
  const narrow = await covered([app(), app({ name: "b" })], ["deploy/b"]);
  assert.deepEqual(narrow.unjudged, ["deployment/web"]);
  assert.match(narrow.text, /--only deploy\/b leaves out\./);
});

Deno.test("coverageOf() states a limit only where it applies", async () => {
  const small = await covered([
    node("n0"),
    node("n1"),
    app({ kind: "StatefulSet", on: ["n0", "n0", "n1"] }),
    service(),
  ]);
  const usual = await covered([app(quorum), webhook()]);
  for (
    const limit of [
      /No zone was lost/,
      /No upgrade was tried/,
      /needing no majority/,
      /got no requests/,
      /no admission webhooks/,
    ]
  ) {
    assert.match(small.text, limit);
    assert.doesNotMatch(usual.text, limit);
  }
  assert.match(usual.text, /No rollout was tried/);
  assert.doesNotMatch(usual.text, /stand-ins|at most|pending now|Lease|Preferences/);
});

Deno.test("checksOf() lists only what the tried losses could have shown", async () => {
  const coverage = await covered([app(quorum), budget(), service(), ingress("web", { number: 80 })], ["drain"]);
  assert.partialDeepStrictEqual(coverage.workloads, [{
    isQuorum: true,
    serves: ["service/web", "ingress/front"],
    losses: ["drain"],
  }]);
  assert.deepEqual(checksOf(coverage.input, coverage, false).map(({ object, cause }) => `${object} ${cause}`), [
    "poddisruptionbudget/web budget blocks",
    "poddisruptionbudget/web budgets overlap",
    "statefulset/web no readiness probe",
    "statefulset/web no preStop",
  ]);
});

Deno.test("namesText() shows five distinct names", () => {
  assert.equal(namesText([..."aabcde"]), "a, b, c, d, e");
  assert.equal(namesText([..."abcdef"]), "a, b, c, d, e and 1 more");
});

Deno.test("coverageOf() names a preference for spreading only if there are several replicas", async () => {
  const rule = {
    topologyKey: "kubernetes.io/hostname",
    maxSkew: 1,
    whenUnsatisfiable: "ScheduleAnyway",
    labelSelector: {},
  };
  const pod = { topologySpreadConstraints: [rule] };
  const { text } = await covered([app({ pod }), app({ pod, name: "single", on: ["n0"] })]);
  assert.match(text, /override them: deployment.web\./);
});

Deno.test("coverageOf() states a limit from the first case that passes it", async () => {
  const route = objectOf("gateway.networking.k8s.io/v1", "HTTPRoute", "front");
  const cases: [RegExp, within: Objects, beyond: Objects][] = [
    [/at most 12 nodes/, [zonedNodes(12)], [zonedNodes(13)]],
    [/at most 200 replicas/, [autoscaler(200)], [autoscaler(201)]],
    [/one at a time/, [autoscaler(3)], [autoscaler(3), app({ name: "shop" }), autoscaler(3, "Deployment", "shop")]],
    [/no Gateway routes/, [route], []],
    [/through a Lease/, [], [objectOf("coordination.k8s.io/v1", "Lease", "leader")]],
    [/needing no majority/, [app({ name: "db", kind: "StatefulSet" })], [
      app({ ...quorum, name: "db", annotations: {} }),
    ]],
  ];
  for (const [limit, within, beyond] of cases) {
    assert.doesNotMatch((await covered([app(), ...within], ["n0"])).text, limit);
    assert.match((await covered([app(), ...beyond], ["n0"])).text, limit);
  }
});

Deno.test("coverageOf() lists the gaps of the input, and the manifests that got no rollout", async () => {
  const spec = { paused: true };
  const { input, examination } = await examined([
    app(),
    app({ name: "paused", spec }),
    app({ name: "off", spec, on: [] }),
  ], ["installation"]);
  const gaps = [{ text: "It is cut off.", resource: "pods" }, {
    text: "",
    resource: "jobs",
    isForbidden: true,
  }] as const;
  const { notCovered } = coverageOf({ ...input, gaps, isRunning: false }, examination, ["installation"], []);
  assert.deepEqual(notCovered.slice(0, 4), [
    "It is cut off.",
    "The kubeconfig's user may not list these, so none were read: jobs.",
    "These got no rollout, because they do not finish one by themselves: deployment/paused.",
    "Everything that --only installation leaves out, which is every loss.",
  ]);
  assert.doesNotMatch(notCovered.join(), /Gateway|webhooks/);
});

Deno.test("coverageOf() mentions pending pods only beyond the limit, and --only only if it was given", async () => {
  const { input, examination } = await examined([app({ on: ["n0", ""] })], ["installation"]);
  const { contents } = examination.model;
  const running = contents.pods.find(({ from }) => from);
  const pending = contents.pods.find(({ from }) => !from);
  for (const count of [pendingMax, pendingMax + 1]) {
    Object.assign(contents, { pods: [running, ...Array(count).fill(pending)] });
    const text = coverageOf(input, examination, [], []).notCovered.join();
    assert.equal(text.includes("pending now"), count > pendingMax);
    assert.doesNotMatch(text, /--only/);
  }
});

Deno.test("coverageOf() names a spread that a rollout can upset", async () => {
  const rule = {
    topologyKey: "kubernetes.io/hostname",
    maxSkew: 1,
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector: {},
  };
  const { text } = await covered([zonedNodes(2), app({ pod: { topologySpreadConstraints: [rule] } })], ["n0"]);
  assert.match(text, /after a rollout was not judged.*matchLabelKeys.*deployment\/web/);
});

Deno.test("coverageOf() has a few words for each thing that is not covered", async () => {
  const { input, examination } = await examined([app(), service({ selector: { app: "none" } })], []);
  const { omissions, notCovered } = coverageOf(input, examination, [], []);
  assert.equal(omissions.length, notCovered.length);
  assert.ok(omissions.includes("Services that got no requests (1)"), omissions.join());
});

Deno.test("coverageOf() names the bindings of admission policies that may refuse a replacement", async () => {
  const binding = {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicyBinding",
    metadata: { name: "strict" },
    spec: { policyName: "p", validationActions: ["Deny"] },
  };
  assert.match((await covered([app(), binding])).text, /admission policies.*: strict\./);
  assert.doesNotMatch((await covered([app()])).text, /bindings of admission policies/);
});

Deno.test("coverageOf() says that admission policies are not checked, unless the input shows them all", async () => {
  const { input, examination } = await examined([app()], []);
  const textOf = (given: typeof input) => coverageOf(given, examination, [], []).notCovered.join("\n");
  assert.match(textOf(input), /^Admission policies are not checked, since the input has none\.$/m);
  assert.doesNotMatch(textOf({ ...input, unreadPolicies: undefined }), /Admission policies/);
});
