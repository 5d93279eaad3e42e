import assert from "node:assert/strict";
import { controllerNames, isControllerEnabled } from "./controller_names.ts";

Deno.test("isControllerEnabled() follows kube-controller-manager's list syntax, with aliases", () => {
  const enabled = (...selection: string[]) =>
    ["deployment", "job"].filter((name) => isControllerEnabled(name, selection));
  assert.deepEqual(enabled("*"), ["deployment", "job"]);
  assert.deepEqual(enabled("*", "-deployment-controller"), ["job"]);
  assert.deepEqual(enabled("job-controller"), ["job"]);
  assert.deepEqual(enabled("-job"), []);
  assert.deepEqual(enabled("job", "-job-controller"), ["job"]);
  assert.ok(controllerNames.includes("garbagecollector"));
});
