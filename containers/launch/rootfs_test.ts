import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import { until } from "../../platform/deno/test_wait.ts";
import { openCgroups } from "../confinement/mod.ts";
import { createDisk } from "../../platform/deno/disk.ts";
import { createTimers } from "../../platform/deno/clock.ts";
import { containerTest, sandboxSpec, showLayers } from "./testing.ts";
import type { MountSpec } from "./types.ts";

function mount(source: string, target: string, change: Partial<MountSpec> = {}): MountSpec {
  const plain = { isFile: false, readOnly: false, recursiveReadOnly: false, propagation: "private" } as const;
  return { source, target, ...plain, ...change };
}

containerTest(
  "a container's program has the ids, capabilities and limits of its spec, and no others",
  async (world) => {
    const status =
      "grep -E '^(Uid|Gid|Groups|CapInh|CapPrm|CapEff|CapBnd|CapAmb|NoNewPrivs):' /proc/self/status | cut -f 2-";
    const rlimits = [{ resource: 7, soft: 512n, hard: 1024n }];
    const asRoot = await world.run(`${status}; ulimit -n; ulimit -Hn`, {
      capabilities: ["CHOWN", "BPF"],
      rlimits,
      oomScoreAdj: 500,
    });
    const own = "0000008000000001";
    deepEqual(asRoot.stdout.split("\n"), [
      "0\t0\t0\t0",
      "0\t0\t0\t0",
      " ",
      "0000000000000000",
      own,
      own,
      own,
      "0000000000000000",
      "0",
      "512",
      "1024",
      "",
    ]);
    const asUser = { uid: 1000, gid: 1001, groups: [5, 2000], noNewPrivileges: true, capabilities: ["CHOWN"] };
    const { stdout } = await world.run(`${status}; echo $(id -u) >/dev/stdout; cat /proc/self/oom_score_adj`, {
      ...asUser,
      oomScoreAdj: 500,
    });
    const none = "0000000000000000";
    deepEqual(stdout.split("\n"), [
      "1000\t1000\t1000\t1000",
      "1001\t1001\t1001\t1001",
      "5 2000 ",
      none,
      none,
      none,
      "0000000000000001",
      none,
      "1",
      "1000",
      "500",
      "",
    ]);
  },
);

containerTest(
  "a container can mount files and directories as writable, read-only or recursively read-only volumes",
  async (world) => {
    const data = `${world.directory}/data`;
    Deno.mkdirSync(`${data}/below`, { recursive: true });
    Deno.writeTextFileSync(`${data}/file`, "text\n");
    const mounts = [
      mount(`${data}/file`, "/etc/made/hosts", { isFile: true }),
      mount(data, "/inner/most", { readOnly: true }),
      mount(data, "/writable"),
      mount(data, "/closed", { readOnly: true, recursiveReadOnly: true }),
      mount(data, "/inner"),
    ];
    const script = "cat /etc/made/hosts; for d in writable inner/most closed closed/below inner/most/below; do " +
      "touch /$d/$(basename $d) 2>/dev/null && echo $d; done; mknod /writable/disk b 254 0; cat /writable/disk";
    await world.withMemoryAt(`${data}/below`, async () => {
      const { stdout, stderr } = await world.run(script, { mounts });
      equal(stdout, "text\nwritable\ninner/most/below\n");
      ok(stderr.includes("can't open '/writable/disk'"));
    });
  },
);

containerTest(
  "an image volume merges the image's layers read-only, and its symlinks cannot reach host files",
  async (world) => {
    await showLayers(world, {});
  },
);

containerTest("mounts propagate between host and container by the volume's propagation mode", async (world) => {
  const data = `${world.directory}/data`;
  Deno.mkdirSync(`${data}/later`, { recursive: true });
  await world.withMemoryAt(data, async () => {
    await new Deno.Command("mount", { args: ["--make-shared", data] }).output(); // as systemd makes all
    Deno.mkdirSync(`${data}/later`);
    Deno.mkdirSync(`${data}/inside`);
    const mounts = [
      mount(data, "/none"),
      mount(data, "/slave", { propagation: "slave" }),
      mount(data, "/shared", { propagation: "shared" }),
    ];
    const script =
      "mount -t tmpfs inside /shared/inside; touch /shared/inside/x; echo ready; read line; ls /none/later /slave/later; umount /shared/inside";
    const spec = world.spec(script, { mounts, stdin: true, privileged: true, capabilities: ["SYS_ADMIN"] });
    const { ended } = await world.launcher.start(spec);
    await until(() => Deno.readTextFileSync(`${spec.directory}/stdout`) === "ready\n");
    deepEqual([...Deno.readDirSync(`${data}/inside`)].map(({ name }) => name), ["x"]);
    await world.withMemoryAt(`${data}/later`, async () => {
      Deno.writeTextFileSync(`${data}/later/seen`, "");
      const stdin = world.launcher.attachStdin(spec.directory).getWriter();
      await stdin.write(new TextEncoder().encode("go on\n"));
      await stdin.close();
      await ended;
    });
    equal(Deno.readTextFileSync(`${spec.directory}/stdout`), "ready\n/none/later:\n\n/slave/later:\nseen\n");
  });
});

