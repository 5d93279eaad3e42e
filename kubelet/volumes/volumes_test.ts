import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { Pod, Volume } from "../../api/gen/types.ts";
import type { Disk } from "../../platform/mod.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { volumeRefreshMs, volumeReuseMs } from "../limits.ts";
import { storageEvictionMessage } from "../core/eviction/storage_limits.ts";
import { measureStorage } from "../eviction/pod_storage.ts";
import type { NodeCsi } from "./csi/mod.ts";
import { fakeMounts, readingClient } from "./testing.ts";
import type { VolumeContext, Volumes } from "./types.ts";
import { createVolumes } from "./volumes.ts";

const context: VolumeContext = { podIP: "10.0.0.2", hostIP: "10.0.0.1", nodeName: "n", allocatable: { memory: "1Gi" } };
const root = "/k/pods/u/volumes";

function podOf(volumes: Volume[], spec: Partial<NonNullable<Pod["spec"]>> = {}): Pod {
  return {
    metadata: { name: "p", namespace: "ns", uid: "u", labels: { app: "web" } },
    spec: { containers: [{ name: "c" }], volumes, ...spec },
  };
}

interface Fixture {
  readonly disk: Disk;
  readonly volumes: Volumes;
  readonly mounts: ReturnType<typeof fakeMounts>;
  readonly passed: (ms: number) => Promise<void>;
  setUp(pod: Pod): ReturnType<Volumes["setUp"]>;
  mode(path: string): Promise<string | undefined>;
  text(path: string): Promise<string>;
}

/** Volumes on a simulated disk, where everybody is root. */
async function withVolumes(
  objects: Record<string, unknown>,
  options: { readonly inMemory: boolean },
  body: (fixture: Fixture) => Promise<void>,
): Promise<void> {
  const world = createWorld({ seed: 1 });
  const { disk, clock, timers } = world.host("node").platform;
  const mounts = fakeMounts(disk);
  const client = readingClient(objects);
  const volumes = createVolumes("/k", {
    client,
    disk,
    clock,
    mounts: options.inMemory ? mounts : undefined,
    hasOwners: true,
    localVolumesDirectory: "/copy/volumes",
  });
  await world.complete(
    body({
      disk,
      volumes,
      mounts,
      passed: (ms) => timers.sleep(ms),
      setUp: (pod) => volumes.setUp(pod, { ...context, isForNewSandbox: true }),
      mode: async (path) => (await disk.inspect(path))?.mode.toString(8),
      text: async (path) => fromUtf8(await disk.readFile(path)),
    }),
    2 * volumeRefreshMs,
  );
}

Deno.test("a ConfigMap volume's files get the permissions of defaultMode and of each item's mode", () =>
  withVolumes(
    {
      "configmaps/c": { data: { "run.sh": "echo", plain: "x" }, binaryData: { bin: "AAE=" } },
    },
    { inMemory: false },
    async ({ setUp, mode, text, disk }) => {
      const items = [{ key: "run.sh", path: "bin/run.sh", mode: 0o755 }, { key: "plain", path: "plain" }];
      const found = await setUp(podOf([
        { name: "all", configMap: { name: "c" } },
        { name: "some", configMap: { name: "c", items, defaultMode: 0o400 } },
      ]));
      assert.deepEqual(found.get("all"), { kind: "path", path: `${root}/all`, readOnly: true });
      assert.deepEqual(await disk.list(`${root}/all/..data`), ["bin", "plain", "run.sh"]);
      assert.deepEqual([...await disk.readFile(`${root}/all/bin`)], [0, 1]);
      assert.equal(await mode(`${root}/all/..data/plain`), "644");
      assert.equal(await mode(`${root}/some/..data/bin/run.sh`), "755");
      assert.equal(await mode(`${root}/some/..data/plain`), "400");
      assert.equal(await disk.readLink(`${root}/some/bin`), "..data/bin");
      assert.equal(await text(`${root}/some/bin/run.sh`), "echo");
    },
  ));

