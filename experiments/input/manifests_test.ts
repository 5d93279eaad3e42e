import assert from "node:assert/strict";
import { stringify } from "yaml";
import { getPath } from "../../api/json_value.ts";
import { deployment, objectOf } from "../../tests/kit/objects.ts";
import { acceptSources, refuseProblems } from "./manifests.ts";
import { complete, nameOf, readObjects } from "./mod.ts";
import { inputOf, refusalOf, uncheckedInput } from "./testing.ts";

Deno.test("readObjects() applies the API's defaults, takes null for absent, and keeps each object's line", async () => {
  const service = "apiVersion: v1\nkind: Service\nmetadata: { name: db }\nspec:\n  type: ExternalName\n" +
    "  externalName: db.example\n  ports:\n";
  const pod = { containers: [{ name: "c", image: "a", resources: { limits: { cpu: 2 } } }] };
  const text = `# Two objects.\n${service}---\n\n${stringify(deployment("web", pod))}`;
  const { objects: [first, second] } = await readObjects([{ name: "a.yaml", text }]);
  assert.deepEqual([first?.line, second?.line], [2, 11]);
  assert.equal(getPath(first?.object, "spec", "ports"), undefined);
  assert.equal(getPath(second?.object, "spec", "strategy", "type"), "RollingUpdate");
  assert.equal(second?.object.metadata?.namespace, "default");
  // Applying a default of 1 again would undo a step that scales.
  assert.equal(getPath(second?.object, "spec", "replicas"), undefined);
});

Deno.test("readObjects() lists every invalid object with its file, line and cause", async () => {
  const message = await refusalOf([
    deployment("empty", { containers: null }),
    { ...deployment("typo"), apiVersion: "app/v1" },
    { ...deployment("text"), spec: { replicas: "two" } },
    { apiVersion: "policy/v1beta1", kind: "PodDisruptionBudget", metadata: { name: "old" } },
    { apiVersion: "kustomize.config.k8s.io/v1beta1", kind: "Kustomization" },
    { apiVersion: "v1", kind: "Service", metadata: "web" },
  ]);
  assert.match(message, /^Cannot use 6 objects:/);
  assert.match(message, /a\.yaml, line 1: Deployment empty: spec\.template\.spec\.containers: Required value/);
  assert.match(message, /line \d+: Deployment typo: .* has no app\/v1 Deployment; it has apps\/v1 Deployment/);
  assert.match(message, /Deployment text: .*cannot unmarshal string .*replicas/);
  assert.match(message, /old: .* it has policy\/v1 PodDisruptionBudget/);
  assert.match(message, /a kustomization must be rendered/);
});

Deno.test("readObjects() keeps only Helm's install hooks, and lists unknown fields and repeated objects", async () => {
  const hook = (name: string, events: string) => ({
    ...deployment(name),
    metadata: { name, annotations: { "helm.sh/hook": events } },
  });
  const misspelt = deployment("web", { nodeSelectr: { a: "b" } });
  const { objects, assumptions } = await inputOf(
    [hook("test", "test"), hook("migrate", "pre-upgrade, post-install"), deployment("web"), misspelt],
  );
  assert.deepEqual(objects.map(({ object }) => nameOf(object)), ["deployment/migrate", "deployment/web"]);
  assert.deepEqual(assumptions.map(({ object, field }) => `${object} ${field}`), [
    "deployment/test ",
    "deployment/web spec.template.spec.nodeSelectr",
    "deployment/web ",
  ]);
});

const needy = deployment("web", {
  serviceAccountName: "runner",
  priorityClassName: "high",
  runtimeClassName: "gvisor",
  containers: [{
    name: "c",
    image: "a",
    env: [{ name: "A", valueFrom: { secretKeyRef: { name: "db", key: "password" } } }],
    envFrom: [{ configMapRef: { name: "settings" } }, { secretRef: { name: "extra", optional: true } }],
  }],
  volumes: [{ name: "files", persistentVolumeClaim: { claimName: "files" } }],
}, { namespace: "shop" });
const monitor = { apiVersion: "monitoring.example/v1", kind: "Service", metadata: { name: "web" } };

