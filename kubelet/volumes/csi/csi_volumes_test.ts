import assert from "node:assert/strict";
import type { CSIDriverSpec, PersistentVolumeSpec } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { utf8 } from "../../../base/bytes.ts";
import type { RestClient } from "../../../client/mod.ts";
import { attachmentName } from "../../../platform/csi/mod.ts";
import { grpcCode, GrpcError } from "../../../platform/grpc/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { podOf } from "../../testing.ts";
import { readingClient } from "../testing.ts";
import { createTokens } from "../tokens.ts";
import { publishPlugins } from "./announce.ts";
import { CsiVolumes } from "./csi_volumes.ts";
import type { Plugin } from "./plugins.ts";
import { appliesFsGroup, inlineVolume, type VolumeUse } from "./publish.ts";
import { PublishedVolumeStore } from "./records.ts";

const csi = { driver: "d.io", volumeHandle: "h" };
const uniqueName = "kubernetes.io/csi/d.io^h";

/** The CSI volumes of a node, with an API and a driver that record what they are sent. */
function setUp(driver: CSIDriverSpec) {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("node");
  const objects: Record<string, unknown> = {
    "csidrivers/d.io": { spec: { attachRequired: false, ...driver } },
    "nodes/node": {},
    "persistentvolumeclaims/claim": {},
    "persistentvolumes/v": { spec: { capacity: { storage: "2Ki" } } },
  };
  const patches: unknown[] = [];
  const client = {
    ...readingClient(objects),
    async patch({ resource }, { name }, _type, body) {
      patches.push(body);
      return objects[`${resource}/${name}`];
    },
  } as RestClient;
  const calls: string[] = [];
  const requests: Record<string, unknown> = {};
  const failures: Record<string, number> = {};
  const plugin = {
    name: "d.io",
    nodeId: "id",
    maxVolumes: 0,
    topology: {},
    root: "/driver",
    can: (ability) => ability !== "mountGroup",
    async call(method: string, request: unknown) {
      const name = method.replace(/Node|Volume/g, "");
      calls.push(name);
      requests[name] = request;
      if (failures[name] !== undefined) throw new GrpcError(failures[name], "refused");
      return {};
    },
  } as Plugin;
  const events: string[] = [];
  const records = new PublishedVolumeStore(platform.disk, "/records");
  const volumes = new CsiVolumes({
    ...platform,
    nodeName: "node",
    root: "/k",
    hasOwners: true,
    client,
    records,
    plugins: { named: () => plugin },
    recordEvent: (_pod, _type, reason) => events.push(reason),
    signal: new AbortController().signal,
  });
  const tokens = createTokens(client, platform.clock);
  const mount = (pod: string, more: PersistentVolumeSpec = {}, readOnly = false) =>
    volumes.setUp({
      pod: podOf(pod),
      name: "v",
      spec: { csi, claimRef: { name: "claim" }, accessModes: ["ReadWriteOnce"], ...more },
      readOnly,
      tokens,
    });
  const mountInline = (pod: string) => volumes.setUp({ ...inlineVolume(podOf(pod), "v", csi), tokens });
  async function maintain(...pods: string[]): Promise<void> {
    await volumes.maintain((uid) => pods.includes(uid), []);
    await platform.timers.sleep(1_000);
  }
  return {
    ...platform,
    world,
    objects,
    patches,
    client,
    plugin,
    calls,
    requests,
    failures,
    events,
    records,
    volumes,
    mount,
    mountInline,
    maintain,
  };
}

function test(name: string, driver: CSIDriverSpec, body: (fixture: ReturnType<typeof setUp>) => Promise<void>): void {
  Deno.test(name, async () => {
    const fixture = setUp(driver);
    await fixture.world.complete(body(fixture), 600_000);
  });
}

