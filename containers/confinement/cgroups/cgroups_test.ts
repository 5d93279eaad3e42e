import { deepStrictEqual as deepEqual, match, ok, rejects, strictEqual as equal } from "node:assert/strict";
import { createDisk } from "../../../platform/deno/disk.ts";
import { createTimers } from "../../../platform/deno/clock.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { cpuQuotaMicros, cpuShares, cpuWeight, hugePageFileSize } from "./conversions.ts";
import { cgroupMounts, componentsCgroup, writeCgroupFile } from "./hierarchies.ts";
import { type Cgroup, type CgroupDeps, CgroupError, openCgroups, podCgroup, qosResources } from "./mod.ts";
import { FakeCgroups, type FakeMachine } from "./testing.ts";

function fakeDeps(fake: FakeCgroups): CgroupDeps {
  return { disk: fake.disk, timers: createTimers(), signal: () => Promise.resolve() };
}

async function onMachine(machine: FakeMachine) {
  const fake = new FakeCgroups(machine);
  return { fake, cgroups: await openCgroups(fakeDeps(fake)) };
}

const all = ["cpuset", "cpu", "io", "memory", "hugetlb", "pids"];
const web = podCgroup({ cluster: "dev", node: "w1", pod: { uid: "7a1f", qosClass: "Burstable" }, container: "c0ffee" });

Deno.test("cpuWeight() maps the minimum, default and maximum of cpu.shares to those of cpu.weight", () => {
  deepEqual([0, 2, 1024, 262_144, 1e9].map(cpuWeight), [1, 1, 100, 10_000, 10_000]);
  for (let shares = 2, last = 0; shares < 262_144; shares += 997) {
    const weight = cpuWeight(shares);
    ok(weight >= last, `${shares}`);
    last = weight;
  }
});

Deno.test("requests and limits become shares and quotas within the kernel's bounds", () => {
  deepEqual([0, 1, 100, 1000, 1e9].map(cpuShares), [2, 2, 102, 1024, 262_144]);
  deepEqual([1, 10, 250, 2000].map(cpuQuotaMicros), [1000, 1000, 25_000, 200_000]);
  deepEqual(["2Mi", "1Gi", "64Ki", "2M", "../x"].map(hugePageFileSize), ["2MB", "1GB", "64KB", null, null]);
});

Deno.test("podCgroup() builds a pod's cgroup path from the cluster, node, QoS class and pod UID", () => {
  equal(web, "sauropod/dev/w1/burstable/pod7a1f/c0ffee");
  const guaranteed = { uid: "1", qosClass: "Guaranteed" } as const;
  equal(podCgroup({ cluster: "dev", node: "w1", pod: guaranteed }), "sauropod/dev/w1/pod1");
  equal(podCgroup({ cluster: "dev" }), "sauropod/dev");
});

Deno.test("qosResources() sums the CPU weight of Burstable pods, and gives BestEffort pods a minimal weight", () => {
  const pod = (qosClass: "Guaranteed" | "Burstable", cpuRequestMillis: number) => ({
    qosClass,
    resources: { cpuRequestMillis },
  });
  const { burstable, besteffort } = qosResources([
    pod("Burstable", 100),
    pod("Burstable", 250),
    pod("Guaranteed", 999),
  ]);
  deepEqual([burstable.cpuRequestMillis, besteffort.cpuRequestMillis], [350, 0]);
});

Deno.test("cgroupMounts() reads each hierarchy once, and paths with spaces", () => {
  const text = "33 32 0:30 / /sys/fs/cg\\040x/cpu rw - cgroup cgroup rw,cpu\n" +
    "99 32 0:30 / /elsewhere rw - cgroup cgroup rw,cpu\n42 32 0:39 / /sys/fs/u rw,relatime shared:1 - cgroup2 cgroup2 rw";
  deepEqual(cgroupMounts(text).map(({ version, at }) => [version, at]), [[1, "/sys/fs/cg x/cpu"], [2, "/sys/fs/u"]]);
});

