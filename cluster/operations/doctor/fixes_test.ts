import assert from "node:assert/strict";
import { type FixMachine, type FixOptions, planFixes } from "./fixes.ts";

const ada = { name: "ada", uid: 1001, gid: 1002 };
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

async function commandsFor(
  machine: FixMachine,
  user: typeof ada | null = ada,
  options?: FixOptions,
): Promise<string[]> {
  return (await planFixes(machine, user, options)).flatMap(({ commands }) => commands);
}

Deno.test("`doctor --fix` plans no change on a machine that meets every prerequisite", async () => {
  assert.deepEqual(await commandsFor(machineWith(healthy)), []);
});

const ubuntu = { ...healthy, "/usr/lib/sysctl.d/10-apparmor.conf": `# comment\n${apparmor} = 1\n` };
const profile = "/etc/apparmor.d/sauropod-unshare";

Deno.test("doctor --fix lifts Ubuntu's AppArmor user namespace restriction for one user's copy of unshare, without a sysctl", async () => {
  const [write = "", ...others] = await commandsFor(machineWith({ ...ubuntu, [apparmorPath]: "1\n" }));
  assert.deepEqual(others, [
    `apparmor_parser --replace ${profile} || { rm ${profile}; echo 'Try --system-wide' >&2; exit 1; }`,
    "install -D -o 0 -g 1002 -m 750 /usr/bin/unshare /usr/local/libexec/sauropod/1001/unshare",
  ]);
  const [print = "", target] = write.split(" > ");
  assert.equal(target, profile);
  assert.equal(
    new TextDecoder().decode((await new Deno.Command("sh", { args: ["-c", print] }).output()).stdout),
    "abi <abi/4.0>,\nprofile sauropod-unshare /usr/local/libexec/sauropod/*/unshare flags=(unconfined) {\n  userns,\n}\n",
  );
});

Deno.test("doctor --fix reinstalls the AppArmor exemption only for a new user, or if its profile or binary is missing", async () => {
  const copy = (owner: string) => ({ [`/usr/local/libexec/sauropod/${owner}/unshare`]: "" });
  const count = async (files: Record<string, string>) =>
    (await planFixes(machineWith({ ...ubuntu, ...files }), ada)).length;
  for (const owner of ["1001", "all"]) assert.equal(await count({ [profile]: "", ...copy(owner) }), 0);
  for (const files of [{ [profile]: "" }, copy("1001"), { [profile]: "", ...copy("1003") }]) {
    assert.equal(await count(files), 1);
  }
});

Deno.test("doctor --fix installs the AppArmor-exempt unshare binary for all users when root names no user", async () => {
  assert.match((await commandsFor(machineWith(ubuntu), null)).at(-1) ?? "", /-g 0 -m 755 .*\/all\/unshare$/);
});

Deno.test("doctor --fix --system-wide persistently disables Ubuntu's user namespace restriction, even if off until reboot", async () => {
  const planned = (files: Record<string, string>) =>
    commandsFor(machineWith({ ...ubuntu, ...files }), ada, { systemWide: true });
  const file = `/etc/sysctl.d/zz-sauropod-${apparmor}.conf`;
  const commands = ["mkdir -p /etc/sysctl.d", `echo '${apparmor} = 0' > ${file}`, `echo 0 > ${apparmorPath}`];
  assert.deepEqual(await planned({ [apparmorPath]: "1\n" }), commands);
  assert.deepEqual(await planned({}), commands);
  const lifted = { [file]: `${apparmor} = 0\n` };
  assert.deepEqual(await planned(lifted), []);
  assert.deepEqual(await commandsFor(machineWith({ ...ubuntu, ...lifted })), []);
});

Deno.test("doctor --fix lowers ip_unprivileged_port_start to 80 only on request, and never raises it", async () => {
  const name = "net.ipv4.ip_unprivileged_port_start";
  const path = "/proc/sys/net/ipv4/ip_unprivileged_port_start";
  const file = `/etc/sysctl.d/zz-sauropod-${name}.conf`;
  const planned = (files: Record<string, string>) =>
    commandsFor(machineWith({ ...healthy, ...files }), ada, { lowPorts: true });
  const setting = (
    port: number,
  ) => ["mkdir -p /etc/sysctl.d", `echo '${name} = ${port}' > ${file}`, `echo ${port} > ${path}`];
  assert.deepEqual(await commandsFor(machineWith({ ...healthy, [path]: "1024\n" })), []);
  assert.deepEqual(await planned({ [path]: "1024\n" }), setting(80));
  assert.deepEqual(await planned({ [path]: "53\n" }), setting(53));
  assert.deepEqual(await planned({ [path]: "80\n", [file]: `${name} = 80\n` }), []);
});

Deno.test("doctor --fix allocates subordinate IDs that no other user has, and preserves a last line without a newline", async () => {
  const files = { ...healthy, "/etc/subuid": "bob:165536:65536\neve:100000:65536", "/etc/subgid": "" };
  assert.deepEqual(await commandsFor(machineWith(files, ["apt-get"])), [
    "echo >> /etc/subuid",
    "echo ada:231072:65536 >> /etc/subuid",
    "echo ada:100000:65536 >> /etc/subgid",
    "apt-get install -y uidmap",
  ]);
});

Deno.test("doctor --fix enables lingering under systemd, and treats the user name as literal text", async () => {
  const machine = machineWith(healthy);
  const commands = await commandsFor(machine, { ...ada, name: "a'$(b)" });
  assert.equal(commands.at(-1), "loginctl enable-linger 'a'\\''$(b)'");
  assert.doesNotMatch(
    (await commandsFor({ ...machine, hasSystemd: false }, { name: "b", uid: 1, gid: 1 })).join(),
    /linger/,
  );
});