test("a shared CSI volume is staged for its first pod and unstaged after its last", {}, async (it) => {
  assert.equal(await it.mount("a"), "/k/pods/a/volumes/kubernetes.io~csi/v/mount");
  await it.mount("a");
  await it.mount("b");
  await assert.rejects(it.mount("c", { accessModes: ["ReadWriteOncePod"] }), /in use by another pod/);
  await assert.rejects(it.mountInline("c"), /"Ephemeral" not supported/);
  assert.deepEqual(getPath(it.requests, "Publish", "volume_context"), []);
  await it.volumes.release("a");
  await it.maintain("b");
  assert.deepEqual(it.calls.splice(0), ["Stage", "Publish", "Publish", "Unpublish"]);
  assert.deepEqual(await it.disk.list("/k/pods"), ["b"]);
  await it.maintain();
  await it.mount("c", { accessModes: ["ReadWriteOncePod"] });
  assert.deepEqual([it.calls, it.patches, it.events], [["Unpublish", "Unstage", "Stage", "Publish"], [], []]);
});

test("a CSI volume stays on record while its driver fails, even beside a damaged record", {}, async (it) => {
  it.failures["Stage"] = it.failures["Unpublish"] = grpcCode.internal;
  await assert.rejects(it.mount("a"), { step: "MountDevice" });
  await assert.rejects(it.volumes.release("a"), /refused/);
  for (const name of ["bad.json", "other.tmp"]) await it.disk.writeFileAtomic(`/records/${name}`, utf8("{}"));
  const reloaded = new PublishedVolumeStore(it.disk, "/records");
  const damaged: string[] = [];
  await reloaded.load((path) => damaged.push(path));
  assert.deepEqual([reloaded.all().map(({ podUid }) => podUid), damaged], [["a"], ["/records/bad.json"]]);
});

test(
  "a CSI volume waits until the Node and its VolumeAttachment both show it attached",
  { attachRequired: true },
  async (it) => {
    const key = `volumeattachments/${attachmentName(csi, "node")}`;
    const status = { attached: true, attachmentMetadata: { device: "sda" } };
    it.objects[key] = { status };
    it.objects["nodes/node"] = { status: { volumesAttached: [{ name: "other" }] } };
    await assert.rejects(it.mount("a"), { step: "WaitForAttach" });
    it.objects["nodes/node"] = { status: { volumesAttached: [{ name: "other" }, { name: uniqueName }] } };
    for (const attachment of [{ status: { attached: false } }, { status, metadata: { deletionTimestamp: "now" } }]) {
      it.objects[key] = attachment;
      await assert.rejects(it.mount("a"), { step: "WaitForAttach" });
    }
    it.objects[key] = { status };
    await it.mount("a");
    assert.deepEqual(getPath(it.requests, "Stage", "publish_context"), [{ key: "device", value: "sda" }]);
    assert.deepEqual(it.patches.at(-1), { status: { volumesInUse: [uniqueName] } });
    await it.volumes.release("a");
    assert.deepEqual(it.patches.at(-1), { status: { volumesInUse: null } });
  },
);

test("an inline CSI volume is published with the pod's identity, and republished, but never staged", {
  volumeLifecycleModes: ["Ephemeral", "Persistent"],
  podInfoOnMount: true,
  requiresRepublish: true,
  tokenRequests: [{ audience: "vault" }],
}, async (it) => {
  await it.mountInline("a");
  await it.maintain("a");
  assert.deepEqual([it.calls, it.events], [["Publish", "Publish"], []]);
  assert.match(
    JSON.stringify(getPath(it.requests, "Publish", "volume_context")),
    /ephemeral","value":"true".*serviceAccount.tokens.*vault/,
  );
  // A persistent volume with the inline one's name gets another directory, and keeps it.
  assert.match(await it.mount("a"), /other~v\/mount$/);
  assert.match(await it.mount("a"), /other~v\/mount$/);
});

