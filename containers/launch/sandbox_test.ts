import { match, rejects, strictEqual as equal } from "node:assert/strict";
import { containerTest, sandboxSpec } from "./testing.ts";

containerTest("the containers of a sandbox share one /dev/shm of 64 Mi, and no other sandbox's", async (world) => {
  await world.run("echo shared >/dev/shm/file");
  const script = "cat /dev/shm/file; df -k /dev/shm | awk 'NR > 1 { print $2 }'; grep -c /dev/shm /proc/mounts";
  equal((await world.run(script, { uid: 1000 })).stdout, "shared\n65536\n1\n");
  const other = await world.launcher.runSandbox(sandboxSpec(`${world.directory}/other`));
  try {
    equal((await world.run(script, { sandboxPid: other.pid })).stdout, "65536\n1\n");
  } finally {
    await world.launcher.signal([other.pid], "SIGKILL");
    await other.ended;
  }
});

containerTest("any user of a sandbox may listen on port 80 and ping", async (world) => {
  const script = "httpd -p 80 && cat /proc/sys/net/ipv4/ping_group_range";
  equal((await world.run(script, { uid: 1000, gid: 1000 })).stdout, "0\t2147483647\n");
});

containerTest("a sandbox's own sysctls win over the defaults", async (world) => {
  match((await world.run("httpd -p 80", { uid: 1000 })).stderr, /Permission denied/);
}, { sysctls: { "net.ipv4.ip_unprivileged_port_start": "1024" } });

containerTest(
  "process 1 of a shared PID namespace is /pause, without capabilities or a file of the host",
  async (world) => {
    const script = "cat /proc/1/cmdline /proc/1/comm; readlink /proc/1/exe; grep CapPrm /proc/1/status";
    const { stdout } = await world.run(script, { pidNamespace: "sandbox", capabilities: ["SYS_PTRACE"] });
    match((await world.run("cat /proc/1/maps", { pidNamespace: "sandbox" })).stderr, /Permission denied/);
    equal(stdout, "/pause\0pause\n/memfd:pause (deleted)\nCapPrm:\t0000000000000000\n");
  },
  { sharePid: true },
);

containerTest("the container shim runs from a memfd copy, not from the host's executable", async (world) => {
  const { pid, shimPid, ended } = await world.launcher.start(world.spec(["sleep", "100"], { marks: { MARK: "1" } }));
  equal(Deno.readLinkSync(`/proc/${shimPid}/exe`), "/memfd:sauropod-shim (deleted)");
  equal(Deno.readTextFileSync(`/proc/${shimPid}/environ`), "MARK=1\0");
  await world.launcher.signal([pid], "SIGKILL");
  await ended;
});

containerTest("a sandbox refuses a sysctl that is the host's", async (world) => {
  // These parameters do not exist, so a failing guard changes nothing either.
  const cases = [["vm.absent", {}], ["kernel/absent", {}], ["kernel.shm_absent", { hostIpc: true }]] as const;
  for (const [index, [name, change]] of cases.entries()) {
    const spec = sandboxSpec(`${world.directory}/refused-${index}`, { ...change, sysctls: { [name]: "1" } });
    await rejects(world.launcher.runSandbox(spec), /is in none of the pod's own namespaces/);
  }
});
