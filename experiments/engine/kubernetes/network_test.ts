import assert from "node:assert/strict";
import { addition, applyFaultChange, cutLink, linksBetween, noFaults } from "../../../cluster/host/faults/mod.ts";
import { findFuseProblem } from "../../../cluster/host/volumes/mod.ts";
import { findNamespaceObstacle } from "../../../cluster/host/runtime/mod.ts";
import { cliPlatform } from "../../../cluster/mod.ts";
import { maxControlPlanes } from "../../../cluster/model/mod.ts";
import { type Command, findOnPath } from "../../../cluster/system/mod.ts";
import { skipIf } from "../../../platform/deno/test_tools.ts";
import { defaultCluster } from "../experiment_file/read.ts";
import { expectedCluster } from "../plan/check.ts";
import { faultWith } from "../run/testing.ts";
import { MemberDisks } from "./disks.ts";
import { networkPrograms, startProgramNetwork } from "./network.ts";
import { isProgramKind } from "./programs.ts";

const hasPrograms = Deno.build.os === "linux" &&
  !(await Promise.all(networkPrograms.map((each) => findOnPath(each)))).includes(null);
const obstacle = hasPrograms ? await findNamespaceObstacle() : "needs iproute2 and util-linux";

function tableOf(fields: Parameters<typeof faultWith>[0]) {
  return applyFaultChange(noFaults, addition([faultWith(fields)]), 0);
}

async function outputOf({ program, args }: Command): Promise<string> {
  return new TextDecoder().decode((await new Deno.Command(program, { args: [...args] }).output()).stdout).trim();
}

const pair = ["a", "b"].map((name, number) => ({ name, kind: "store", number } as const));

async function scene(stack: AsyncDisposableStack, instances: Parameters<typeof startProgramNetwork>[0] = pair) {
  const directory = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
  await Deno.mkdir(`${directory}/run`);
  const platform = cliPlatform();
  const network = stack.use(await startProgramNetwork(instances, directory, platform));
  return { directory, platform, network };
}

Deno.test({
  ...skipIf(obstacle, "a program has its own host name, and a cut drops its packets in that direction only"),
  async fn() {
    await using stack = new AsyncDisposableStack();
    const { network } = await scene(stack);
    assert.equal(await outputOf(network.commandOn("b", { program: "hostname", args: [] })), "b");
    // The kernel counts a datagram that arrives at a closed port, so no listener is needed.
    const send = (from: string, to: string) =>
      outputOf(
        network.commandOn(from, {
          program: "bash",
          args: ["-c", `echo >/dev/udp/${network.addressOf(to, "api").host}/9`],
        }),
      );
    const arrivals = async (at: string) => {
      const counters = await outputOf(network.commandOn(at, { program: "cat", args: ["/proc/net/snmp"] }));
      return Number(/^Udp: \d+ (\d+)/m.exec(counters)?.[1]);
    };
    const exchange = async () => {
      await Promise.all([send("a", "b"), send("b", "a")]);
      return { a: await arrivals("a"), b: await arrivals("b") };
    };
    assert.deepEqual(await exchange(), { a: 1, b: 1 });
    await network.enforce(tableOf({ links: [{ from: "a", to: "b", ...cutLink }] }));
    assert.deepEqual(await exchange(), { a: 2, b: 1 });
    await network.enforce(tableOf({ outages: [{ scope: "component", name: "a", state: "off" }] }));
    assert.deepEqual(await exchange(), { a: 2, b: 1 });
    await network.enforce(noFaults);
    assert.deepEqual(await exchange(), { a: 3, b: 2 });
  },
});

Deno.test({
  ...skipIf(
    obstacle ?? (await findFuseProblem())?.says ?? null,
    "a member's disk loses with its power only what was not synced",
  ),
  async fn() {
    await using stack = new AsyncDisposableStack();
    const { directory, platform, network } = await scene(stack);
    const disks = stack.use(new MemberDisks(new Map([["a", "data"]]), directory, network, platform));
    await disks.mountAll();
    const shell = (script: string) => outputOf(network.commandOn("a", { program: "sh", args: ["-c", script] }));
    // A random part of the unsynced blocks survives, and all of so many only by a negligible chance.
    await shell(
      "echo kept >data/synced && sync data/synced && for i in $(seq 60); do echo lost >data/unsynced-$i; done",
    );
    await disks.dropUnsyncedWrites(tableOf({ outages: [{ scope: "component", name: "a", state: "off" }] }));
    assert.equal(await shell("cat data/synced"), "kept");
    assert.ok(Number(await shell("cat data/unsynced-* | wc -l")) < 60);
  },
});

Deno.test({
  ...skipIf(obstacle, "the kernel takes the rules for every link of the largest control plane at once"),
  async fn() {
    await using stack = new AsyncDisposableStack();
    const request = { ...(await defaultCluster()).request, controlPlanes: maxControlPlanes };
    const programs = expectedCluster(request, "kubernetes").instances.filter(({ kind }) =>
      isProgramKind(kind) || kind === "balancer"
    );
    const { network } = await scene(stack, programs);
    const all = (condition: typeof cutLink) => tableOf({ links: linksBetween([programs, programs], condition, true) });
    await assert.doesNotReject(network.enforce(all(cutLink)));
    await assert.doesNotReject(network.enforce(all({ cut: false, lossRate: 0.5, delayMs: 10, jitterMs: 10 })));
  },
});
