import {
  deepStrictEqual as deepEqual,
  match,
  notStrictEqual as notEqual,
  ok,
  strictEqual as equal,
} from "node:assert/strict";
import { createTimers } from "../../platform/deno/clock.ts";
import { createDisk } from "../../platform/deno/disk.ts";
import { cgroupMounts } from "../confinement/cgroups/hierarchies.ts";
import { openCgroups } from "../confinement/mod.ts";
import { containerTest, sandboxSpec, type TestWorld } from "./testing.ts";
import type { ContainerSpec } from "./types.ts";

const names = ["full", "null", "random", "tty", "urandom", "zero"];

/** As `stat -c %d:%i` prints it. */
function hostInode(path: string): string {
  const { dev, ino } = Deno.statSync(path);
  return `${dev}:${ino}`;
}

/** The output of a command run in a new container, without input. */
async function execOutput(world: TestWorld, script: string, change: Partial<ContainerSpec> = {}): Promise<string> {
  const { pid, ended } = await world.launcher.start(world.spec(["sleep", "100"], change));
  const session = await world.launcher.exec({ ...world.spec(script, change), pid, terminal: null, stdin: false });
  const [stdout] = await Promise.all([new Response(session.stdout).text(), session.stderr.cancel(), session.exitCode]);
  await world.launcher.signal([pid], "SIGKILL");
  await ended;
  return stdout;
}

containerTest("a device node that a container creates cannot be opened, in any writable mount", async (world) => {
  // 1:5 is the zero device.
  const script = "for d in / /dev /dev/shm; do mknod $d/made c 1 5 && head -c 1 $d/made | wc -c; done";
  const { stdout, stderr } = await world.run(script);
  equal(stdout, "0\n0\n0\n");
  equal(stderr.match(/Permission denied/g)?.length, 3);
});

for (const privileged of [false, true]) {
  containerTest(
    `a container's device nodes and stdin are not the host's (privileged: ${privileged})`,
    async (world) => {
      const paths = [...names.map((name) => `/dev/${name}`), "/dev/stdin"];
      const script = `stat -L -c %d:%i ${paths.join(" ")}`;
      const ofHost = paths.slice(0, -1).map(hostInode);
      const outputs = [
        (await world.run(script, { privileged })).stdout,
        await execOutput(world, script, { privileged }),
      ];
      for (const output of outputs) {
        const inodes = output.trim().split("\n");
        equal(inodes.length, paths.length);
        deepEqual(inodes.filter((inode) => ofHost.includes(inode)), []);
      }
      // Safe now: these are not the host's.
      const change = "chmod 600 /dev/full && stat -c %a /dev/full; head -c 3 /dev/zero | wc -c; echo x >/dev/full";
      const { stdout, stderr } = await world.run(change, { privileged });
      equal(stdout, "600\n3\n");
      match(stderr, /No space left/);
      notEqual((Deno.statSync("/dev/full").mode ?? 0) & 0o777, 0o600);
      const terminal = world.spec("tty", { privileged, terminal: true });
      await (await world.launcher.start(terminal)).ended;
      equal(Deno.readTextFileSync(`${terminal.directory}/stdout`), "/dev/pts/0\r\n");
    },
  );
}

containerTest(
  "in a user namespace, where mknod fails, the host's device nodes are mounted read-only",
  async (world) => {
    const ids = [[0, 200_000, 65_536]] as const;
    const users = { uids: ids, gids: ids };
    const sandbox = await world.launcher.runSandbox(sandboxSpec(`${world.directory}/users`, { users }));
    try {
      const script =
        "echo x >/dev/null && grep -E ' /dev/(full|null|u?random|tty|zero) ' /proc/mounts | cut -d ' ' -f 4";
      const { stdout } = await world.run(script, { sandboxPid: sandbox.pid, hasOwnUsers: true });
      const options = stdout.trim().split("\n");
      equal(options.length, names.length);
      ok(options.every((each) => each.startsWith("ro,")), stdout);
    } finally {
      await world.launcher.signal([sandbox.pid], "SIGKILL");
      await sandbox.ended;
    }
  },
);

containerTest("mounts below a volume are nodev, too", async (world) => {
  const data = `${world.directory}/data`;
  Deno.mkdirSync(`${data}/below`, { recursive: true });
  ok(
    (await new Deno.Command("mount", { args: ["-t", "tmpfs", "-o", "dev", "none", `${data}/below`] }).output()).success,
  );
  try {
    const volume = { source: data, target: "/v", isFile: false, readOnly: false, recursiveReadOnly: false } as const;
    const { stderr } = await world.run("mknod /v/below/made c 1 5 && head -c 1 /v/below/made", {
      mounts: [{ ...volume, propagation: "private" }],
    });
    match(stderr, /Permission denied/);
  } finally {
    await world.launcher.unmount(`${data}/below`);
  }
});

/** With `nodev` out of the way, only the cgroup decides. No driver has major 60: an allowed open fails with ENXIO. */
async function checkAllowList(world: TestWorld, cgroup: Pick<ContainerSpec, "cgroups" | "cgroupVersion">) {
  const script = `mount -t tmpfs -o dev none /etc; cd /etc
    try() { mknod n $1 $2 $3; echo "$* $( (: <n) 2>&1 | sed 's/.*: //'), $( (: >n) 2>&1 | sed 's/.*: //')"; rm n; }
    try c 1 5; try b 60 0; try c 60 1; try b 60 1; try b 60 2`;
  const devices = [
    { type: "b", major: 60, minor: 1, readOnly: false },
    { type: "b", major: 60, minor: 2, readOnly: true },
  ] as const;
  const { stdout, stderr } = await world.run(script, { ...cgroup, capabilities: ["MKNOD", "SYS_ADMIN"], devices });
  const refused = "Operation not permitted";
  const allowed = "No such device or address";
  equal(stderr, "");
  deepEqual(stdout.trimEnd().split("\n"), [
    "c 1 5 , ",
    `b 60 0 ${refused}, ${refused}`,
    `c 60 1 ${refused}, ${refused}`,
    `b 60 1 ${allowed}, ${allowed}`,
    `b 60 2 ${allowed}, ${refused}`,
  ]);
}

containerTest("a container's cgroup allows the standard devices and its own, and no others", async (world) => {
  const platform = { disk: createDisk(), timers: createTimers(), signal: world.launcher.signal };
  const cgroups = await openCgroups(platform, "sauropod-test");
  const path = `sauropod-test/devices-${Deno.pid}`;
  const group = await cgroups.create(path, {});
  try {
    await checkAllowList(world, { cgroups: group.directories, cgroupVersion: group.version ?? 2 });
  } finally {
    await cgroups.removeTree(path);
  }
});

const unified = Deno.build.os !== "linux"
  ? undefined
  : cgroupMounts(Deno.readTextFileSync("/proc/self/mountinfo")).find(({ version }) => version === 2);
if (unified !== undefined) {
  containerTest("the cgroup v2 eBPF device filter allows only permitted devices, also on a v1 host", async (world) => {
    const directory = `${unified.at}/sauropod-test-${Deno.pid}`;
    Deno.mkdirSync(directory);
    try {
      await checkAllowList(world, { cgroups: [{ directory, controllers: [] }], cgroupVersion: 2 });
    } finally {
      Deno.removeSync(directory);
    }
  });
}
