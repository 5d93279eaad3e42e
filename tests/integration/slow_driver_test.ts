/** A call that a CSI driver leaves unanswered delays no call for another volume or node. */
import assert from "node:assert/strict";
import { csiMetadataKeys } from "../../api/csi.ts";
import type { PersistentVolumeClaim, VolumeAttachment } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import * as r from "../../api/resources.ts";
import { settle, start } from "../../apiserver/testing.ts";
import { createRestClient } from "../../client/mod.ts";
import { silentLog, testRandom } from "../../client/testing.ts";
import { startControllerManager } from "../../controllers/mod.ts";
import { type CsiHandlers, csiInProcess, fromPairs, pluginCapability } from "../../platform/csi/mod.ts";
import { StrictDriver } from "../../platform/csi/testing.ts";
import { createMetrics } from "../../platform/metrics.ts";
import { inProcess } from "./in_process.ts";

const day = 86_400_000;

/** @param override gets a promise that is rejected only when the test ends */
async function startWithDriver(override: (unanswered: Promise<never>) => CsiHandlers) {
  const server = await start();
  const { time } = server;
  const client = createRestClient(inProcess(server), { encoding: "json", userAgent: "test" });
  const { promise: unanswered, reject } = Promise.withResolvers<never>();
  unanswered.catch(() => {});
  const usual = new StrictDriver("san", assert.fail).controller();
  const controllers = startControllerManager({
    identity: "cm",
    timers: {
      leaseDurationMs: 3 * day,
      renewDeadlineMs: 2 * day,
      retryPeriodMs: day,
      nodeMonitorPeriodMs: day,
      nodeMonitorGraceMs: day,
      podEvictionMs: day,
    },
    nodeLifecycle: false,
    clusterCaPem: "",
    connectCsi: () => csiInProcess({ ...usual, ...override(unanswered) }),
  }, {
    client,
    platform: { clock: time, timers: time, random: testRandom(1), log: silentLog, metrics: createMetrics() },
  });
  const make = (info: r.ResourceInfo, name: string, fields: object, metadata = {}) =>
    client.create<KubeObject>(info, {
      metadata: { name, ...info.namespaced && { namespace: "default" }, ...metadata },
      ...fields,
    });
  const annotations = { [csiMetadataKeys.controllerSocket]: "/san" };
  await make(r.csiDrivers, "san", { spec: { storageCapacity: true } }, { annotations });
  await make(r.storageClasses, "san", { provisioner: "san", allowVolumeExpansion: true });
  return {
    client,
    make,
    async addNodes(...names: string[]): Promise<void> {
      for (const name of names) {
        await make(r.nodes, name, {}, { labels: { place: name } });
        await make(r.csiNodes, name, { spec: { drivers: [{ name: "san", nodeID: name, topologyKeys: ["place"] }] } });
      }
    },
    claim: (name: string, storage: string) =>
      make(r.persistentVolumeClaims, name, {
        spec: { storageClassName: "san", accessModes: ["ReadWriteMany"], resources: { requests: { storage } } },
      }),
    claimOf: (name: string) => client.get<PersistentVolumeClaim>(r.persistentVolumeClaims, name, "default"),
    async pass(seconds: number): Promise<void> {
      for (let turn = 0; turn < 20 * seconds; turn++) {
        await time.advance(50);
        await settle();
      }
    },
    async [Symbol.asyncDispose](): Promise<void> {
      reject(new Error("the test has ended"));
      await controllers.stop();
      await server[Symbol.asyncDispose]();
    },
  };
}

Deno.test("a claim is provisioned beside many calls that the driver does not answer", async () => {
  let calls = 0;
  await using it = await startWithDriver((unanswered) => ({
    async CreateVolume({ name, capacity_range }) {
      calls++;
      return capacity_range?.required_bytes === 1024 ? await unanswered : { volume: { volume_id: name } };
    },
  }));
  for (let i = 0; i < 30; i++) await it.claim(`slow-${i}`, "1Ki");
  await it.pass(2);
  await it.claim("fast", "2Ki");
  await it.pass(2);
  assert.deepEqual([(await it.claimOf("fast")).status?.phase, calls], ["Bound", 31]);
});

Deno.test("a shared volume is attached to one node while the call for another is not answered", async () => {
  await using it = await startWithDriver((unanswered) => ({
    ControllerPublishVolume: async ({ node_id }) => node_id === "a" ? await unanswered : {},
  }));
  await it.addNodes("a", "b");
  await it.claim("shared", "1Ki");
  await it.pass(1);
  const source = { persistentVolumeName: (await it.claimOf("shared")).spec?.volumeName };
  for (const nodeName of ["a", "b"]) {
    await it.make(r.volumeAttachments, nodeName, { spec: { attacher: "san", nodeName, source } });
    await it.pass(1);
  }
  const { items } = await it.client.list<VolumeAttachment>(r.volumeAttachments);
  assert.deepEqual(items.map(({ status }) => status?.attached === true), [false, true]);
});

Deno.test("the capacity of one node is published although the driver cannot tell that of another", async () => {
  await using it = await startWithDriver(() => ({
    GetPluginCapabilities: async () => ({ capabilities: [{ service: { type: pluginCapability.topology } }] }),
    GetCapacity: async ({ accessible_topology }) =>
      fromPairs(accessible_topology?.segments)["place"] === "a" ? assert.fail("down") : { available_capacity: 1024 },
  }));
  await it.addNodes("a", "b");
  await it.make(r.storageClasses, "later", { provisioner: "san", volumeBindingMode: "WaitForFirstConsumer" });
  await it.pass(1);
  const { items } = await it.client.list<KubeObject & { nodeTopology: unknown }>(r.csiStorageCapacities);
  assert.deepEqual(items.map(({ nodeTopology }) => nodeTopology), [{ matchLabels: { place: "b" } }]);
});

Deno.test("a shared claim tells its nodes whether the driver needs them for its last expansion", async () => {
  await using it = await startWithDriver(() => ({
    ControllerExpandVolume: async ({ capacity_range }) => ({
      node_expansion_required: capacity_range?.required_bytes === 3072,
    }),
  }));
  await it.claim("shared", "1Ki");
  await it.pass(1);
  for (const [storage, expected] of [["2Ki", "true"], ["3Ki", undefined]]) {
    const patch = { spec: { resources: { requests: { storage } } } };
    await it.client.patch(r.persistentVolumeClaims, { name: "shared", namespace: "default" }, "merge", patch);
    await it.pass(1);
    const { metadata } = await it.claimOf("shared");
    assert.equal(metadata?.annotations?.["volume.kubernetes.io/node-expansion-not-required"], expected);
  }
});