Deno.test("complete() supplies and lists a stand-in for each missing reference, and leaves its input unchanged", async () => {
  const input = await inputOf([needy, monitor]);
  const before = structuredClone(input);
  const { objects, assumptions } = complete(input);
  const standIns = [
    "namespace/shop",
    "secret/shop/db",
    "configmap/shop/settings",
    "serviceaccount/shop/runner",
    "priorityclass/high",
    "runtimeclass/gvisor",
    "persistentvolumeclaim/shop/files",
  ];
  assert.deepEqual(objects.map(({ object }) => nameOf(object)), [...standIns, "deployment/shop/web"]);
  assert.deepEqual(assumptions.map(({ object }) => object), ["service/web", ...standIns]);
  assert.deepEqual(Object.keys(getPath(objects[1]?.object, "stringData") ?? {}), ["password"]);
  assert.deepEqual(input, before);
});

Deno.test("complete() leaves a Secret to a real container that has the right to create it", async () => {
  const role = {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "Role",
    metadata: { name: "certificates" },
    rules: [{ apiGroups: [""], resources: ["secrets"], verbs: ["create"] }],
  };
  const namesFor = async (objects: readonly object[], runsContainers: boolean) =>
    complete(await inputOf(objects), [], { runsContainers }).objects.map(({ object }) => nameOf(object));
  assert.ok(!(await namesFor([needy, role], true)).includes("secret/shop/db"));
  assert.ok((await namesFor([needy, role], false)).includes("secret/shop/db"));
  assert.ok((await namesFor([needy], true)).includes("secret/shop/db"));
});

Deno.test("complete() takes a missing PriorityClass's value from the cluster's pods", async () => {
  const pod = { apiVersion: "v1", kind: "Pod", spec: { priorityClassName: "high", priority: 700, containers: [] } };
  const { objects } = complete(await inputOf([needy]), [pod]);
  assert.equal(getPath(objects.find(({ object }) => object.kind === "PriorityClass")?.object, "value"), 700);
});

Deno.test("a file without objects is an assumption, and standard input without objects is refused", async () => {
  const accept = (path: string) => acceptSources([{ path }], async () => uncheckedInput([]), {});
  assert.deepEqual((await accept("a.yaml")).assumptions, [{
    object: "a.yaml",
    field: "",
    code: "input-as-read",
    assumed: "It has no objects.",
  }]);
  await assert.rejects(accept("-"), /standard input: it has no objects/);
});

Deno.test("acceptSources() reports a chart's origin and removed kinds, and keeps each hook on request", async () => {
  const hook = (event: string) =>
    objectOf("v1", "ConfigMap", "a", { metadata: { annotations: { "helm.sh/hook": event } } });
  const objects = [
    ...["pre-install", "post-install", "test"].map(hook),
    objectOf("policy/v1beta1", "PodSecurityPolicy", "a"),
  ];
  const chart = { ...uncheckedInput(objects), isFromHelm: true, isRendered: true, hasDefaultValues: true };
  for (const [keepsEachHook, origins] of [[false, ["chart"]], [true, ["chart", "chart"]]] as const) {
    const input = await acceptSources([{ path: "chart" }], async () => chart, {}, { keepsEachHook });
    assert.deepEqual([...input.fromHelm?.values() ?? []], origins);
    assert.deepEqual(input.removedObjects, ["podsecuritypolicy/a"]);
    assert.equal(input.hasDefaultValues, true);
  }
});

Deno.test("refuseProblems() counts the problems that it does not show", () => {
  assert.throws(() => refuseProblems(Array(20).fill("invalid")), /invalid$/);
  assert.throws(() => refuseProblems(Array(23).fill("invalid")), /and 3 more$/);
});
