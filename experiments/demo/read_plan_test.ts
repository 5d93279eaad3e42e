import assert from "node:assert/strict";
import { confinedTest, ScratchHome } from "../../cluster/testing.ts";
import { readPlan } from "./read_plan.ts";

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
