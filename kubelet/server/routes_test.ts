import assert from "node:assert/strict";
import type { ContainerState, Pod } from "../../api/gen/types.ts";
import type { RequestContext } from "../../platform/mod.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import type { ContainerRuntime } from "../runtime/types.ts";
import { podOf } from "../testing.ts";
import { createKubeletHandler, type KubeletServerDeps, type PodLookup } from "./server.ts";

/** Returns the status and body with which the kubelet responds to the API server. */
async function get(path: string, view: Partial<PodLookup>, more: object = {}): Promise<string> {
  const { platform } = createWorld({ seed: 1 }).host("node");
  const deps = { ...platform, allowedPeers: ["api"], view: { find: () => undefined, ...view }, ...more };
  const response = await createKubeletHandler(deps as unknown as KubeletServerDeps)(
    new Request(`https://test${path}`),
    { peer: { commonName: "api" } } as RequestContext,
  );
  return `${response.status} ${await response.text()}`;
}

function viewOf(pod: Pod, reachable = true): Partial<PodLookup> {
  return {
    find: () => ({ pod, runtime: { reachable, listContainers: async () => [] } as unknown as ContainerRuntime }),
  };
}

const podIn = (state: ContainerState, lastState: ContainerState = {}) =>
  podOf("p", {}, { status: { podIP: "127.0.0.1", containerStatuses: [{ name: "c", state, lastState }] } });

Deno.test("each metrics path of the kubelet serves its own report", async () => {
  const usage = { nodeMetrics: () => "node", resourceMetrics: () => "resource", cadvisorMetrics: () => "cadvisor" };
  for (const name of ["node", "resource", "cadvisor", "probes"]) {
    assert.equal(await get(`/metrics/${name}`, {}, { usage, probeMetrics: () => "probes" }), `200 ${name}`);
  }
});

Deno.test("the kubelet says why a container has no log", async () => {
  const log = (state: ContainerState) => get("/containerLogs/n/p/c", viewOf(podIn(state)));
  assert.match(await log({}), /^400 .*ContainerCreating$/);
  assert.match(await log({ waiting: { reason: "ImagePullBackOff" } }), /^400 .*failing to pull image$/);
  assert.match(await log({ terminated: { exitCode: 0 } }), /^400 .*is terminated$/);
});

Deno.test("port-forward needs a known pod with a reachable address", async () => {
  assert.match(await get("/portForward/n/p", {}), /^404/);
  assert.match(await get("/portForward/n/p", viewOf(podOf("p"))), /^500/);
  assert.match(await get("/portForward/n/p", viewOf(podIn({}), false)), /^500/);
  assert.match(await get("/portForward/n/p", viewOf(podIn({}))), /^400 an upgrade/);
});

Deno.test("a component's current and previous logs are ranges of time in one file", async () => {
  const at = (second: number) => `1970-01-01T00:00:0${second}Z`;
  const last = { terminated: { exitCode: 1, startedAt: at(1), finishedAt: at(2) } };
  const log = (path: string, pod = podIn({ running: { startedAt: at(5) } }, last)) =>
    get(`/containerLogs/n/p/${path}`, {
      findComponent: () => ({
        pod,
        openLog({ fromMs, untilMs, isRunning }) {
          throw new Error(`opened ${fromMs} ${untilMs} ${isRunning()}`);
        },
      }),
    });
  await assert.rejects(log("c"), /opened 5000 Infinity true/);
  await assert.rejects(log("c?previous=true"), /opened 1000 3000 false/);
  await assert.rejects(log("c", podIn({}, last)), /opened 1000 Infinity false/);
  assert.match(await log("c?previous=true", podIn({})), /^400 previous/);
  assert.match(await log("other"), /^404/);
});
