import assert from "node:assert/strict";
import { type FixMachine, planFixes } from "./fixes.ts";

const ada = { name: "ada", uid: 1001 };
const apparmor = "kernel.apparmor_restrict_unprivileged_userns";
const apparmorPath = "/proc/sys/kernel/apparmor_restrict_unprivileged_userns";
const healthy = {
  [apparmorPath]: "0\n",
  "/etc/subuid": "ada:100000:65536\n",
  "/etc/subgid": "1001:100000:65536\n",
  "/var/lib/systemd/linger/ada": "",
};

function machineWith(files: Readonly<Record<string, string>>, programs = ["newuidmap", "newgidmap"]): FixMachine {
  return {
    read: async (path) => files[path] ?? null,
    list: async (directory) =>
      Object.keys(files).filter((path) => path.startsWith(`${directory}/`)).map((path) => path.split("/").at(-1) ?? ""),
    has: async (program) => programs.includes(program),
    hasSystemd: true,
  };
}

async function commandsFor(machine: FixMachine, user = ada): Promise<string[]> {
  return (await planFixes(machine, user)).flatMap(({ commands }) => commands);
}

Deno.test("planFixes() changes nothing on a machine that lacks nothing", async () => {
  assert.deepEqual(await commandsFor(machineWith(healthy)), []);
});

Deno.test("planFixes() lifts Ubuntu's restriction for good, also when `sysctl -w` has lifted it until the reboot", async () => {
  const ubuntu = { ...healthy, "/usr/lib/sysctl.d/10-apparmor.conf": `# comment\n${apparmor} = 1\n` };
  const file = `/etc/sysctl.d/zz-sauropod-${apparmor}.conf`;
  const commands = ["mkdir -p /etc/sysctl.d", `echo '${apparmor} = 0' > ${file}`, `echo 0 > ${apparmorPath}`];
  assert.deepEqual(await commandsFor(machineWith({ ...ubuntu, [apparmorPath]: "1\n" })), commands);
  assert.deepEqual(await commandsFor(machineWith(ubuntu)), commands);
  assert.deepEqual(await commandsFor(machineWith({ ...ubuntu, [file]: `${apparmor} = 0\n` })), []);
});

Deno.test("planFixes() takes ids that no other user has, and keeps a last line without a newline whole", async () => {
  const files = { ...healthy, "/etc/subuid": "bob:165536:65536\neve:100000:65536", "/etc/subgid": "" };
  assert.deepEqual(await commandsFor(machineWith(files, ["apt-get"])), [
    "echo >> /etc/subuid",
    "echo ada:231072:65536 >> /etc/subuid",
    "echo ada:100000:65536 >> /etc/subgid",
    "apt-get install -y uidmap",
  ]);
});

Deno.test("planFixes() enables lingering where there is systemd, and a user's name stays text", async () => {
  const machine = machineWith(healthy);
  const commands = await commandsFor(machine, { name: "a'$(b)", uid: 1001 });
  assert.equal(commands.at(-1), "loginctl enable-linger 'a'\\''$(b)'");
  assert.doesNotMatch((await commandsFor({ ...machine, hasSystemd: false }, { name: "b", uid: 1 })).join(), /linger/);
});