Deno.test("Cgroups on cgroup v2 delegates controllers, writes limits and disables swap", async () => {
  const { fake, cgroups } = await onMachine({ v2: all, hugePages: ["hugepages-2048kB", "hugepages-1048576kB"] });
  deepEqual([cgroups.version, cgroups.notes], [2, []]);
  const resources = {
    cpuRequestMillis: 500,
    cpuLimitMillis: 1500,
    memoryRequestBytes: 1024,
    memoryLimitBytes: 4096,
    pidsLimit: 10,
    hugePages: { "2Mi": 2_097_152 },
  };
  const group = await cgroups.create(web, { ...resources, memoryProtection: "soft", oomKillsAll: true });
  deepEqual(procsOf(group), [`/sys/fs/cgroup/${web}/cgroup.procs`]);
  const values = Object.fromEntries(
    [...fake.files].filter(([path]) => path.startsWith(`/sys/fs/cgroup/${web}/`))
      .map(([path, value]) => [path.slice(path.lastIndexOf("/") + 1), value]).filter(([, value]) => value !== ""),
  );
  deepEqual(values, {
    "cgroup.controllers": "cpu memory pids hugetlb io",
    "cpu.weight": "59",
    "cpu.max": "150000 100000",
    "memory.max": "4096",
    "memory.low": "1024",
    "memory.swap.max": "0",
    "memory.oom.group": "1",
    "pids.max": "10",
    "hugetlb.2MB.max": "2097152",
    "hugetlb.1GB.max": "0",
  });
  await group.update({});
  deepEqual(fake.files.get(`/sys/fs/cgroup/${web}/memory.max`), "max");
  await cgroups.removeTree("sauropod/dev");
  await cgroups.removeTree("sauropod/dev");
  deepEqual([...fake.directories].filter((each) => each.includes("sauropod")), []);
});

Deno.test("Cgroups.create() writes only the container's own limits for a second container of a pod", async () => {
  const { fake, cgroups } = await onMachine({ v2: all });
  await cgroups.create(web, {});
  fake.commands.length = 0;
  await cgroups.create(`${web}2`, { memoryLimitBytes: 4096 });
  deepEqual(fake.commands.map((each) => each.replace(`${web}2/`, "")), [
    "cpu.weight = 1",
    "memory.max = 4096",
    "memory.swap.max = 0",
  ]);
});

Deno.test("Cgroups.create() recreates parent cgroups that another program removed", async () => {
  const { fake, cgroups } = await onMachine({ v2: all });
  await cgroups.create(web, {});
  await (await openCgroups(fakeDeps(fake))).removeTree("sauropod/dev");
  await cgroups.create(web, { pidsLimit: 5 });
  equal(fake.files.get(`/sys/fs/cgroup/${web}/pids.max`), "5");
});

/** An ordinary user's login has this cgroup where systemd uses cgroup v2 alone. */
const manager = "/user.slice/user-1000.slice/user@1000.service";
const mine = `/sys/fs/cgroup${manager}`;

Deno.test("Cgroups gives an ordinary user only the controllers that systemd has delegated", async () => {
  const own = `${manager}/app.slice/app-term.scope`;
  const processes = new Map([[`/sys/fs/cgroup${own}`, [7]]]);
  const { cgroups } = await onMachine({ v2: ["cpu", "memory", "pids"], own, mine: [mine], processes });
  equal(cgroups.version, 2);
  deepEqual(procsOf(await cgroups.create(web, {})), [`${mine}/${web}/cgroup.procs`]);
  deepEqual(cgroups.notes, [], "nothing is said of hugetlb, which no setting of systemd brings");
});

Deno.test("Cgroups creates pod cgroups in the cluster's delegated systemd unit, even if a parent cgroup is writable", async () => {
  for (const unit of [`${manager}/app.slice/sauropod-dev.scope`, "/system.slice/cluster.service"]) {
    const { cgroups } = await onMachine({ v2: all, own: `${unit}/${componentsCgroup}` });
    deepEqual(procsOf(await cgroups.create(web, {})), [`/sys/fs/cgroup${unit}/${web}/cgroup.procs`]);
  }
});

