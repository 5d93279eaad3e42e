/** The part of network_test.ts that runs in its own network namespace. */
import { ok, rejects, strictEqual as equal } from "node:assert/strict";
import {
  addAddressMessage,
  createBridgeMessage,
  createVethMessage,
  deleteLinkMessage,
  type Link,
  linkUpMessage,
} from "../network/links.ts";
import { sandboxSpec, withWorld } from "./testing.ts";
import type { NetworkCall } from "./types.ts";

function call(side: NetworkCall["side"], label: string, message: Uint8Array): NetworkCall {
  return { side, label, kind: "netlink", family: 0, message };
}

function link(index: number, name: string): Link {
  return { index, name, hardwareAddress: Uint8Array.of(2, 0, 0, 0, 0, index) };
}

function address(last: number) {
  return { address: Uint8Array.of(10, 64, 1, last), bits: 24 };
}

if (import.meta.main) {
  const bridge = link(50, "bridge0");
  const outside = link(51, "outside0");
  const inside = link(52, "eth0");
  const vethCalls = [
    call("host", "connect eth0", createVethMessage(outside, inside, bridge.index)),
    call("host", "switch outside0 on", linkUpMessage(outside.index)),
    call("sandbox", "give eth0 10.64.1.7", addAddressMessage(inside.index, address(7))),
    call("sandbox", "switch eth0 on", linkUpMessage(inside.index)),
  ];
  await withWorld(async (world) => {
    const { launcher, directory } = world;
    await launcher.changeNetwork([
      call("host", "make bridge0", createBridgeMessage(bridge)),
      call("host", "give bridge0 10.64.1.1", addAddressMessage(bridge.index, address(1))),
      call("host", "switch bridge0 on", linkUpMessage(bridge.index)),
    ]);
    const sandbox = await launcher.runSandbox(sandboxSpec(`${directory}/pod`, { network: vethCalls }));
    const ping = ["ping", "-c", "1", "-w", "5", "10.64.1.1"];
    equal((await world.run(ping, { sandboxPid: sandbox.pid })).exitCode, 0);

    // The interface index is in use, so the call fails with its label in the error and leaves no process.
    const second = launcher.runSandbox(sandboxSpec(`${directory}/second`, { network: vethCalls }));
    await rejects(second, { name: "LaunchError", step: "connect eth0", code: "EEXIST" });

    await launcher.changeNetwork([call("host", "remove outside0", deleteLinkMessage(outside.index))]);
    const removal = call("host", "remove outside0", deleteLinkMessage(outside.index));
    await rejects(launcher.changeNetwork([removal]), { step: "remove outside0", code: "ENODEV" });
    await launcher.changeNetwork([{ ...removal, unless: ["ENODEV"] }]);
    await launcher.signal([sandbox.pid], "SIGKILL");
    await sandbox.ended;
    const links = Deno.readTextFileSync("/proc/net/dev");
    ok(links.includes("bridge0") && !links.includes("outside0"));
  });
}
