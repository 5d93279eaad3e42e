import assert from "node:assert/strict";
import { confinedTest, ScratchHome } from "../../cluster/testing.ts";
import { deployment, manifestText, objectOf } from "../../tests/kit/objects.ts";
import { experimentFormat } from "../engine/experiment_file/fields.ts";
import { requirePlayable } from "./check_tour.ts";
import { type DemoSystem, readPlan } from "./read_plan.ts";

confinedTest("the user's file gets notes on assumptions and missing traffic, and needs a workload", async () => {
  const metadata = { name: "web", labels: { app: "web" } };
  const containers = [{ name: "c", image: "nginx", envFrom: [{ secretRef: { name: "absent" } }] }];
  const spec = { selector: { matchLabels: metadata.labels }, template: { metadata, spec: { containers } } };
  using home = new ScratchHome({
    "app.json": JSON.stringify({ apiVersion: "apps/v1", kind: "Deployment", metadata, spec }),
    "config.json": JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata }),
  });
  const notes: string[] = [];
  const read = (name: string) =>
    readPlan(
      { file: [`${home.path}/${name}`], tour: undefined, workers: 3 },
      "virtual time",
      (line) => notes.push(line),
    );
  await read("app.json");
  assert.match(notes.join("\n"), /there is no traffic.*assumptions? about the input:/s);
  await assert.rejects(read("config.json"), /it has no Deployment/);
});

/** Reads a tour of one step for the Deployments and Services `web` and `api`. */
async function planWith(step: object, system: DemoSystem = "virtual time", service?: string[]) {
  const objects = ["web", "api"].flatMap((
    app,
  ) => [deployment(app), objectOf("v1", "Service", app, { spec: { selector: { app }, ports: [{ port: 80 }] } })]);
  using home = new ScratchHome({
    "app.yaml": manifestText(objects),
    "step.yaml": JSON.stringify({ ...experimentFormat, steps: [{ sleep: "1s" }], ...step }),
  });
  const notes: string[] = [];
  const options = { file: [`${home.path}/app.yaml`], tour: `${home.path}/step.yaml`, workers: 3, service };
  return { ...await readPlan(options, system, (line) => notes.push(line)), notes };
}

confinedTest("a plan creates Services first, and takes a Service's traffic from the tour if that has any", async () => {
  const step = { traffic: [{ service: "api", rate: "5rps" }] };
  const { objects, traffic, notes } = await planWith(step, "virtual time", ["web", "api"]);
  assert.deepEqual(objects.map(({ object }) => object.kind), ["Service", "Service", "Deployment", "Deployment"]);
  assert.partialDeepStrictEqual(traffic, [{ target: "web", rate: 20, path: undefined }, { target: "api", rate: 5 }]);
  assert.doesNotMatch(notes.join(), /--service/);
  assert.match((await planWith(step)).notes.join(), /requests go to service\/api; --service chooses others/);
});

confinedTest(
  "the system decides the runtime and the timers, and simulated pods get no step that needs metrics",
  async () => {
    const cases = [
      ["containers", "container", "fast", 1],
      ["simulated pods", "hollow", "fast", 0],
      ["virtual time", "hollow", "upstream", 1],
    ] as const;
    for (const [system, ...expected] of cases) {
      const { request, steps, notes } = await planWith({ cluster: { addons: ["metrics"] } }, system);
      assert.deepEqual([request.runtime, request.timers, steps.length], expected);
      assert.deepEqual(/left out of the tour/.test(notes.join()), system === "simulated pods");
    }
  },
);

confinedTest(
  "a playable tour names only declared objects, those of the cluster, and those that it waits for",
  async () => {
    const notes: string[] = [];
    const check = async (step: object) => requirePlayable(await planWith(step), (line) => notes.push(line));
    await check({
      steps: [{ restart: "deployment/web" }, { delete: "pod/any" }],
      traffic: [{ service: "kubernetes" }],
    });
    await assert.rejects(
      check({ traffic: [{ service: "absent" }] }),
      /there is no service absent in namespace default$/,
    );
    await assert.rejects(check({ steps: [{ restart: "statefulset/web" }] }), /there is no statefulset web/);
    await check({ steps: [{ wait: "deployment/own" }, { restart: "deployment/own" }] });
    assert.match(notes.join(), /^step 1 of the tour waits for the reader/);
  },
);
