import assert from "node:assert/strict";
import { start } from "../../apiserver/testing.ts";
import { inProcess } from "../integration/in_process.ts";
import { type Api, apiOver, type Loose } from "./api.ts";
import { logs, runOnce, shell } from "./containers.ts";
import { everywhere } from "./definitions.ts";
import { count, gone, waitFor } from "./helpers.ts";
import { discovered, good, infoOf, lifecycle } from "./lifecycle.ts";
import { runPod } from "./pods.ts";
import { runCatalogue } from "./run.ts";
import { runningClock } from "./running_clock.ts";
import { Workload } from "./workload.ts";

/** Gives the same body to every request, and gives up after a few, so that a helper that keeps waiting fails at once. */
function stuckAt(body: Loose): Api {
  let requests = 0;
  return apiOver((_, { method }) => {
    if (++requests > 4) return Promise.reject(new Error("still waiting"));
    return Promise.resolve(Response.json(body, { status: method === "POST" ? 201 : 200 }));
  });
}

Deno.test("conformance helpers that wait do not accept a state other than the wanted one", async () => {
  const pending = { metadata: {}, spec: { containers: [{ image: "web:a" }] }, status: { phase: "Pending" } };
  await assert.rejects(waitFor(stuckAt(pending), "/", ({ status }) => status.phase === "Running"), /still waiting/);
  await assert.rejects(gone(stuckAt(pending), "/"), /still waiting/);
  await assert.rejects(runPod(stuckAt(pending), "n", "p"), /still waiting/);
  await assert.rejects(logs(stuckAt("other text"), "/", "wanted"), /still waiting/);
  await assert.rejects(count(stuckAt({ items: [pending] }), "n", "pods", 2), /still waiting/);
  await assert.rejects(new Workload(stuckAt({ items: [pending] }), "n", "deployments").runs("a"), { actual: "a?" });
  let asked = 0;
  const twoOfThree = () => ++asked > 8 ? Promise.reject(new Error("still waiting")) : Promise.resolve(asked % 3 > 0);
  await assert.rejects(everywhere("all agree", twoOfThree), /still waiting/);
});

Deno.test("conformance helpers fail on a wrong status code, a failed pod and a missing resource", async () => {
  assert.throws(() => good({ code: 200, headers: new Headers(), body: {} }, 201, "create"), /create/);
  await assert.rejects(runOnce(stuckAt({ status: { phase: "Failed" } }), "n", shell("true")), { actual: "Failed" });
  await assert.rejects(discovered(stuckAt({ resources: [] }), infoOf("pods")), /pods has create/);
});

Deno.test("a conformance check that throws fails every test that it covers", async () => {
  const refuse = () => Promise.reject(new Error("unused"));
  const around = { kubectl: { run: refuse, start: refuse }, compact: refuse };
  const api = apiOver((_, { method }) => Promise.resolve(Response.json({}, { status: method === "POST" ? 201 : 200 })));
  const outcomes = await runCatalogue(api, around, ["discovery of groups"]);
  assert.deepEqual(outcomes.map(({ state }) => state), ["failed", "failed"]);
});

Deno.test("the conformance lifecycle fails against a server that loses a write or ignores a selector", async () => {
  await using clock = runningClock();
  await using server = await start({ time: clock.time });
  const send = inProcess(server);
  const dryRun = (path: string) => `${path}${path.includes("?") ? "&" : "?"}dryRun=All`;
  const faults: [request: RegExp, change: (path: string) => string, failure: RegExp][] = [
    [/^POST .*ingresses$/, dryRun, /get: /],
    [/^PATCH .*life-[^/?]*$/, dryRun, /the patch of .* is lost/],
    [/^PUT .*life-[^/]*$/, dryRun, /the update of .* is lost/],
    [/^PATCH .*status$/, dryRun, /the patch of .*status is lost/],
    [/^PUT .*status$/, dryRun, /the update of .*status is lost/],
    [/^DELETE .*labelSelector/, dryRun, /nothing holds many-/],
    [/^DELETE .*labelSelector/, (path) => path.replace(/\?.*/, ""), /the object that the selector spares/],
  ];
  for (const [i, [request, change, failure]] of faults.entries()) {
    const api = apiOver((path, init) => send(request.test(`${init.method} ${path}`) ? change(path) : path, init));
    good(await api.call("POST", "/api/v1/namespaces", { metadata: { name: `n${i}` } }), 201, "namespace");
    await assert.rejects(lifecycle(api, `n${i}`, infoOf("ingresses")), failure);
  }
});
