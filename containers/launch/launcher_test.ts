import { deepStrictEqual as deepEqual, rejects, strictEqual as equal } from "node:assert/strict";
import { until } from "../../platform/deno/test_wait.ts";
import { containerTest, openLauncher, sandboxSpec } from "./testing.ts";
import type { MountSpec } from "./types.ts";

containerTest(
  "Launcher.start runs a program from layers, with isolated files, processes and hostname",
  async (world) => {
    const script = "echo $$ $(hostname) $(id -u) $(pwd); ls /; ls -d /proc/1 /proc/2*; echo no >&2; exit 7";
    deepEqual(await world.run(script, { cwd: "/made/for/it" }), {
      exitCode: 7,
      stdout: "1 web-0 0 /made/for/it\nbin\ndev\netc\nmade\nproc\nsys\n/proc/1\n",
      stderr: "ls: /proc/2*: No such file or directory\nno\n",
    });
  },
);

containerTest("Launcher.state is 128 + the signal that ended a container, and null while it runs", async (world) => {
  const spec = world.spec(["sleep", "100"]);
  const { pid, ended } = await world.launcher.start(spec);
  deepEqual(await world.launcher.state(spec.directory), { pid, exitCode: null });
  await world.launcher.signal([pid], "SIGKILL");
  await ended;
  deepEqual(await world.launcher.state(spec.directory), { pid, exitCode: 137 });
  await world.launcher.signal([pid], "SIGTERM");
});

containerTest("Launcher.start reports which step failed", async (world) => {
  const mount: MountSpec = {
    source: "/no/such",
    target: "/x",
    isFile: false,
    readOnly: false,
    recursiveReadOnly: false,
    propagation: "private",
  };
  await rejects(world.run("true", { mounts: [mount] }), {
    name: "LaunchError",
    message: "mount /no/such on /x: ENOENT",
  });
});

containerTest("Launcher.start gives runc's error for a program that cannot be started", async (world) => {
  const messages: Record<string, string> = {
    "nginx": 'exec: "nginx": executable file not found in $PATH',
    "/bin/nginx": 'exec: "/bin/nginx": stat /bin/nginx: no such file or directory',
    "/etc/passwd": 'exec: "/etc/passwd": permission denied',
  };
  for (const [program, message] of Object.entries(messages)) await rejects(world.run([program]), { message });
  equal((await world.run(["true"])).exitCode, 0);
});

containerTest("Launcher.start gives runc's exec error for a script whose interpreter is missing", async (world) => {
  const source = `${world.directory}/script`;
  await Deno.writeTextFile(source, "#!/bin/absent\n", { mode: 0o755 });
  const mounts: MountSpec[] = [
    { source, target: "/bin/script", isFile: true, readOnly: true, recursiveReadOnly: false, propagation: "private" },
  ];
  for (const program of ["/bin/script", "script"]) {
    await rejects(world.run([program], { mounts }), { message: "exec /bin/script: no such file or directory" });
  }
});

containerTest("a container outlives its launcher, and a new one gets its stdin and exit code", async (world) => {
  const module = new URL("test_killed.ts", import.meta.url).pathname;
  const args = ["run", "--allow-all", "--no-check", "--quiet", module, world.directory, String(world.sandboxPid)];
  equal((await new Deno.Command(Deno.execPath(), { args }).output()).signal, "SIGKILL");
  const directory = world.spec("").directory;
  equal((await world.launcher.state(directory)).exitCode, null);
  const stdin = world.launcher.attachStdin(directory).getWriter();
  await stdin.write(new TextEncoder().encode("text\n"));
  await stdin.close();
  let state = await world.launcher.state(directory);
  while (state.exitCode === null) state = await world.launcher.state(directory);
  equal(state.exitCode, 4);
  equal(Deno.readTextFileSync(`${directory}/stdout`), "got text\n");
});

containerTest("a container and a sandbox with endsWithLauncher are killed with their launcher", async (world) => {
  const module = new URL("test_killed.ts", import.meta.url).pathname;
  const args = ["run", "-A", "--no-check", "--quiet", module, world.directory, String(world.sandboxPid), "bound"];
  equal((await new Deno.Command(Deno.execPath(), { args }).output()).signal, "SIGKILL");
  const { directory } = world.spec("");
  await until(async () => (await world.launcher.state(directory)).exitCode === 137);
  const { pid } = await world.launcher.state(`${world.directory}/bound`);
  await until(async () => await Deno.readTextFile(`/proc/${pid}/cmdline`).catch(() => "") === "");
});

containerTest("25 containers start concurrently, and each reports its own exit code", async (world) => {
  const ended = await Promise.all(Array.from({ length: 25 }, (_, index) => world.run(`exit ${index}`)));
  deepEqual(ended.map(({ exitCode }) => exitCode), [...ended.keys()]);
});

containerTest(
  "containers start on a host whose root is the initramfs, which cannot be pivoted from",
  async (world) => {
    const mountinfo = new TextEncoder().encode("1 1 0:2 / / rw - rootfs rootfs rw\n");
    const directory = `${world.directory}/early`;
    const early = openLauncher(directory, (disk) => ({
      ...disk,
      readFile: (path) => path === "/proc/self/mountinfo" ? Promise.resolve(mountinfo) : disk.readFile(path),
    }));
    const sandbox = await early.runSandbox(sandboxSpec(`${directory}/sandbox`));
    const spec = world.spec("ls /.. /proc/1/root/..", { directory: `${directory}/container`, sandboxPid: sandbox.pid });
    await (await early.start(spec)).ended;
    const files = "bin\ndev\netc\nproc\nsys\n";
    equal(Deno.readTextFileSync(`${spec.directory}/stdout`), `/..:\n${files}\n/proc/1/root/..:\n${files}`);
    await early.signal([sandbox.pid], "SIGKILL");
    await sandbox.ended;
  },
);

containerTest("Launcher.start rejects a symlink in the path of a mount that forbids links", async (world) => {
  await Deno.mkdir(`${world.directory}/volume/real`, { recursive: true });
  await Deno.writeTextFile(`${world.directory}/volume/real/key`, "value");
  await Deno.symlink("real", `${world.directory}/volume/swapped`);
  const mount = (name: string): MountSpec => ({
    source: `${world.directory}/volume/${name}/key`,
    target: "/key",
    isFile: true,
    readOnly: false,
    recursiveReadOnly: false,
    propagation: "private",
    withoutLinks: true,
  });
  equal((await world.run("cat /key", { mounts: [mount("real")] })).stdout, "value");
  await rejects(world.run("cat /key", { mounts: [mount("swapped")] }), { name: "LaunchError", code: "ELOOP" });
});