Deno.test("a ConfigMap volume is updated atomically through its ..data symlink, and not rewritten if unchanged", () => {
  const objects: Record<string, unknown> = { "configmaps/c": { data: { a: "1", b: "1" } } };
  return withVolumes(objects, { inMemory: false }, async ({ setUp, disk, text, volumes, passed }) => {
    const pod = podOf([{ name: "v", configMap: { name: "c" } }]);
    await setUp(pod);
    const first = await disk.readLink(`${root}/v/..data`);
    assert.match(first, /^\.\.2026_01_01_/);
    await setUp(pod);
    assert.equal(await disk.readLink(`${root}/v/..data`), first);
    assert.equal(volumes.isStale(pod), false);
    await passed(volumeRefreshMs + 1);
    assert.equal(volumes.isStale(pod), true);
    objects["configmaps/c"] = { data: { a: "2", c: "2" } };
    await setUp(pod);
    const second = await disk.readLink(`${root}/v/..data`);
    assert.deepEqual(await disk.list(`${root}/v`), ["..data", second, "a", "c"].sort());
    assert.equal(await text(`${root}/v/a`), "2");
  });
});

Deno.test("recent() reuses a pod's just-prepared volumes, unless a downward API file contains the pod's IP", () =>
  withVolumes({ "configmaps/c": { data: { a: "1" } } }, { inMemory: false }, async ({ setUp, volumes, passed }) => {
    const pod = podOf([{ name: "v", configMap: { name: "c" } }]);
    const items = [{ path: "ip", fieldRef: { fieldPath: "status.podIP" } }];
    assert.equal(volumes.recent(pod), null);
    const found = await setUp(pod);
    assert.equal(volumes.recent(pod), found);
    assert.equal(volumes.recent(podOf([{ name: "v", downwardAPI: { items } }])), null);
    await passed(volumeReuseMs);
    assert.equal(volumes.recent(pod), null);
    await setUp(pod);
    await volumes.unmount("u");
    assert.equal(volumes.recent(pod), null);
  }));

Deno.test("plain ConfigMap files written by an earlier kubelet release are converted to symlinks into ..data", () =>
  withVolumes({ "configmaps/c": { data: { a: "1" } } }, { inMemory: false }, async ({ setUp, disk, text }) => {
    const paths = ["a", "dir/deep/a", "dir/b"];
    await disk.mkdir(`${root}/v/dir/deep`);
    for (const path of paths) await disk.writeFileAtomic(`${root}/v/${path}`, utf8("old"));
    await setUp(podOf([{ name: "v", configMap: { name: "c", items: paths.map((path) => ({ key: "a", path })) } }]));
    for (const name of ["a", "dir"]) assert.equal(await disk.readLink(`${root}/v/${name}`), `..data/${name}`);
    for (const path of paths) assert.equal(await text(`${root}/v/${path}`), "1");
  }));

for (const hasLink of [true, false]) {
  Deno.test(`a ConfigMap volume ${hasLink ? "with" : "without"} its ..data symlink keeps what the kubelet did not write`, () =>
    withVolumes({ "configmaps/c": { data: { a: "1" } } }, { inMemory: false }, async ({ setUp, disk, text }) => {
      const pod = podOf([{ name: "v", configMap: { name: "c" } }]);
      await setUp(pod);
      for (const name of ["sub", "..sub"]) {
        await disk.mkdir(`${root}/v/${name}`);
        await disk.writeFileAtomic(`${root}/v/${name}/file`, utf8("kept"));
      }
      await disk.link("sub", `${root}/v/link`);
      if (!hasLink) await disk.remove(`${root}/v/..data`);
      await setUp(pod);
      const current = await disk.readLink(`${root}/v/..data`);
      assert.deepEqual(await disk.list(`${root}/v`), [current, "..data", "..sub", "a", "link", "sub"]);
      assert.deepEqual([await text(`${root}/v/a`), await text(`${root}/v/sub/file`)], ["1", "kept"]);
    }));
}

