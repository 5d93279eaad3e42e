import assert from "node:assert/strict";
import { createDisk } from "../../platform/deno/mod.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { checkHostPath } from "./host_path.ts";
import { createNodeRoot, openNodeRoot, resolveNodePath } from "./node_root.ts";
import { applyPodFsGroup } from "./ownership.ts";
import { resolveSubPath } from "./sub_path.ts";
import { readingClient } from "./testing.ts";
import { createVolumes } from "./volumes.ts";

Deno.test("createNodeRoot() does not write through symlinks that were planted in the node's root directory", async () => {
  const directory = await Deno.realPath(await Deno.makeTempDir());
  const outside = `${directory}/outside`;
  try {
    await Deno.mkdir(outside, { mode: 0o700 });
    for (const name of ["etc", "tmp", "var"]) {
      await Deno.mkdir(`${directory}/${name}`);
      await Deno.symlink(outside, `${directory}/${name}/${name}`);
      await createNodeRoot(createDisk(), `${directory}/${name}`, "worker-1");
      assert.deepEqual([[...Deno.readDirSync(outside)], (await Deno.stat(outside)).mode], [[], 0o40700], name);
    }
    await Deno.mkdir(`${directory}/root/etc`, { recursive: true });
    await Deno.symlink(`${outside}/file`, `${directory}/root/etc/hostname.new`);
    await createNodeRoot(createDisk(), `${directory}/root`, "worker-1");
    assert.deepEqual([...Deno.readDirSync(outside)], []);
    assert.equal(await Deno.readTextFile(`${directory}/root/etc/hostname`), "worker-1\n");
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("a symlink in a host directory mounted into a node resolves inside the node, and read-only mounts stay unwritten", async () => {
  const directory = await Deno.realPath(await Deno.makeTempDir());
  const disk = createDisk();
  const host = `${directory}/host`;
  try {
    await Deno.mkdir(host);
    await Deno.symlink("/etc", `${host}/absolute`);
    await Deno.symlink("../../..", `${host}/relative`);
    const mounts = [{ hostPath: host, nodePath: "/var/run/data", readOnly: true }];
    const nodeRoot = await openNodeRoot(disk, `${directory}/root`, { nodeName: "n", mounts });
    const pathOf = async (path: string) => (await resolveNodePath(disk, nodeRoot, path)).path.slice(directory.length);
    const paths = [
      "/run/data/a",
      "/var/run/data",
      "/run/database",
      "/run/data/absolute/x",
      "/run/data/relative",
      "/run/data/../x",
    ];
    assert.deepEqual(await Promise.all(paths.map(pathOf)), [
      "/host/a",
      "/host",
      "/root/run/database",
      "/root/etc/x",
      "/root",
      "/root/run/x",
    ]);

    const { clock } = createWorld({ seed: 1 }).host("node").platform;
    const volumes = createVolumes(`${directory}/k`, {
      client: readingClient({}),
      disk,
      clock,
      hasOwners: false,
      nodeRoot,
    });
    for (const type of ["", "DirectoryOrCreate", "FileOrCreate"]) {
      const pod = { spec: { containers: [], volumes: [{ name: "v", hostPath: { path: "/run/data/new", type } }] } };
      await assert.rejects(volumes.setUp(pod, { podIP: "", hostIP: "", nodeName: "n", allocatable: {} }), /read-only/);
    }
    await assert.rejects(volumes.subPath(host, "new", { isImmutable: true }), /read-only/);
    assert.deepEqual(await disk.list(host), ["absolute", "relative"]);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("a PersistentVolume path resolves inside the node's root even if a symlink points out of a mounted host directory", async () => {
  const directory = await Deno.realPath(await Deno.makeTempDir());
  const disk = createDisk();
  const host = `${directory}/host`;
  const nodePath = `${directory}/also-on-the-host`;
  try {
    await Deno.mkdir(host);
    const links = { absolute: "/srv", relative: "..", kernel: "/proc/self/cwd" };
    for (const [name, target] of Object.entries(links)) await Deno.symlink(target, `${host}/${name}`);
    const mounts = [{ hostPath: host, nodePath, readOnly: true }];
    const nodeRoot = await openNodeRoot(disk, `${directory}/root`, { nodeName: "n", mounts });
    const { clock } = createWorld({ seed: 1 }).host("node").platform;
    for (const name of Object.keys(links)) {
      const client = readingClient({
        "persistentvolumeclaims/c": { spec: { volumeName: "pv" }, status: { phase: "Bound" } },
        "persistentvolumes/pv": { spec: { hostPath: { path: `${nodePath}/${name}`, type: "DirectoryOrCreate" } } },
      });
      const volumes = createVolumes(`${directory}/k`, { client, disk, clock, hasOwners: false, nodeRoot });
      const pod = { spec: { containers: [], volumes: [{ name: "v", persistentVolumeClaim: { claimName: "c" } }] } };
      const volume = (await volumes.setUp(pod, { podIP: "", hostIP: "", nodeName: "n", allocatable: {} })).get("v");
      assert.ok(volume?.kind === "path" && `${volume.path}/`.startsWith(`${directory}/root/`), JSON.stringify(volume));
      // A pod may replace the directory by a link before a container mounts it.
      assert.equal(volume.withoutLinks, true);
    }
    assert.equal(await disk.inspect(nodePath), null);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("symlinks that a pod plants in the node's root cannot redirect hostPath, subPath or fsGroup to host files", async () => {
  const directory = await Deno.realPath(await Deno.makeTempDir());
  const disk = createDisk();
  const host = `${directory}/host`;
  const outside = `${directory}/outside`;
  try {
    for (const path of [host, outside]) await Deno.mkdir(path);
    const mounts = [{ hostPath: host, nodePath: "/mnt/data", readOnly: false }];
    const open = () => openNodeRoot(disk, `${directory}/root`, { nodeName: "n", mounts });
    await open();
    for (const [name, target] of [["mnt", "tmp"], ["opt", "/proc/self/cwd"]] as const) {
      await Deno.remove(`${directory}/root/${name}`, { recursive: true });
      await Deno.symlink(target, `${directory}/root/${name}`);
    }
    const nodeRoot = await open();
    await Deno.remove(`${directory}/root/mnt`);
    assert.equal((await resolveNodePath(disk, nodeRoot, "/mnt/data/x")).entersMount, true);
    assert.equal((await resolveNodePath(disk, nodeRoot, "/opt")).path, `${directory}/root/proc/self/cwd`);

    const planted = `${host}/planted`;
    await Deno.symlink(outside, planted);
    const options = { withoutLinks: true };
    for (const type of ["DirectoryOrCreate", "FileOrCreate"]) {
      await assert.rejects(checkHostPath(disk, "v", { path: `${planted}/new`, type }, options), /symbolic link/);
    }
    await assert.rejects(resolveSubPath(disk, planted, "new", options), /symbolic link/);
    assert.deepEqual(await disk.list(outside), []);
    await Deno.chmod(outside, 0o700);
    const pod = { spec: { containers: [], securityContext: { fsGroup: Deno.gid() ?? 0 } } };
    await applyPodFsGroup(disk, planted, pod, options);
    assert.equal((await Deno.stat(outside)).mode, 0o40700);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