Deno.test("Cgroups started from a desktop terminal creates limited cgroups under the user's systemd manager", async () => {
  const terminal = `${manager}/app.slice/vte-spawn-1.scope`;
  const processes = new Map([[`/sys/fs/cgroup${terminal}`, [7, 8]], [`${mine}/init.scope`, [3]]]);
  const { fake, cgroups } = await onMachine({ v2: all, own: terminal, mine: [mine], processes });
  const group = await cgroups.create(web, { memoryLimitBytes: 4096, cpuLimitMillis: 500, pidsLimit: 5 });
  for (const file of procsOf(group)) await writeCgroupFile(fake.disk, file, "8");
  deepEqual(await group.pids(), [8]);
  deepEqual(
    ["memory.max", "cpu.max", "pids.max"].map((file) => fake.files.get(`${mine}/${web}/${file}`)),
    ["4096", "50000 100000", "5"],
  );
  // systemd's own are left as they were.
  deepEqual(processes.get(`${mine}/init.scope`), [3]);
  deepEqual(fake.commands.filter((each) => !each.includes("/sauropod/") && !each.includes("subtree_control")), []);
});

Deno.test("Cgroups names a controller that systemd has not delegated, and the setting that delegates it", async () => {
  // As user@.service has it before systemd 250: Delegate=pids memory.
  const machine = { v2: all, delegated: ["pids", "memory"], own: `${manager}/app.slice/run-r1.scope`, mine: [mine] };
  const { fake, cgroups } = await onMachine(machine);
  match(
    cgroups.notes.join("\n"),
    /systemd hands the cgroup controller cpu down to no user here: CPU limits.*Delegate=yes/,
  );
  const { directories } = await cgroups.create(web, { memoryLimitBytes: 4096, cpuLimitMillis: 500 });
  equal(fake.files.get(`${mine}/${web}/memory.max`), "4096");
  equal(fake.files.has(`${mine}/${web}/cpu.max`), false);
  equal(directories.length, 1);
});

Deno.test("Cgroups is unavailable from an ssh session's cgroup, and available inside a systemd user scope", async () => {
  const session = "/user.slice/user-1000.slice/session-3.scope";
  const processes = new Map([[`/sys/fs/cgroup${session}`, [7]]]);
  const { cgroups } = await onMachine({ v2: all, own: session, mine: [mine], processes });
  equal(cgroups.version, null);
  match(cgroups.notes.join(), /systemd user manager/);
  const scope = `${manager}/app.slice/run-r2.scope`;
  const inScope = await onMachine({ v2: all, own: scope, mine: [mine] });
  equal(inScope.cgroups.version, 2);
});

Deno.test("Cgroups in a Delegate=yes service moves its own processes to a child cgroup, and creates containers beside it", async () => {
  const service = "/system.slice/cluster.service";
  const own = `/sys/fs/cgroup${service}`;
  const processes = new Map([[own, [7, 8]]]);
  const { cgroups } = await onMachine({ v2: all, own: service, mine: [own], processes });
  deepEqual([cgroups.version, processes.get(own), processes.get(`${own}/init`)], [2, [], [7, 8]]);
  deepEqual(procsOf(await cgroups.create(web, {})), [`${own}/${web}/cgroup.procs`]);
});

Deno.test("Cgroups without write permission warns that pods run without limits, and its operations become no-ops", async () => {
  const { cgroups } = await onMachine({ v2: all, own: "/user.slice/session-3.scope", mine: [] });
  equal(cgroups.version, null);
  match(cgroups.notes.join(), /pods run without limits.*systemd user manager/);
  const group = await cgroups.create(web, { memoryLimitBytes: 1 });
  deepEqual([procsOf(group), (await group.stats()).memoryUsageBytes, await group.pids()], [[], null, []]);
  await group.kill();
  await cgroups.removeTree("sauropod/dev");
});