Deno.test("volume setup fails with the name of a missing ConfigMap, Secret or key, unless it is optional", () =>
  withVolumes({ "secrets/s": { data: { k: "dg==" } } }, { inMemory: false }, async ({ setUp, disk }) => {
    const failing = (volume: Omit<Volume, "name">) => assert.rejects(setUp(podOf([{ name: "v", ...volume }])), Error);
    await assert.rejects(setUp(podOf([{ name: "v", configMap: { name: "none" } }])), {
      name: "VolumeError",
      volume: "v",
      message: 'configmap "none" not found',
    });
    await failing({ secret: { secretName: "s", items: [{ key: "other", path: "x" }] } });
    await failing({ secret: { secretName: "s", items: [{ key: "k", path: "../x" }] } });
    await setUp(podOf([{ name: "v", configMap: { name: "none", optional: true } }]));
    assert.deepEqual(await disk.list(`${root}/v/..data`), []);
  }));

Deno.test("fsGroup makes an emptyDir group-writable, and Secret and token files group-readable", () =>
  withVolumes({ "secrets/s": { data: { k: "dg==" } } }, { inMemory: false }, async ({ setUp, disk, mode }) => {
    const serviceAccountToken = { path: "token", expirationSeconds: 3600 };
    await setUp(podOf([
      { name: "e", emptyDir: {} },
      { name: "s", secret: { secretName: "s", defaultMode: 0o400 } },
      { name: "t", projected: { sources: [{ serviceAccountToken }] } },
    ], { securityContext: { fsGroup: 2000, runAsUser: 1000 } }));
    assert.equal(await mode(`${root}/e`), "2777");
    assert.equal((await disk.inspect(`${root}/e`))?.gid, 2000);
    assert.equal(await mode(`${root}/s/..data/k`), "440");
    const token = await disk.inspect(`${root}/t/..data/token`);
    assert.deepEqual([token?.mode.toString(8), token?.uid, token?.gid], ["640", 1000, 2000]);
  }));

Deno.test("an emptyDir is created once with mode 777, and later setups keep a container's changes to it", () =>
  withVolumes({}, { inMemory: false }, async ({ setUp, disk, mode, volumes }) => {
    const pod = podOf([{ name: "e", emptyDir: {} }]);
    await setUp(pod);
    assert.equal(await mode(`${root}/e`), "777");
    await disk.setMode(`${root}/e`, 0o700);
    await disk.mkdir(`${root}/e/deep`);
    await disk.writeFileAtomic(`${root}/e/deep/big`, new Uint8Array(3000));
    const limited = (sizeLimit: string) => podOf([{ name: "e", emptyDir: { sizeLimit } }]);
    const used = await measureStorage(pod, { runtime: {}, volumes });
    assert.equal(storageEvictionMessage(limited("3k"), used), null);
    assert.equal(storageEvictionMessage(limited("2k"), used), 'Usage of EmptyDir volume "e" exceeds the limit "2k". ');
    await disk.remove(`${root}/e/deep`, { recursive: true });
    await disk.writeFileAtomic(`${root}/e/data`, utf8("x"));
    await setUp(pod);
    assert.equal(await mode(`${root}/e`), "700");
    assert.deepEqual(await disk.list(`${root}/e`), ["data"]);
  }));

Deno.test("memory-backed volumes are mounted once, sized by their limits, and unmounted before their directory is removed", () =>
  withVolumes({ "secrets/s": { data: { k: "dg==" } } }, { inMemory: true }, async (fixture) => {
    const { setUp, mounts, volumes, disk } = fixture;
    const pod = podOf([
      { name: "all", emptyDir: { medium: "Memory" } },
      { name: "small", emptyDir: { medium: "Memory", sizeLimit: "1Mi" } },
      { name: "s", secret: { secretName: "s" } },
      { name: "disk", emptyDir: {} },
    ]);
    await setUp(pod);
    await setUp(pod);
    assert.deepEqual([...mounts.mounted.keys()], [`${root}/all`, `${root}/small`, `${root}/s`]);
    assert.deepEqual([mounts.mounted.get(`${root}/all`), mounts.mounted.get(`${root}/small`)], [2 ** 30, 2 ** 20]);
    await volumes.tearDown("u");
    assert.equal(mounts.mounted.size, 0);
    assert.equal(await disk.inspect("/k/pods/u"), null);
    await volumes.tearDown("u");
  }));

