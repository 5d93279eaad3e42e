import assert from "node:assert/strict";
import { inOwnNetwork } from "../../../containers/testing/own_network.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { testWith } from "../../../platform/deno/test_tools.ts";
import { parseSpec } from "../../directory/mod.ts";
import { workerOf } from "../../model/mod.ts";
import { runCommand } from "../../system/mod.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { clusterNetworkOf, workerNetworkOf } from "./pod_network.ts";

const platform = createDenoPlatform({ component: "test", logLevel: "error" });
const spec = { ...parseSpec(specText("demo"), "spec"), runtime: "container" } as const;

async function shell(script: string): Promise<string> {
  const args = ["-ec", `cd /proc/sys/net/ipv4/conf; ${script}`];
  const { code, stdout, stderr } = await runCommand({ program: "sh", args }, platform);
  assert.equal(code, 0, stderr);
  return stdout;
}

const readSettings = () => shell("grep . */forwarding */accept_redirects");

/** Starts a host at 192.168.SUBNET.2 behind a new link. */
async function startNeighbour(link: string, subnet: number) {
  const args = ["--net", "sh", "-c", "echo; exec cat"];
  const child = new Deno.Command("unshare", { args, stdin: "piped", stdout: "piped" }).spawn();
  for await (const _started of child.stdout) break;
  const run = (script: string) => shell(`nsenter -t ${child.pid} --net bash -c '${script}'`);
  await shell(`ip link add ${link} up type veth peer name eth0 netns ${child.pid}
    ip address add 192.168.${subnet}.1/24 dev ${link}`);
  await run(`ip link set eth0 up; ip address add 192.168.${subnet}.2/24 dev eth0
    ip route add default via 192.168.${subnet}.1`);
  return {
    /** Nothing listens there, so a refusal proves that packets pass both ways. */
    reaches: async (other: number, seconds: number) =>
      /refused/.test(await run(`LC_ALL=C timeout ${seconds} bash -c ": </dev/tcp/192.168.${other}.2/9" 2>&1; true`)),
    async [Symbol.asyncDispose]() {
      await shell(`ip link delete ${link}`);
      await child.stdin.close();
      await child.status;
    },
  };
}

function test(name: string, body: (network: Record<"up" | "down", () => Promise<unknown>>) => Promise<void>): void {
  testWith(["ip", "nsenter"], name, async () => {
    using scratch = new ScratchHome({ "demo/cluster.json": JSON.stringify(spec) });
    const directory = `${scratch.path}/network`;
    await shell("echo 0 | tee */forwarding");
    await body({
      up: async () => (await workerNetworkOf(spec, workerOf(spec, 1), directory, platform))?.setUp(),
      down: async () => (await clusterNetworkOf(spec, directory, platform))?.tearDown(),
    });
  });
}

inOwnNetwork(import.meta.url, () => {
  for (const links of ["lan wan", "lan wan default lo"]) {
    test(`on a host with IP forwarding on ${links}, a cluster enables no other forwarding and restores the sysctls`, async (network) => {
      await using lan = await startNeighbour("lan", 1);
      await using _wan = await startNeighbour("wan", 2);
      await using guest = await startNeighbour("guest", 3);
      await using similar = await startNeighbour("sp-office", 4);
      await shell(`for link in ${links}; do echo 1 >$link/forwarding; done`);
      const before = await readSettings();
      await network.up();
      await network.up();
      const attempts = [lan.reaches(2, 5), guest.reaches(2, 0.3), guest.reaches(4, 0.3), similar.reaches(2, 0.3)];
      assert.deepEqual(await Promise.all(attempts), [true, false, false, false]);
      await network.down();
      assert.equal(await readSettings(), before);
    });
  }

  test("down restores the IP forwarding sysctls that an earlier release's cluster changed, with or without an upgrade", async (network) => {
    await using _similar = await startNeighbour("sp-office", 1);
    const before = await readSettings();
    for (const isUpgraded of [false, true]) {
      await network.up();
      await shell("for link in *; do [ $link = all ] || echo 1 >$link/forwarding; done");
      if (isUpgraded) await network.up();
      await network.down();
      assert.equal(await readSettings(), before);
    }
  });

  test("down leaves IP forwarding enabled where another program enabled it while the cluster ran", async (network) => {
    await using _lan = await startNeighbour("lan", 1);
    for (const [link, expected] of [["lan", "0\n0\n1\n"], ["all", "1\n1\n1\n"]]) {
      await network.up();
      await shell(`echo 1 >${link}/forwarding`);
      await network.down();
      assert.equal(await shell("cat all/forwarding default/forwarding lan/forwarding"), expected);
    }
  });
});