test("a writable CSI volume is expanded when its claim waits for the node", {}, async (it) => {
  await it.mount("a");
  await it.mount("reader", {}, true);
  const inState = (storage: string) => ({ allocatedResourceStatuses: { storage } });
  async function reported(status: object): Promise<unknown[]> {
    it.objects["persistentvolumeclaims/claim"] = { status };
    await it.maintain("a", "reader");
    return [
      ...it.patches.splice(0).map((patch) => getPath(patch, "status", "allocatedResourceStatuses")),
      ...it.events.splice(0),
    ];
  }
  const started = { storage: "NodeResizeInProgress" };
  assert.deepEqual(await reported(inState("ControllerResizeInProgress")), []);
  assert.deepEqual(await reported({ conditions: [{ type: "Other" }] }), []);
  const conditions = [{ type: "Other" }, { type: "FileSystemResizePending" }];
  for (const status of [inState("NodeResizePending"), inState("NodeResizeInProgress"), { conditions }]) {
    assert.deepEqual(await reported(status), [started, null, "FileSystemResizeSuccessful"]);
  }
  it.failures["Expand"] = grpcCode.outOfRange;
  assert.deepEqual(await reported({ conditions }), [
    started,
    { storage: "NodeResizeInfeasible" },
    "FileSystemResizeFailed",
  ]);
});

test("a shared CSI volume is expanded once on a node, also if another node has completed its claim", {}, async (it) => {
  async function expansionsAt(storage: string, accessMode: string, annotations = {}): Promise<number> {
    it.objects["persistentvolumeclaims/claim"] = {
      metadata: { annotations },
      spec: { accessModes: [accessMode] },
      status: { capacity: { storage } },
    };
    for (const pod of ["a", "b"]) await it.mount(pod);
    for (let turn = 0; turn < 2; turn++) await it.maintain("a", "b");
    return it.calls.splice(0).filter((call) => call === "Expand").length;
  }
  assert.equal(await expansionsAt("1Ki", "ReadWriteMany"), 0);
  assert.equal(await expansionsAt("2Ki", "ReadWriteMany"), 1);
  assert.equal(getPath(it.requests["Expand"], "capacity_range", "required_bytes"), 2048);
  const notRequired = { "volume.kubernetes.io/node-expansion-not-required": "true" };
  assert.equal(await expansionsAt("3Ki", "ReadWriteMany", notRequired), 0);
  assert.equal(await expansionsAt("4Ki", "ReadWriteOnce"), 0);
  assert.deepEqual([it.patches, it.events], [[], ["FileSystemResizeSuccessful"]]);
});

test(
  "a node announces its drivers' IDs and limits, unless their topologies collide",
  {},
  async ({ client, plugin, patches }) => {
    await publishPlugins(client, "node", []);
    assert.equal(patches.splice(0).length, 1);
    const limited = { ...plugin, name: "e.io", maxVolumes: 3, topology: { zone: "a" } };
    await publishPlugins(client, "node", [plugin, limited]);
    assert.equal(
      getPath(patches[0], "metadata", "annotations", "csi.volume.kubernetes.io/nodeid"),
      '{"d.io":"id","e.io":"id"}',
    );
    assert.deepEqual(getPath(patches[1], "spec", "drivers"), [
      { name: "d.io", nodeID: "id", topologyKeys: [] },
      { name: "e.io", nodeID: "id", topologyKeys: ["zone"], allocatable: { count: 3 } },
    ]);
    await assert.rejects(
      publishPlugins(client, "node", [limited, { ...plugin, topology: { zone: "b" } }]),
      /collision/,
    );
  },
);

Deno.test("the kubelet applies fsGroup to a writable CSI file system as the driver's policy says", () => {
  const spec = { csi: { ...csi, fsType: "ext4" }, accessModes: ["ReadOnlyMany", "ReadWriteOnce"] };
  const { plugin } = setUp({});
  const applies = (change: Partial<VolumeUse>, driver = plugin) =>
    appliesFsGroup(driver, { spec, terms: {}, readOnly: false, ...change } as VolumeUse);
  assert(applies({}));
  assert(applies({ spec: { csi }, terms: { fsGroupPolicy: "File" } }));
  assert(!applies({}, { ...plugin, can: () => true }));
  assert(!applies({ readOnly: true }));
  assert(!applies({ terms: { fsGroupPolicy: "None" } }));
  for (const change of [{ csi }, { volumeMode: "Block" }, { accessModes: ["ReadWriteMany"] }]) {
    assert(!applies({ spec: { ...spec, ...change } }));
  }
});