Deno.test("a hostPath volume is checked against its type, and created only for the OrCreate types", () =>
  withVolumes({}, { inMemory: false }, async ({ setUp, disk, mode }) => {
    await disk.mkdir("/data");
    const at = (path: string, type?: string) =>
      setUp(podOf([{ name: "h", hostPath: { path, ...(type === undefined ? {} : { type }) } }]));
    const refusal = (path: string, words: string) => ({
      name: "VolumeError",
      message: `hostPath type check failed: ${path} is not ${words}`,
    });
    await assert.rejects(at("/data/x", "Directory"), refusal("/data/x", "a directory"));
    await assert.rejects(at("/data", "File"), refusal("/data", "a file"));
    await assert.rejects(at("/data", "Socket"), refusal("/data", "a socket file"));
    await assert.rejects(at("/data", "FileOrCreate"), refusal("/data", "a file"));
    await at("/data/made", "DirectoryOrCreate");
    assert.equal(await mode("/data/made"), "755");
    await at("/data/file", "FileOrCreate");
    assert.equal(await mode("/data/file"), "644");
    await disk.link("made", "/data/link");
    await at("/data/link", "Directory");
    await at("/data/untyped");
    assert.equal((await disk.inspect("/data/untyped"))?.kind, "directory");
  }));

Deno.test("subPath() creates missing directories, follows symlinks within the volume, and rejects those that leave it", () =>
  withVolumes({ "configmaps/c": { data: { a: "1" } } }, { inMemory: false }, async ({ setUp, volumes, disk, mode }) => {
    await setUp(podOf([{ name: "e", emptyDir: {} }, { name: "c", configMap: { name: "c" } }]));
    assert.equal(await volumes.subPath(`${root}/e`, "logs/web"), `${root}/e/logs/web`);
    assert.equal(await mode(`${root}/e/logs/web`), "777");
    const stamped = await disk.readLink(`${root}/c/..data`);
    assert.equal(await volumes.subPath(`${root}/c`, "a"), `${root}/c/${stamped}/a`);
    await disk.mkdir("/etc/secret");
    for (const target of ["/etc", "../../../../../etc", "logs/../../c"]) {
      await disk.remove(`${root}/e/out`);
      await disk.link(target, `${root}/e/out`);
      await assert.rejects(volumes.subPath(`${root}/e`, "out"), /leads out of the volume/);
      await assert.rejects(volumes.subPath(`${root}/e`, "out/secret"), /leads out of the volume/);
    }
    await assert.rejects(volumes.subPath(`${root}/e`, "../x"), /must not contain/);
    await assert.rejects(volumes.subPath(`${root}/e`, "/x"), /must not be an absolute path/);
  }));

Deno.test("a bound PVC is mounted from its PersistentVolume's path, and gets the pod's fsGroup", () => {
  const volume = { metadata: { name: "pv" }, spec: { claimRef: { uid: "c1" }, local: { path: "/disks/1" } } };
  const objects: Record<string, unknown> = {
    "persistentvolumeclaims/data": {
      metadata: { uid: "c1" },
      spec: { volumeName: "pv" },
      status: { phase: "Pending" },
    },
    "persistentvolumes/pv": volume,
  };
  return withVolumes(objects, { inMemory: false }, async ({ setUp, disk }) => {
    await disk.mkdir("/disks/1");
    const pod = podOf([{ name: "v", persistentVolumeClaim: { claimName: "data" } }], {
      securityContext: { fsGroup: 7, fsGroupChangePolicy: "OnRootMismatch" },
    });
    await assert.rejects(setUp(pod), { message: "error processing PVC ns/data: PVC is not bound" });
    objects["persistentvolumeclaims/data"] = {
      metadata: { uid: "c1" },
      spec: { volumeName: "pv" },
      status: { phase: "Bound" },
    };
    assert.deepEqual((await setUp(pod)).get("v"), { kind: "path", path: "/disks/1", readOnly: false });
    assert.equal((await disk.inspect("/disks/1"))?.gid, 7);
    await disk.writeFileAtomic("/disks/1/new", utf8(""));
    await setUp(pod);
    assert.equal((await disk.inspect("/disks/1/new"))?.gid, 0, "the root matched: all below stays");
    await setUp({ ...pod, spec: { containers: [], ...pod.spec, securityContext: { fsGroup: 7 } } });
    assert.equal((await disk.inspect("/disks/1/new"))?.mode, 0o600, "a refresh leaves a running pod's files alone");
  });
});

