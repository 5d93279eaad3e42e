/** Images and volumes choose paths that the launcher follows with all its privileges. */
import { deepStrictEqual as deepEqual, rejects, strictEqual as equal } from "node:assert/strict";
import { containerTest, type TestWorld } from "./testing.ts";
import type { ContainerSpec, MountSpec } from "./types.ts";

/** It belongs to the sandbox's UTS namespace: a stand-in for the settings of the host beside it. */
const setting = "sys/kernel/domainname";
const printIfWritable = (path: string) => `if (: >>${path}) 2>/dev/null; then echo writable; fi`;

function volume(source: string, target: string, isFile = false): MountSpec {
  return { source, target, isFile, readOnly: false, recursiveReadOnly: false, propagation: "private" };
}

/** A new directory with these symbolic links, by their paths in it. */
function withLinks({ directory }: TestWorld, links: Readonly<Record<string, string>>): string {
  const root = Deno.makeTempDirSync({ dir: directory });
  for (const [path, target] of Object.entries(links)) {
    Deno.mkdirSync(`${root}/${path}`.replace(/\/[^/]*$/, ""), { recursive: true });
    Deno.symlinkSync(target, `${root}/${path}`);
  }
  return root;
}

function imageWith(world: TestWorld, layer: string): ContainerSpec["root"] {
  return { kind: "layers", lower: [layer, `${world.directory}/busybox`] };
}

containerTest("an image whose /proc, /sys or /dev is a symbolic link is refused", async (world) => {
  for (const name of ["proc", "sys", "dev"]) {
    // Once the volume hides the second link, nothing that is mounted at /etc would be masked.
    const root = imageWith(world, withLinks(world, { [name]: "/v/link", "v/link": "/etc" }));
    await rejects(world.run("true", { root, mounts: [volume(withLinks(world, {}), "/v")] }), {
      name: "LaunchError",
      message: new RegExp(`/${name}: .*symbolic link`),
    });
  }
});

containerTest("an image's VOLUME cannot make /proc writable, or hide a volume mounted below it", async (world) => {
  const data = withLinks(world, { link: "nowhere" });
  for (const path of ["/proc", "/proc/sys/kernel", "/alias"]) {
    const { stdout } = await world.run(`${printIfWritable(`/proc/${setting}`)}; ls /data/inner; touch /data/x`, {
      root: imageWith(world, withLinks(world, { alias: "/proc" })),
      readOnlyRoot: true,
      writable: [path, "/data"],
      mounts: [volume(data, "/data/inner")],
    });
    equal(stdout, "link\n", path);
  }
});

containerTest("a volume at /dev with a symlink named null cannot unmask the masked files of /proc", async (world) => {
  const mounts = [volume(withLinks(world, { null: `/proc/${setting}` }), "/dev")];
  const { stdout } = await world.run("stat -c %t:%T /proc/keys", { mounts });
  equal(stdout, "1:3\n");
});

containerTest("a container's cwd, mounts and exec cannot escape through /proc/PID/root", async (world) => {
  // It stands in for a container that is still starting, whose root is the host's.
  const other = world.spec(["sleep", "100"]);
  const { pid, ended } = await world.launcher.start(other);
  const root = imageWith(world, withLinks(world, { "out": "/proc/1/root/etc", "file": "/proc/1/root/etc/made" }));
  const changes: Partial<ContainerSpec>[] = [
    { cwd: "/out" },
    { cwd: "/out/made" },
    { mounts: [volume(withLinks(world, {}), "/out/made")] },
    { mounts: [volume(`${world.directory}/busybox/etc/passwd`, "/file", true)] },
    { readOnlyRoot: true, writable: ["/out/made"] },
  ];
  for (const change of changes) {
    await rejects(world.run("true", { ...change, root, pidNamespace: { of: pid } }), { name: "LaunchError" });
    deepEqual([...Deno.readDirSync(`/proc/${pid}/root/etc`)].map(({ name }) => name), ["passwd"]);
  }
  const command = { ...world.spec("true", { cwd: "/proc/1/root/etc" }), pid, terminal: null, stdin: false };
  await rejects(async () => {
    const session = await world.launcher.exec(command);
    await Promise.all([session.stdout.cancel(), session.stderr.cancel(), session.exitCode]);
  }, { name: "LaunchError", code: "ELOOP" });
  await world.launcher.signal([pid], "SIGKILL");
  await ended;
});

containerTest("symlinks in a volume at /dev redirect neither a TTY resize nor an exec's stdin", async (world) => {
  const scratch = `${world.directory}/scratch`;
  Deno.writeTextFileSync(scratch, "");
  const mounts = [volume(withLinks(world, { "pts/0": scratch, "null": "/proc/self/fd/3" }), "/dev")];
  const { pid, ended } = await world.launcher.start(world.spec(["sleep", "100"], { mounts }));
  await rejects(world.launcher.resizeTerminal(pid, 24, 80), { code: "ELOOP" });
  const command = world.spec(["readlink", "/proc/self/fd/0"]);
  const session = await world.launcher.exec({ ...command, pid, terminal: null, stdin: false });
  const [stdout] = await Promise.all([new Response(session.stdout).text(), session.stderr.cancel(), session.exitCode]);
  equal(stdout, "");
  await world.launcher.signal([pid], "SIGKILL");
  await ended;
});
