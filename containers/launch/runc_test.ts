/** The same description given to runc and to us: what a program sees must be the same. */
import { deepStrictEqual as deepEqual, ok } from "node:assert/strict";
import { programPath } from "../../platform/deno/test_tools.ts";
import { runByRunc } from "./test_runc.ts";
import { containerTest } from "./testing.ts";
import type { ContainerSpec } from "./types.ts";

const setcap = "/usr/sbin/setcap";

/** This script prints the facts about its container that are compared, one on each line. */
const script = `
echo "ids $(id -u) $(id -g) $(id -G), in $(pwd), umask $(umask), host $(hostname), $$"
env | grep -v ^MACHINE_ | sort
echo "the shell's $(grep ^CapPrm /proc/$$/status)"
grep -E '^(Groups|Cap|NoNewPrivs|Seccomp:|SigBlk|Threads)' /proc/self/status
sed 's/  */ /g' /proc/self/limits | cut -d ' ' -f 2-6
ls -l /dev | awk '{ print $1, $3, $4, $5, $NF }'
cut -d ' ' -f 5 /proc/self/mountinfo | grep -vE '^/dev/(full|null|random|tty|urandom|zero)$|cgroup' | sort -u
for n in net ipc uts pid mnt cgroup user; do [ $(readlink /proc/self/ns/$n) = $(eval echo \\$MACHINE_$n) ] && echo "the machine's $n"; done
cat /proc/self/cgroup | cut -d : -f 3 | sort -u
for f in /proc/sys/kernel/panic /proc/keys /sys/power/state /data/file; do (: >> $f) 2>/dev/null && echo "writes to $f"; done
cat /proc/keys /proc/timer_list | wc -c; ls /proc/acpi /sys/firmware | wc -l
ls -d /proc/self/fd/*; tty
`;

const machine = Deno.build.os !== "linux" ? {} : Object.fromEntries(
  ["net", "ipc", "uts", "pid", "mnt", "cgroup", "user"].map((
    kind,
  ) => [`MACHINE_${kind}`, Deno.readLinkSync(`/proc/self/ns/${kind}`)]),
);

const cases: Readonly<Record<string, Partial<ContainerSpec>>> = {
  "root": {},
  "a user with groups, limits and no way to more privileges": {
    uid: 1000,
    gid: 1001,
    groups: [5, 2000],
    noNewPrivileges: true,
    capabilities: ["CHOWN", "NET_BIND_SERVICE"],
    rlimits: [{ resource: 7, soft: 100n, hard: 200n }],
  },
  "a user who starts a program with a file capability, and has no way to more privileges": {
    argv: ["/data/sh", "-c", script],
    uid: 1000,
    noNewPrivileges: true,
  },
  "a read-only root": { readOnlyRoot: true, cwd: "/etc", capabilities: [] },
  "a read-only root that lacks the working directory": { readOnlyRoot: true, cwd: "/srv/new" },
};

for (const [name, change] of Object.entries(cases)) {
  containerTest(
    `a program sees what it sees under runc: ${name}`,
    async (world) => {
      const data = `${world.directory}/data`;
      Deno.mkdirSync(data);
      Deno.writeTextFileSync(`${data}/file`, "");
      Deno.copyFileSync(programPath("busybox"), `${data}/sh`);
      ok(new Deno.Command(setcap, { args: ["cap_net_bind_service=+p", `${data}/sh`] }).outputSync().success);
      const mount = { source: data, target: "/data", isFile: false, readOnly: true, recursiveReadOnly: false } as const;
      const spec = world.spec(script, {
        mounts: [{ ...mount, propagation: "private" }],
        env: { PATH: "/nothing/here:/bin", HOME: "/home", ...machine },
        ...change,
      });
      // runc comes second, because it creates the working directory in the layer itself.
      const ours = await world.run(spec.argv, spec);
      const theirs = await runByRunc(world, spec);
      const seenByUs = (ours.stdout + ours.stderr).split("\n");
      const seenByThem = theirs.split("\n");
      ok(seenByThem.length > 50, theirs);
      deepEqual(
        {
          ours: seenByUs.filter((line) => !seenByThem.includes(line)),
          theirs: seenByThem.filter((line) => !seenByUs.includes(line)),
        },
        { ours: [], theirs: [] },
      );
    },
    {},
    ["runc", setcap],
  );
}

containerTest(
  "as under runc, a user other than root starts a program that only root may execute",
  async (world) => {
    const program = `${world.directory}/busybox/echo`;
    await Deno.copyFile(programPath("busybox"), program);
    await Deno.chmod(program, 0o744);
    const spec = world.spec(["/echo", "ran"], { uid: 1000, gid: 1000, noNewPrivileges: false });
    deepEqual([(await world.run(spec.argv, spec)).stdout, await runByRunc(world, spec)], ["ran\n", "ran\n"]);
  },
  {},
  ["runc"],
);