Deno.test("fsGroup changes a local volume neither under a pod that a new kubelet finds, nor for a second pod", () => {
  const objects = {
    "persistentvolumeclaims/data": { metadata: { uid: "c1" }, spec: { volumeName: "pv" }, status: { phase: "Bound" } },
    "persistentvolumes/pv": { metadata: { name: "pv" }, spec: { claimRef: { uid: "c1" }, local: { path: "/disk" } } },
  };
  return withVolumes(objects, { inMemory: false }, async ({ setUp, volumes, disk, mode }) => {
    await disk.mkdir("/disk");
    await disk.writeFileAtomic("/disk/key", utf8(""));
    const first = podOf([{ name: "v", persistentVolumeClaim: { claimName: "data" } }], {
      securityContext: { fsGroup: 7 },
    });
    const withUid = (uid: string) => ({ ...first, metadata: { ...first.metadata, uid } });
    await volumes.setUp(first, context);
    await setUp(withUid("second"));
    assert.equal(await mode("/disk/key"), "600");
    await volumes.release("u");
    await volumes.unmount("second");
    await setUp(withUid("third"));
    assert.equal(await mode("/disk/key"), "660");
  });
});

Deno.test("a ConfigMap's volume keeps the mount points of the volumes below it, and its new subPaths, through an update", () => {
  const objects = { "configmaps/c": { data: { covered: "", file: "", old: "" } as Record<string, string> } };
  return withVolumes(objects, { inMemory: false }, async ({ setUp, volumes, disk, mode }) => {
    const volumeMounts = [
      { name: "outer", mountPath: "/app/" },
      ...["/app/a/b", "/app/a/b/inner", "app//covered", "/application"].map((mountPath) => ({ name: "e", mountPath })),
      { name: "e", mountPath: "/app/file", subPath: "file" },
    ];
    const pod = podOf([{ name: "outer", configMap: { name: "c" } }, { name: "e", emptyDir: {} }], {
      containers: [{ name: "c", volumeMounts }],
      securityContext: { fsGroup: 7 },
    });
    await setUp(pod);
    await volumes.subPath(`${root}/outer`, "sub");
    objects["configmaps/c"].data = { covered: "", file: "" };
    await setUp(pod);
    const names = (await disk.list(`${root}/outer`)).filter((name) => !name.startsWith("..")).sort();
    const kinds = await Promise.all(names.map(async (name) => (await disk.inspect(`${root}/outer/${name}`))?.kind));
    assert.deepEqual([names, kinds], [["a", "covered", "file", "sub"], Array(4).fill("directory")]);
    assert.deepEqual([await mode(`${root}/outer/a/b`), await disk.list(`${root}/outer/a/b`)], ["2755", []]);
  });
});

Deno.test("a running pod's volumes are refreshed right after a kubelet restart, and one failing volume blocks no other", () =>
  withVolumes({}, { inMemory: false }, async ({ volumes, setUp, text }) => {
    const pod = podOf([{ name: "gone", configMap: { name: "gone" } }, {
      name: "api",
      projected: { sources: [{ serviceAccountToken: { path: "token" } }] },
    }]);
    assert.equal(volumes.isStale(pod), false);
    assert.equal(volumes.isStale({ ...pod, status: { podIP: "10.0.0.2" } }), true);
    await assert.rejects(setUp(pod), /configmap "gone" not found/);
    assert.equal(await text(`${root}/api/token`), "token");
  }));

Deno.test("a downward API volume needs an immediate refresh when its pod's annotations change", () =>
  withVolumes({}, { inMemory: false }, async ({ volumes, setUp }) => {
    const pod = podOf([{ name: "own", downwardAPI: {} }]);
    await setUp(pod);
    assert.deepEqual([pod, { ...pod, metadata: { ...pod.metadata, annotations: { a: "b" } } }].map(volumes.isStale), [
      false,
      true,
    ]);
  }));

