import assert from "node:assert/strict";
import { crashTestParameter, diskNodeAnnotation, uniqueDiskName } from "../../api/volume_binding.ts";
import { createDisk } from "../../platform/deno/mod.ts";
import { VirtualTime } from "../../platform/testing.ts";
import { NodeDisks, type NodeDisksDeps } from "./disks.ts";
import { fakeMounts, readingClient } from "./testing.ts";

const volume = {
  metadata: { name: "disk", annotations: { [diskNodeAnnotation]: "node", [crashTestParameter]: "true" } },
};

async function makeNode() {
  const directory = await Deno.makeTempDir();
  const disk = createDisk();
  const mounts = fakeMounts(disk);
  const servers = { running: 0, started: 0 };
  const deps: NodeDisksDeps = {
    disk,
    mounts,
    timers: new VirtualTime(),
    nodeName: "node",
    client: readingClient({ "persistentvolumes/disk": volume }),
    reportInUse: async () => {},
    crashTestServers: {
      isServing: async () => servers.running > 0,
      async start({ directory }) {
        servers.running++;
        servers.started++;
        mounts.mounted.set(`${directory}/mount`, undefined);
      },
      stop: async () => void (servers.running = 0),
    },
  };
  return {
    servers,
    mounted: mounts.mounted,
    async startKubelet(more: Partial<NodeDisksDeps> = {}): Promise<NodeDisks> {
      const disks = new NodeDisks(directory, { ...deps, ...more });
      await disks.load();
      return disks;
    },
    [Symbol.asyncDispose]: () => Deno.remove(directory, { recursive: true }),
  };
}

function setUp(disks: NodeDisks, uid: string): Promise<string> {
  return disks.setUp({ metadata: { uid } }, volume, "/backing");
}

Deno.test("NodeDisks serves a volume once for all pods, until the last has gone, also across kubelets", async () => {
  await using node = await makeNode();
  const first = await node.startKubelet();
  assert.equal(await setUp(first, "a"), await setUp(first, "b"));
  const second = await node.startKubelet();
  await second.release("a");
  assert.deepEqual([node.servers, second.inUse()], [{ running: 1, started: 1 }, [uniqueDiskName("disk")]]);
  await second.releaseOrphans(() => false);
  assert.deepEqual([node.servers.running, node.mounted.size, second.inUse()], [0, 0, []]);
});

Deno.test("NodeDisks replaces a server that has outlived its mount, so that no pod gets the bare mount point", async () => {
  await using node = await makeNode();
  const disks = await node.startKubelet();
  await setUp(disks, "a");
  node.mounted.clear();
  assert.ok(node.mounted.has(await setUp(disks, "a")));
  assert.deepEqual(node.servers, { running: 1, started: 2 });
});

Deno.test("NodeDisks refuses a crash-test volume where the runtime cannot mount one", async () => {
  await using node = await makeNode();
  await assert.rejects(setUp(await node.startKubelet({ mounts: undefined }), "a"), /need --runtime container/);
});

Deno.test("NodeDisks does not set up a disk that moved to another node before it was reported as in use", async () => {
  await using node = await makeNode();
  const objects = { "persistentvolumes/disk": volume };
  const moved = {
    metadata: { name: "disk", annotations: { ...volume.metadata.annotations, [diskNodeAnnotation]: "b" } },
  };
  const disks = await node.startKubelet({
    client: readingClient(objects),
    reportInUse: async () => void (objects["persistentvolumes/disk"] = moved),
  });
  await assert.rejects(setUp(disks, "a"), /Multi-Attach error/);
  assert.deepEqual([node.servers.started, disks.inUse()], [0, []]);
});
