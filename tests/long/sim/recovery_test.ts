/** These tests cover the recoveries that the judge of bystanders does not draw. */
import assert from "node:assert/strict";
import type { Node, Pod } from "../../../api/gen/types.ts";
import { diskClasses } from "../../../api/local_classes.ts";
import { nodes, persistentVolumeClaims, pods, storageClasses } from "../../../api/resources.ts";
import { startSimCluster } from "../../../cluster/sim/mod.ts";
import { History } from "../../sim/bystanders/history.ts";
import { describe } from "../../sim/bystanders/judge.ts";

function podWithClaim(name: string, node: string, claimName: string): Pod {
  return {
    metadata: { name, namespace: "default" },
    spec: {
      nodeSelector: { "kubernetes.io/hostname": node },
      tolerations: [{ operator: "Exists" }],
      containers: [{ name: "c", image: "sauropod.dev/pause:1", volumeMounts: [{ name: "d", mountPath: "/d" }] }],
      volumes: [{ name: "d", persistentVolumeClaim: { claimName } }],
    },
  };
}

Deno.test("a restarted kubelet keeps the disks of the simulated pods that still run, and gives up the others", async () => {
  await using cluster = await startSimCluster({ seed: 1, controlPlanes: 1, workers: 2 });
  const { client, chaos, clock } = cluster;
  const metadata = { labels: { "topology.kubernetes.io/zone": "a" } };
  for (const name of ["worker-1", "worker-2"]) await client.patch(nodes, { name }, "merge", { metadata });
  for (const each of diskClasses) await client.create(storageClasses, each);
  for (const name of ["kept", "deleted"]) {
    await client.create(persistentVolumeClaims, {
      metadata: { name, namespace: "default" },
      spec: {
        accessModes: ["ReadWriteOnce"],
        storageClassName: "zonal-disk",
        resources: { requests: { storage: "1Gi" } },
      },
    });
    await client.create(pods, podWithClaim(name, "worker-1", name));
    await cluster.ready(`pod/default/${name}`);
  }
  const disksInUse = async () => (await client.get<Node>(nodes, "worker-1")).status?.volumesInUse?.length ?? 0;
  await chaos.crash("worker-1");
  await client.delete(pods, "deleted", "default", { gracePeriodSeconds: 0 });
  await clock.advance("10s");
  assert.equal(await disksInUse(), 1);
  chaos.partition(["worker-1"]);
  await client.delete(pods, "kept", "default", { gracePeriodSeconds: 0 });
  await client.create(pods, podWithClaim("replacement", "worker-2", "kept"));
  await clock.advance("8s");
  assert.equal((await client.get<Pod>(pods, "replacement", "default")).status?.phase, "Pending");
  chaos.heal();
  await cluster.ready("pod/default/replacement");
  assert.equal(await disksInUse(), 0);
});

Deno.test("an outage of the API harms no node if leaders renew their Leases as seldom as in Kubernetes", async () => {
  const timerOverrides = ["leaseDuration=15s", "renewDeadline=10s", "retryPeriod=2s"];
  await using cluster = await startSimCluster({ seed: 1, controlPlanes: 1, workers: 3, timerOverrides });
  const history = new History(cluster);
  history.follow();
  await cluster.clock.advance("2s");
  const before = history.changes.length;
  for (const outageMs of [3_200, 3_400, 3_600, 3_800, 3_400, 3_600, 3_800]) {
    await cluster.chaos.kill("apiserver-0", { keepDisk: true });
    await cluster.clock.advance(outageMs);
    await cluster.chaos.restart("apiserver-0");
    await cluster.clock.advance(5_130);
  }
  const changes = history.changes.slice(before);
  assert.ok(changes.some(({ kind }) => kind === "heartbeat"));
  assert.deepEqual(changes.filter(({ kind }) => kind === "NotReady").map(describe), []);
});
