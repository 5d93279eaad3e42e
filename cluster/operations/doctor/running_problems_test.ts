import assert from "node:assert/strict";
import { leases, nodes } from "../../../api/resources.ts";
import { hostPlatform } from "../../system/mod.ts";
import { stubProperties } from "../../testing.ts";
import { componentOf, FakeCluster, nodeOf, operationTest, threeMachines } from "../testing.ts";
import { type HostProblem, hostProblems } from "./host_problems.ts";

const mebibyte = 1024 ** 2;

/** Returns the causes that one check finds. The disk has room unless `space` says otherwise. */
async function causesOf(
  { spec, status, platform }: FakeCluster,
  check: HostProblem["check"],
  space = {},
): Promise<string> {
  const roomy = { freeBytes: 2048 * mebibyte, freeFiles: 5_000, totalFiles: 10_000 };
  const disk = Object.assign(Object.create(platform.disk), { space: async () => ({ ...roomy, ...space }) });
  // The simulator's certificates are not X.509, so the check of their dates must not find them.
  using _host = stubProperties(Deno, {
    readDir: () => [],
    networkInterfaces: () => [{ address: "a" }, { address: "w" }],
  });
  const problems = await hostProblems(spec, status, { ...platform, disk });
  return problems.filter((each) => each.check === check).map(({ cause, cure }) => `${cause} | ${cure}`).join("\n");
}

operationTest(
  "a disk is full below 16 MiB or 16 inodes, and nearly full only if a node has DiskPressure",
  {},
  async (cluster) => {
    assert.equal(await causesOf(cluster, "disk", { freeBytes: 16 * mebibyte }), "");
    await cluster.api.client.create(nodes, {
      ...nodeOf("worker-1"),
      status: { conditions: [{ type: "DiskPressure", status: "True" }] },
    });
    const cases = [
      [{ freeBytes: 16 * mebibyte - 1, freeFiles: 0 }, /is full \(15 MB.*goes on by itself/],
      [{ freeBytes: 16 * mebibyte }, /nearly full \(16 MB/],
      [{ freeBytes: 16 * mebibyte, freeFiles: 15 }, /is full \(15 inodes/],
      [{ freeFiles: 16 }, /nearly full \(16 inodes/],
      [{ freeBytes: 1024 * mebibyte, freeFiles: 100 }, /^$/],
      [{ freeFiles: 0, totalFiles: 0 }, /^$/],
    ] as const;
    for (const [space, expected] of cases) assert.match(await causesOf(cluster, "disk", space), expected);
  },
);

operationTest("a step of the clock is reported for 20 seconds", {}, async (cluster) => {
  const cases = [
    [-7_200_000, 5_000, /set back by 2 hours.*wait 15 s/],
    [90_000, 19_999, /set forward.* 90 seconds.*wait 1 s/],
    [90_000, 20_000, /^$/],
  ] as const;
  for (const [byMs, agoMs, expected] of cases) {
    cluster.status = { ...cluster.status, clockStep: { byMs, agoMs } };
    assert.match(await causesOf(cluster, "clock"), expected);
  }
});

operationTest(
  "the Leases of Ready nodes show a skewed clock, but only while all components run",
  { ...threeMachines, runtime: "container" },
  async (cluster) => {
    const { api: { client }, platform: { clock } } = cluster;
    const skews = [
      ["ahead", 3, "True"],
      ["behind", -2, "True"],
      ["right", 0, "True"],
      ["off", -2, "Unknown"],
      ["hollow-1", -2, "True"],
    ] as const;
    for (const [name, hours, status] of skews) {
      await client.create(nodes, { ...nodeOf(name), status: { conditions: [{ type: "Ready", status }] } });
      await client.create(leases, {
        metadata: { name, namespace: "kube-node-lease" },
        spec: { renewTime: new Date(clock.now() + hours * 3_600_000).toISOString() },
      });
    }
    assert.deepEqual((await causesOf(cluster, "clock")).match(/node \S+ is \d+ \w+ \w+/g), [
      "node ahead is 3 hours ahead",
      "node behind is 2 hours behind",
    ]);
    cluster.setComponents(componentOf("store-0"), componentOf("apiserver-0", { ready: false }));
    assert.equal(await causesOf(cluster, "clock"), "");
  },
);

operationTest(
  "an API that does not respond is explained by the machines that are unreachable",
  { ...threeMachines, runtime: "container" },
  async (cluster) => {
    cluster.unreachable.add("127.0.0.1");
    assert.equal(await causesOf(cluster, "address"), "");
    cluster.unreachable.add("c");
    assert.match(await causesOf(cluster, "address"), /nothing answers at c \(c\) \|/);
  },
);

operationTest("certificates that cannot be parsed are named as a problem", {}, async ({ spec, status, platform }) => {
  const disk = { ...platform.disk, list: hostPlatform.disk.list, readFile: hostPlatform.disk.readFile };
  const problems = await hostProblems(spec, status, { ...platform, disk });
  assert.match(problems.find(({ check }) => check === "certificates")?.cause ?? "", /damaged: pki\/admin.crt/);
});