containerTest(
  "a container cannot change the machine through /proc, /sys or its root, unless it is privileged",
  async (world) => {
    const script =
      "for f in /proc/sys/kernel/panic /proc/sysrq-trigger /sys/power/state /x; do (: >> $f) 2>/dev/null && echo $f; done; " +
      "wc -c < /proc/keys; ls /sys/firmware | wc -l; ls /dev | wc -l";
    const closed = await world.run(script, { readOnlyRoot: true });
    equal(closed.stdout, "0\n0\n14\n");
    const volumes = { readOnlyRoot: true, writable: ["/etc", "/var/data"] };
    equal(
      (await world.run("cat /etc/passwd; touch /etc/x /var/data/x && ls /etc /var/data; touch /x", volumes)).stdout,
      "root:x:0:0:root:/root:/bin/sh\n/etc:\npasswd\nx\n\n/var/data:\nx\n",
    );
    const open = (await world.run(script, { privileged: true })).stdout.split("\n");
    ok(open.includes("/proc/sys/kernel/panic") && open.includes("/x"), open.join());
    ok(Number(open.at(-2)) > 20);
    ok((await world.run(script, { unmasked: true })).stdout.includes("/proc/sys/kernel/panic"));
  },
);

containerTest(
  "containers use their own PID namespace, their sandbox's, or the host's",
  async (world) => {
    const shared = await world.launcher.runSandbox(sandboxSpec(`${world.directory}/shared`, { sharePid: true }));
    const script = "echo $$; [ -d /proc/$$ ] && ls -A /proc/1/root | wc -l";
    const change = { sandboxPid: shared.pid, capabilities: ["SYS_PTRACE", "DAC_OVERRIDE"] };
    const { stdout } = await world.run(script, { ...change, pidNamespace: "sandbox" });
    const [own, files] = stdout.split("\n").map(Number);
    ok(own !== undefined && own > 1 && own < 10, stdout);
    equal(files, 0); // nothing of the machine, though it may trace
    ok(Number((await world.run("ls -d /proc/[0-9]* | wc -l", { pidNamespace: "host" })).stdout) > 5);
    await world.launcher.signal([shared.pid], "SIGKILL");
    await shared.ended;
  },
);

containerTest("a container can read but not change its cgroup limits under /sys/fs/cgroup", async (world) => {
  const platform = { disk: createDisk(), timers: createTimers(), signal: world.launcher.signal };
  const cgroups = await openCgroups(platform, "sauropod-test");
  const group = await cgroups.create("sauropod-test/launch", { memoryLimitBytes: 64 << 20 });
  try {
    const version = group.version ?? 2;
    const file = version === 2 ? "memory.max" : "memory/memory.limit_in_bytes";
    const script = `cat /sys/fs/cgroup/${file}; cat /proc/self/cgroup; touch /sys/fs/cgroup/x`;
    const { stdout, stderr } = await world.run(script, { cgroups: group.directories, cgroupVersion: version });
    ok(stdout.startsWith(`${64 << 20}\n`), stdout);
    ok(/memory:\/$|^0::\/$/m.test(stdout), stdout);
    ok(stderr.includes("Read-only file system"), stderr);
    const cpus = version === 1 ? "cat /sys/fs/cgroup/cpuset/cpuset.cpus" : "true";
    const asUser = { cgroups: group.directories, cgroupVersion: version, uid: 1000 };
    equal((await world.run(`cat /sys/fs/cgroup/${file} && ${cpus}`, asUser)).exitCode, 0);
  } finally {
    await cgroups.removeTree("sauropod-test/launch");
  }
});

containerTest("a container that runs the host's binaries cannot see its /home, /root or /etc/shadow", async (world) => {
  const file = `${world.directory}/private`;
  Deno.writeTextFileSync(file, "");
  const script =
    `ls -d ${file} /etc/shadow /etc/ssl/private /opt /root /home; echo own >/tmp/x; cat /tmp/x; test -w /usr/bin`;
  for (const uid of [0, 1000]) {
    const { stdout, exitCode } = await world.run(["/bin/sh", "-c", script], { root: { kind: "host" }, uid });
    deepEqual({ stdout, exitCode }, { stdout: "own\n", exitCode: 1 });
  }
});

containerTest("root in a container with its own user namespace has no privileges on the host", async (world) => {
  const ids = [[0, 200_000, 65_536]] as const;
  const sandbox = await world.launcher.runSandbox(
    sandboxSpec(`${world.directory}/users`, { users: { uids: ids, gids: ids } }),
  );
  const data = `${world.directory}/data`;
  Deno.mkdirSync(data);
  const change = { sandboxPid: sandbox.pid, hasOwnUsers: true, mounts: [mount(data, "/data")] };
  const script =
    "id -u; stat -c %u /bin / /dev/null /data; touch /data/x /y; echo to >/dev/stdout; cat /proc/self/uid_map";
  const { stdout, stderr } = await world.run(script, change);
  equal(stderr, "");
  equal(stdout.replace(/ +/g, " "), "0\n0\n0\n65534\n0\nto\n 0 200000 65536\n");
  equal(Deno.statSync(`${data}/x`).uid, 0); // through the volume its root is the machine's
  equal(Deno.statSync(`${world.directory}/container-1/upper/y`).uid, 200_000);
  equal((await world.run("id -u >/dev/stdout", { ...change, uid: 1000 })).stdout, "1000\n");
  await showLayers(world, change);

  const spec = world.spec(["sleep", "100"], change);
  const { pid, ended } = await world.launcher.start(spec);
  const session = await world.launcher.exec({
    ...world.spec("id -u >/dev/stdout"),
    pid,
    hasOwnUsers: true,
    uid: 7,
    terminal: null,
    stdin: false,
  });
  deepEqual(
    await Promise.all([session.exitCode, new Response(session.stdout).text(), new Response(session.stderr).text()]),
    [0, "7\n", ""],
  );
  await world.launcher.signal([pid, sandbox.pid], "SIGKILL");
  await Promise.all([ended, sandbox.ended]);
});
