import assert from "node:assert/strict";
import { app, probed, service } from "../../../experiments/survey/testing.ts";
import { zonedNodes } from "../../kit/objects.ts";
import { surveyOf } from "./manifests.ts";

Deno.test("a second replica announces the missing probe that the single replica's outage has hidden", async () => {
  const dump = [
    ...zonedNodes(3),
    ...app({ on: ["n0"] }),
    service(),
    ...app({ ...probed, name: "probed", on: ["n0"] }),
    service({ selector: { app: "probed" } }, "probed"),
  ];
  const { findings } = await surveyOf([], { dump });
  assert.deepEqual(Object.fromEntries(findings.map(({ object, patch }) => [object, patch?.nextErrors])), {
    "deployment/web": [{ object: "deployment/web", cause: "no readiness probe" }],
    "deployment/probed": [],
  });
});