Deno.test("Cgroups inside a container moves its processes to a child cgroup, so that the root can delegate controllers", async () => {
  const processes = new Map([["/sys/fs/cgroup", [1, 42]]]);
  const { cgroups } = await onMachine({ v2: all, processes, topIsTrue: false });
  equal(cgroups.version, 2);
  deepEqual(processes.get("/sys/fs/cgroup/init"), [1, 42]);
});

Deno.test("creating a cgroup is refused for a path outside the cluster's own cgroup subtree", async () => {
  const { cgroups } = await onMachine({ v1: ["cpu"] });
  for (const path of ["sauropod/../x", "other", "sauropod//a", "sauropod/."]) {
    await rejects(async () => await cgroups.create(path, {}), CgroupError);
  }
});

/** The machine's own cgroups, when there are some for us. */
const onThisMachine = "cgroups of this machine: a process is counted, limited, killed and leaves nothing";
Deno.test(onThisMachine, async (t) => {
  const root = `sauropod-test-${crypto.randomUUID().slice(0, 8)}`;
  const signal = (pids: readonly number[], name: string): Promise<void> => {
    for (const pid of pids) {
      try {
        Deno.kill(pid, name as Deno.Signal);
      } catch (error) {
        if (!(error instanceof Deno.errors.NotFound)) throw error;
      }
    }
    return Promise.resolve();
  };
  const cgroups = await openCgroups({ disk: createDisk(), timers: createTimers(), signal }, root);
  if (cgroups.version === null) return void await t.step({ name: cgroups.notes.join(". "), ignore: true, fn() {} });
  try {
    const path = `${root}/node/burstable/pod1/main`;
    const group = await cgroups.create(path, { cpuLimitMillis: 500, memoryLimitBytes: 32 * 1024 ** 2, pidsLimit: 20 });
    const join = procsOf(group).map((file) => `echo 0 > ${file}`).join(" && ");
    const child = new Deno.Command("sh", {
      args: ["-c", `${join} && echo in && sleep 60 & wait`],
      stdout: "piped",
    }).spawn();
    const reader = child.stdout.getReader();
    await reader.read();
    equal((await group.pids()).length >= 1, true);
    // The shell's earlier use stays with its former cgroup, so this one counts only once it has gone on to start `sleep`.
    await until(async () => {
      const stats = await group.stats();
      return (stats.cpuNanoseconds ?? 0) > 0 && (stats.memoryUsageBytes ?? 0) > 4096 && (stats.pids ?? 0) > 0;
    }, { description: "the cgroup counts CPU time, memory and processes" });
    await rejects(group.update({ memoryLimitBytes: 4096 }), /Cannot limit the memory of .* to 4096 bytes: it uses \d+/);
    await group.update({ memoryLimitBytes: 64 * 1024 ** 2 });
    await group.update({ memoryLimitBytes: 16 * 1024 ** 2, cpuLimitMillis: 100 });
    await group.update({});
    await group.kill();
    deepEqual(await group.pids(), []);
    await child.status;
    await reader.cancel();

    const small = await cgroups.create(`${root}/node/burstable/pod1/small`, { memoryLimitBytes: 8 * 1024 ** 2 });
    const eat = `${procsOf(small).map((file) => `echo 0 > ${file}`).join(" && ")} && exec tail /dev/zero`;
    const eater = await new Deno.Command("sh", { args: ["-c", eat], stderr: "null" }).output();
    equal(eater.signal, "SIGKILL");
    equal(await small.oomKills(), 1);
  } finally {
    await cgroups.removeTree(root);
  }
  equal(await createDisk().stat(`/sys/fs/cgroup/memory/${root}`), null);
});

function procsOf({ directories }: Cgroup): string[] {
  return directories.map(({ directory }) => `${directory}/cgroup.procs`);
}
