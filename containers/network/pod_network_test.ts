import assert from "node:assert/strict";
import { LaunchError, type NetworkCall } from "../launch/types.ts";
import { ipv4Bytes } from "./addresses.ts";
import type { NetworkDeps } from "./cluster_network.ts";
import { flags } from "./netlink.ts";
import { linkForAddress, linkIndexFromName } from "./own_links.ts";
import { createPodNetwork } from "./pod_network.ts";

const config = { clusterCidr: "10.64.0.0/16", podCidr: "10.64.1.0/24", serviceCidr: "10.64.240.0/20" };

/** Records each call that is carried out, as `side: label`. */
function recorder(refuse: (label: string) => string | null = () => null) {
  const seen: string[] = [];
  return {
    seen,
    changeNetwork(calls: readonly NetworkCall[]): Promise<void> {
      for (const { side, label, unless = [] } of calls) {
        const code = refuse(label);
        if (code !== null && !unless.includes(code)) return Promise.reject(new LaunchError(label, code));
        seen.push(`${side}: ${label}`);
      }
      return Promise.resolve();
    },
  };
}

/** /proc without any link. */
const disk: NetworkDeps["disk"] = {
  readFile: () => Promise.resolve(new Uint8Array(0)),
  list: () => Promise.resolve([]),
  open: () => Promise.reject(new Error("nothing is written")),
};
const network = createPodNetwork(config, { launcher: recorder(), disk });

function hex(calls: readonly NetworkCall[], label: string): string {
  const found = calls.find((each) => each.label === label);
  assert.ok(found?.kind === "netlink");
  return found.message.toHex();
}

Deno.test("callsFor() encodes the netlink messages for a pod's veth pair, address and route byte for byte", () => {
  const calls = network.callsFor("10.64.1.7");
  const parts = [
    "84000000 1000 0506 00000000 00000000", // length, RTM_NEWLINK; REQUEST, ACK, EXCL, CREATE
    "00000000 07014000 00000000 00000000", // ifinfomsg: index 0x400107
    "0e00 0300 73702d36342d312d3700 0000", // IFLA_IFNAME sp-64-1-7
    "0a00 0100 0a580a400107 0000", // IFLA_ADDRESS
    "4800 1200 0900 0100 7665746800 000000", // IFLA_LINKINFO: IFLA_INFO_KIND veth
    "3800 0200 3400 0100", // IFLA_INFO_DATA: VETH_INFO_PEER
    "00000000 64000000 00000000 00000000", // ifinfomsg: index 100
    "0900 0300 6574683000 000000", // eth0
    "0a00 0100 0e580a400107 0000",
    "0800 1c00 1e000000", // IFLA_NET_NS_FD 30
  ];
  assert.equal(hex(calls, "connect eth0 to sp-64-1-7"), parts.join("").replaceAll(" ", ""));
  assert.equal(
    hex(calls, "add address 10.64.1.7 to eth0"),
    "28000000140005050000000000000000" + "0220000064000000" +
      "080001000a400107" + "080002000a400107",
  );
  assert.equal(
    hex(calls, "add the default route"),
    "24000000180005050000000000000000" + "02000000fe04000100000000" + "080005000a400101",
  );
});

Deno.test("a node gets the first IP of its pod CIDR, and interface names fit the kernel's 15-character limit", async () => {
  assert.equal(network.nodeAddress, "10.64.1.1");
  const launcher = recorder();
  await createPodNetwork({ ...config, podCidr: "10.250.239.0/24" }, { launcher, disk }).release("10.250.239.254");
  const [, name = ""] = /remove (.*)/.exec(launcher.seen[0] ?? "") ?? [];
  assert.equal(name, "sp-250-239-254");
  assert.ok(name.length <= 15);
});

Deno.test("removing a pod's or node's network interfaces ignores those already gone, and reports every other error", async () => {
  const gone = createPodNetwork(config, { launcher: recorder(() => "ENODEV"), disk });
  await gone.release("10.64.1.7");
  await gone.tearDown();
  const forbidden = createPodNetwork(config, { launcher: recorder(() => "EPERM"), disk });
  await assert.rejects(forbidden.tearDown(), /remove sp-64-1: EPERM/);
});

Deno.test("an invalid pod address is rejected before it reaches the kernel", () => {
  for (const text of ["", "10.64.1", "10.64.1.256", "10.64.1.07", "::1"]) {
    assert.throws(() => network.callsFor(text), RangeError, text);
  }
});

Deno.test("node network setup can be repeated on Linux before 6.2, which refuses to change a bridge that is up", async () => {
  let attempts = 0;
  const launcher = {
    changeNetwork(calls: readonly NetworkCall[]): Promise<void> {
      const call = calls.find(({ label }) => label === "make sp-64-1");
      if (call?.kind !== "netlink") return Promise.resolve();
      const isExclusive = (new DataView(call.message.buffer).getUint16(6, true) & flags.exclusive) !== 0;
      attempts++;
      return recorder(() => isExclusive ? "EEXIST" : "EBUSY").changeNetwork([call]);
    },
  };
  await createPodNetwork(config, { launcher, disk }).setUp();
  assert.equal(attempts, 1);
});

Deno.test("interface names for any /16 fit the length limit and map to unique indexes, and the default range's are unchanged", () => {
  const links = ["10.64.1.7", "172.64.1.7", "10.0.1.1", "192.168.237.254"].map((each) =>
    linkForAddress(ipv4Bytes(each))
  );
  assert.deepEqual(links.map(({ name }) => name), ["sp-64-1-7", "sp-ac40-1-7", "sp-0a00-1", "sp-c0a8-237-254"]);
  assert.deepEqual(links.map(({ name }) => linkIndexFromName(name)), links.map(({ index }) => index));
  assert.equal(new Set(links.map(({ index }) => index).filter((index) => index >= 64 << 16)).size, links.length);
});
