import assert from "node:assert/strict";
import { createPodNetwork } from "../../../containers/mod.ts";
import { sandboxSpec, withWorld } from "../../../containers/launch/testing.ts";
import { inOwnNetwork } from "../../../containers/testing/own_network.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { isEgressDenied, serveTcpEgress } from "./tcp_egress.ts";
import { testWith } from "../../../platform/deno/test_tools.ts";

const cluster = { clusterCidr: "10.64.0.0/16", serviceCidr: "10.64.240.0/20", podCidr: "10.64.1.0/24" };
const port = 15_001;

Deno.test("isEgressDenied() denies pods egress to this machine, its links, the cluster's ranges and multicast", () => {
  const closed = ["127.0.0.1", "0.0.0.0", "169.254.169.254", "10.64.1.7", "224.0.0.1", "255.255.255.255"];
  const open = ["10.65.0.1", "192.0.2.1", "169.253.0.1"];
  assert.deepEqual([...closed, ...open].filter((host) => isEgressDenied(host, cluster.clusterCidr)), closed);
});

inOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox"],
    "the rootless relay forwards a pod's outbound connections to their original destination",
    async () => {
      const { network, disk } = createDenoPlatform({ component: "test", logLevel: "error" });
      await withWorld(async (world) => {
        const { launcher, directory } = world;
        const relay = { address: "10.64.1.1", port };
        const pods = createPodNetwork({ ...cluster, relay }, { launcher, disk });
        await pods.setUp();
        const pod = await launcher.runSandbox(
          sandboxSpec(`${directory}/pod`, { network: pods.callsFor("10.64.1.7") }),
        );
        const relaying = await launcher.startRelay({
          directory: `${directory}/relay`,
          port,
          outlet: "../outlet.sock",
          marks: {},
        });
        const server = await network.streams.listen("tcp:127.0.0.1:0", {}, async (client) => {
          const bytes = new Uint8Array(64);
          for (let read = await client.read(bytes); read !== null; read = await client.read(bytes)) {
            await client.write(bytes.slice(0, read));
          }
          await client.write(new TextEncoder().encode("end\n"));
          client.close();
        });
        const asked: string[] = [];
        const dial = (address: string) => {
          asked.push(address);
          return address.endsWith(":81") ? Promise.reject(new Error("nobody")) : network.streams.dial(server.address);
        };
        const outlet = await serveTcpEgress(
          `unix:${directory}/outlet.sock`,
          (host) => host === "198.51.100.9",
          { streams: { ...network.streams, dial } },
        );
        const ask = (address: string, text = "hello") =>
          world.run(`echo ${text} | nc -w 3 ${address}`, { sandboxPid: pod.pid });
        try {
          const answers = await Promise.all(["a", "b", "c"].map((text) => ask("198.51.100.7 80", text)));
          assert.deepEqual(answers.map(({ stdout }) => stdout), ["a\nend\n", "b\nend\n", "c\nend\n"]);
          assert.equal((await ask("198.51.100.8 81")).stdout, "");
          assert.equal((await ask("198.51.100.9 80")).stdout, "");
          assert.deepEqual(asked.sort(), [...new Array(3).fill("tcp:198.51.100.7:80"), "tcp:198.51.100.8:81"]);
        } finally {
          await outlet.close();
          await server.close();
          await launcher.signal([relaying.pid, pod.pid], "SIGKILL");
          await Promise.all([relaying.ended, pod.ended]);
          await pods.tearDown();
        }
      });
    },
  );
});
