/** Faults that keep pods from running. */
import assert from "node:assert/strict";
import type { Container, Pod } from "../../api/gen/types.ts";
import { pods } from "../../api/resources.ts";
import type { RestClient } from "../../client/types.ts";
import { createRegistry } from "../../containers/mod.ts";
import { runShell } from "../../experiments/engine/subjects/machines.ts";
import { createDenoPlatform, loadArchives } from "../../platform/deno/mod.ts";
import { busyboxArchive } from "../long/busybox_image.ts";
import { type Broken, localCluster, namespace, type Setting, writeTo } from "./setting.ts";

async function createPod(client: RestClient, name: string, container: Omit<Container, "name">, spec = {}) {
  const containers = [{ name: "main", ...container }];
  await client.create<Pod>(pods, { metadata: { name, namespace }, spec: { ...spec, containers } });
}

async function statusesOf(client: RestClient) {
  const { items } = await client.list<Pod>(pods, { namespace });
  return items.map((pod) => pod.status?.containerStatuses?.[0]);
}

async function assertAllReady(client: RestClient): Promise<void> {
  for (const status of await statusesOf(client)) assert.ok(status?.ready, JSON.stringify(status));
}

/** One registry refuses connections, and the packets to another are dropped. */
export async function unreachableRegistry(setting: Setting): Promise<Broken> {
  const [machine, client] = await localCluster(setting);
  const platform = { ...createDenoPlatform({ component: "registry" }), archives: await loadArchives() };
  const handler = await createRegistry(platform, { directory: `${machine.home}/registry` });
  const serve = (port: number) => platform.network.http.serve({ address: `tcp:127.0.0.1:${port}`, handler });
  const refusing = 5001;
  const silent = 5002;
  const first = await serve(refusing);
  setting.cleanUp.adopt(await serve(silent), (server) => server.close());
  const pushed = `localhost:${refusing}/busybox:test`;
  await machine.plain("image", "load", await busyboxArchive(machine.home));
  await machine.plain("image", "tag", "busybox:test", pushed);
  await machine.plain("image", "push", pushed);
  await first.close();
  await runShell(`nft 'add table inet broken; add chain inet broken input { type filter hook input priority 0; };
    add rule inet broken input tcp dport ${silent} drop'`);
  for (const port of [refusing, silent]) {
    const container = { image: `localhost:${port}/busybox:test`, imagePullPolicy: "Always", command: ["sleep", "1d"] };
    for (const replica of [1, 2]) await createPod(client, `pull-${port}-${replica}`, container);
  }
  return {
    async assertBroken() {
      for (const status of await statusesOf(client)) assert.ok(status?.state?.waiting, JSON.stringify(status));
    },
    async heal() {
      setting.cleanUp.adopt(await serve(refusing), (server) => server.close());
      await runShell("nft delete table inet broken");
    },
    write: () => writeTo(client),
    assertRecovered: () => assertAllReady(client),
  };
}

/** One container exits, one fails its liveness probe, and one its readiness probe, until a file appears. */
export async function crashLoop(setting: Setting): Promise<Broken> {
  const [machine, client] = await localCluster(setting);
  await machine.plain("image", "load", await busyboxArchive(machine.home));
  const path = `${machine.home}/flags`;
  await Deno.mkdir(path);
  const spec = { terminationGracePeriodSeconds: 1, volumes: [{ name: "flags", hostPath: { path } }] };
  const common = { image: "busybox:test", volumeMounts: [{ name: "flags", mountPath: "/flags" }] };
  const probe = { exec: { command: ["cat", "/flags/healed"] }, periodSeconds: 1 };
  const containers = {
    exits: { command: ["sh", "-c", "cat /flags/healed && sleep 1d"] },
    killed: { command: ["sleep", "1d"], livenessProbe: probe, readinessProbe: probe },
    unready: { command: ["sleep", "1d"], readinessProbe: probe },
  };
  for (const [name, own] of Object.entries(containers)) await createPod(client, name, { ...common, ...own }, spec);
  return {
    async assertBroken() {
      assert.deepEqual((await statusesOf(client)).map((each) => (each?.restartCount ?? 0) > 0), [true, true, false]);
    },
    heal: () => Deno.writeTextFile(`${path}/healed`, ""),
    write: () => writeTo(client),
    assertRecovered: () => assertAllReady(client),
  };
}
