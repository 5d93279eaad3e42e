import { deepStrictEqual as deepEqual, match, rejects, strictEqual as equal } from "node:assert/strict";
import { programPath, testWith } from "../../../platform/deno/test_tools.ts";
import { readNetworkConfig } from "./network.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { openLauncher, sandboxSpec } from "../../launch/testing.ts";
import { inOwnNetwork } from "../../testing/own_network.ts";
import { createCniNetwork } from "./mod.ts";

/** Debian's package containernetworking-plugins. */
const pluginDirectory = "/usr/lib/cni";

async function ran(program: string, ...args: string[]): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(program, { args }).output();
  const text = new TextDecoder().decode(stdout);
  if (!success) throw new Error(`${program} ${args.join(" ")}: ${text}${new TextDecoder().decode(stderr)}`);
  return text;
}

inOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox", `${pluginDirectory}/bridge`],
    "CniNetwork connects a sandbox with Debian's CNI plug-ins, detects breakage, and tears everything down",
    async () => {
      const directory = await Deno.makeTempDir({ prefix: "cni-" });
      const platform = createDenoPlatform({ component: "test", logLevel: "error" });
      const launcher = openLauncher(directory);
      const configDirectory = `${directory}/net.d`;
      const leases = `${directory}/leases`;
      const ipam = { type: "host-local", subnet: "10.22.0.0/24", dataDir: leases, routes: [{ dst: "0.0.0.0/0" }] };
      const bridge = { type: "bridge", bridge: "cni-test0", isGateway: true, ipam };
      const write = (value: unknown) =>
        Deno.writeTextFile(`${configDirectory}/10-test.conflist`, JSON.stringify(value));
      const list = { cniVersion: "1.0.0", name: "pods", plugins: [bridge, { type: "tuning" }, { type: "portmap" }] };
      const plugins = createCniNetwork({ configDirectory, pluginDirectories: ["/nowhere", pluginDirectory] }, platform);
      const { pid, ended } = await launcher.runSandbox(sandboxSpec(`${directory}/sandbox`));
      const sandbox = { id: "c0ffee", pid, directory: `${directory}/sandbox`, args: { K8S_POD_NAME: "web" } };
      try {
        await Deno.mkdir(configDirectory);
        await rejects(plugins.connect(sandbox), /There is no CNI configuration in .*net\.d/);
        await write({ ...list, plugins: [{ ...bridge, bridge: "cni-test1", ipam: { ...ipam, subnet: "10.22" } }] });
        await rejects(plugins.connect(sandbox), /CNI plug-in bridge of network pods \(ADD\): .*10\.22/);
        await write(list);
        equal(await plugins.connect(sandbox), "10.22.0.2");
        await ran(programPath("busybox"), "ping", "-c", "1", "-w", "5", "10.22.0.2");
        equal(await plugins.findFault(sandbox.directory), null);

        await ran("nsenter", `--net=/proc/${pid}/ns/net`, "ip", "address", "del", "10.22.0.2/24", "dev", "eth0");
        match(await plugins.findFault(sandbox.directory) ?? "", /CNI plug-in bridge of network pods \(CHECK\)/);

        // The pod is disconnected with the configuration that connected it, though that file has gone.
        await Deno.remove(configDirectory, { recursive: true });
        await plugins.disconnect(sandbox.directory);
        await plugins.disconnect(sandbox.directory);
        const left = [...Deno.readDirSync(`${leases}/pods`)].map(({ name }) => name).filter((name) => /^\d/.test(name));
        deepEqual(left, []);
        equal(await ran("ip", "-o", "link", "show", "type", "veth"), "");
      } finally {
        await launcher.signal([pid], "SIGKILL");
        await ended;
        await Deno.remove(directory, { recursive: true });
      }
    },
  );
});

Deno.test("readNetworkConfig() reads UTF-16 with Windows line ends, and names another encoding as the cause", async () => {
  const text = '\ufeff{\r\n"cniVersion": "1.0.0", "name": "net", "type": "bridge"\r\n}';
  const read = (bytes: Uint8Array) =>
    readNetworkConfig({ configDirectory: "/net.d", pluginDirectories: ["/bin"] }, {
      list: () => Promise.resolve(["10-net.conf"]),
      readFile: () => Promise.resolve(bytes),
      stat: () => Promise.resolve({ size: 1, isDirectory: false }),
    });
  const utf16 = new Uint8Array(Uint16Array.from(text, (each) => each.charCodeAt(0)).buffer);
  equal((await read(utf16)).name, "net");
  await rejects(read(Uint8Array.of(0x7b, 0xe9, 0x7d)), /10-net.conf is refused: line 1: not in UTF-8/);
});