Deno.test("hostPath /var/log, /var/log/pods and /var/log/containers map to per-node directories; other paths to the host", () =>
  withVolumes({}, { inMemory: false }, async ({ setUp }) => {
    const paths = ["/var/log", "/var/log/pods/", "/var/log/containers", "/var/log/journal", "/var/log/podsy"];
    const found = await setUp(podOf(paths.map((path, index) => ({ name: `v${index}`, hostPath: { path } }))));
    assert.deepEqual(
      [...found.values()].map((volume) => volume.kind === "path" && volume.path),
      ["/k/var-log", "/k/var-log/pods/", "/k/var-log/containers", "/var/log/journal", "/var/log/podsy"],
    );
  }));

Deno.test("an emptyDir becomes a shared mount when a container asks for propagation", () =>
  withVolumes({}, { inMemory: true }, async ({ setUp, mounts }) => {
    const shared: string[] = [];
    mounts.share = async (directory) => void shared.push(directory);
    const volumeMounts = [{ name: "a", mountPath: "/a", mountPropagation: "Bidirectional" }, {
      name: "b",
      mountPath: "/b",
    }];
    const volumes = ["a", "b"].map((name) => ({ name, emptyDir: {} }));
    await setUp(podOf(volumes, { containers: [{ name: "c", volumeMounts }] }));
    assert.deepEqual(shared, [`${root}/a`]);
  }));

Deno.test("a provisioned local volume is mounted from this cluster's directory whatever its PV's path, and is never recreated", () => {
  const objects = {
    "persistentvolumeclaims/data": { metadata: { uid: "c1" }, spec: { volumeName: "pv" }, status: { phase: "Bound" } },
    "persistentvolumes/pv": {
      metadata: { name: "pv", annotations: { "pv.kubernetes.io/provisioned-by": "sauropod.dev/local" } },
      spec: {
        claimRef: { namespace: "ns", name: "data", uid: "c1" },
        hostPath: { path: "/original//volumes/pv", type: "DirectoryOrCreate" },
      },
    },
  };
  return withVolumes(objects, { inMemory: false }, async ({ setUp, disk }) => {
    const pod = podOf([{ name: "v", persistentVolumeClaim: { claimName: "data" } }]);
    const own = { kind: "path", path: "/copy/volumes/pv", readOnly: false };
    await assert.rejects(setUp(pod), /its directory \/copy\/volumes\/pv is missing/);
    assert.equal(await disk.inspect(own.path), null);
    await disk.mkdir(own.path);
    await disk.mkdir("/original/volumes/pv");
    assert.deepEqual((await setUp(pod)).get("v"), own);
    await disk.remove(own.path, { recursive: true });
    await assert.rejects(setUp(pod), /outside this cluster: copy or move them to \/copy\/volumes\/pv/);
  });
});

Deno.test("a pod's claim is set up while the driver has not answered for another of its claims", async () => {
  const names = ["slow", "fast"];
  const objects = Object.fromEntries(names.flatMap((name) => [
    [`persistentvolumeclaims/${name}`, {
      metadata: { uid: name },
      spec: { volumeName: name },
      status: { phase: "Bound" },
    }],
    [`persistentvolumes/${name}`, {
      metadata: { name },
      spec: { csi: { driver: "d" }, claimRef: { namespace: "ns", name, uid: name } },
    }],
  ]));
  const world = createWorld({ seed: 1 });
  const { disk, clock, timers } = world.host("node").platform;
  const published: string[] = [];
  async function setUp({ name }: { readonly name: string }): Promise<string> {
    await timers.sleep(name === "slow" ? 60_000 : 1);
    published.push(name);
    return `/csi/${name}`;
  }
  const csi = { root: "/csi", volumes: { setUp } } as unknown as NodeCsi;
  const volumes = createVolumes("/k", { client: readingClient(objects), disk, clock, hasOwners: false, csi });
  const pod = podOf(names.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })));
  await world.complete(volumes.setUp(pod, context), 600_000);
  assert.deepEqual(published, ["fast", "slow"]);
});
