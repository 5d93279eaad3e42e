import { deepStrictEqual as equal, match, throws } from "node:assert/strict";
import { pods } from "../../../api/resources.ts";
import { must } from "../../../base/assert.ts";
import type { TcpPeers } from "../../../base/proc_net_tcp.ts";
import type { PodTraffic } from "../experiment_file/types.ts";
import { clientLabel } from "../observers/cluster_view.ts";
import { ClientDependencies } from "./client_dependencies.ts";
import { ScriptedCluster } from "./testing.ts";

function clientOf(database: string): PodTraffic {
  return {
    kind: "pod",
    name: `client-${database}`,
    namespace: "default",
    line: 1,
    rate: 1,
    timeoutMs: 1,
    from: undefined,
    pod: { image: "", command: [], files: [], env: {}, labels: {}, graceMs: 1 },
    database: { resource: "services", namespace: "default", name: database },
  };
}

Deno.test("a fault misses the clients whose database it does not hit, and a partition needs two sides that matter", async () => {
  using cluster = await ScriptedCluster.start();
  const dependencies = new ClientDependencies(cluster.subject, cluster.view);
  for (const [i, app] of ["a", "b", "other"].entries()) {
    await cluster.putService(app, { selector: { app } });
    await cluster.putEndpoints(app, [await cluster.putServer(app, `10.64.${i}.2`)]);
    await cluster.put(pods, app, { metadata: { labels: { app } } });
  }
  for (const app of "ab") dependencies.addClient(`client-${app}`, clientOf(app));
  throws(() => dependencies.addClient("", clientOf("gone")), /service\/gone, has no pod/);
  await dependencies.observe();
  const side = (...names: string[]) => ({
    objects: names.flatMap((name) => cluster.view.pods.get(`default/${name}`) ?? []),
    hasComponents: names.includes("apiserver"),
  });
  equal(dependencies.missesOf([side("a", "b", "other")]), {});
  equal(dependencies.missesOf([side("a")]), { missedClients: ["client-b"] });
  equal(dependencies.missesOf([side("a", "b"), side("other", "apiserver")]), {});
  for (const sides of [[side("other", "apiserver")], [side("a"), side("other")]]) {
    match(dependencies.missesOf(sides).unrelated ?? "", /^It hit only pod\/other, which/);
  }
});

/** Observes a pod for each name, with the addresses 10.64.0.1, 10.64.0.2 and so on. The first is a client. */
async function observed(cluster: ScriptedCluster, peersByName: Record<string, Partial<TcpPeers>>) {
  const podOf = (name: string) => must(cluster.view.pods.get(`default/${name}`), name);
  const peers = new Map<string, TcpPeers>();
  for (const [i, [name, own]] of Object.entries(peersByName).entries()) {
    const endpoint = await cluster.putServer(name, `10.64.0.${i + 1}`);
    const containers = [{ name: "main", image: name.replace("-", ":"), ports: [{ name: "sql", containerPort: 5432 }] }];
    await cluster.put(pods, name, {
      metadata: { labels: { [i === 0 ? clientLabel : "app"]: name } },
      spec: { containers },
    });
    if (name === "db-1") await cluster.putEndpoints("db", [endpoint]);
    peers.set(podOf(name).metadata?.uid ?? "", { servers: [], clients: [], ports: new Set(), ...own });
  }
  const dependencies = new ClientDependencies({ podPeers: async () => peers }, cluster.view);
  dependencies.addClient(podOf("client").metadata?.uid ?? "", { ...clientOf("db"), database: undefined });
  await dependencies.observe();
  const hit = (...names: string[]) => [{ objects: names.map(podOf), hasComponents: false }];
  const needed = Object.keys(peersByName).slice(1).filter((name) => !dependencies.missesOf(hit(name)).unrelated);
  return { dependencies, hit, needed };
}

const listening = { ports: new Set([5432]) };
const toDatabase = { servers: [{ address: "10.64.0.2", port: 5432 }] };

Deno.test("a client depends on the pods that it calls, whichever end shows that, also through a Service", async () => {
  const cases: [client: Partial<TcpPeers>, database: Partial<TcpPeers>, targetPort: number | string][] = [
    [toDatabase, {}, 1],
    [{}, { clients: [{ address: "10.64.0.1", port: 5432 }] }, 1],
    [{ servers: [{ address: "10.96.0.9", port: 80 }] }, {}, 5432],
    [{ servers: [{ address: "10.96.0.9", port: 80 }] }, {}, "sql"],
  ];
  for (const [client, database, targetPort] of cases) {
    using cluster = await ScriptedCluster.start();
    const decoys = [{ port: 80, protocol: "UDP", targetPort: 1 }, { port: 81, protocol: "TCP", targetPort: 1 }];
    await cluster.putService("db", {
      selector: { app: "db-1" },
      ports: [...decoys, { port: 80, protocol: "TCP", targetPort }],
    });
    const { needed } = await observed(cluster, { client, "db-1": { ...listening, ...database }, other: listening });
    equal(needed, ["db-1"]);
  }
});

Deno.test("a caller of the database with its image and port is inferred to be a replica", async () => {
  using cluster = await ScriptedCluster.start();
  const { needed, dependencies, hit } = await observed(cluster, {
    client: toDatabase,
    "db-1": listening,
    "db-2": { ...listening, ...toDatabase },
    "db-backup": toDatabase,
    proxy: { ...listening, ...toDatabase },
  });
  equal(needed, ["db-1", "db-2"]);
  equal(dependencies.inferenceOf(hit("db-1", "db-2")), {});
  equal(dependencies.inferenceOf(hit("proxy", "db-2")), {});
  match(dependencies.missesOf(hit("proxy", "db-backup")).unrelated ?? "", /^It hit only pod\/proxy and 1 more, /);
  equal(dependencies.missesOf([]), {});
});

Deno.test("without a seen connection, the database is known only if the cluster has one application", async () => {
  using alone = await ScriptedCluster.start();
  equal((await observed(alone, { client: {}, "db-1": {} })).needed, ["db-1"]);
  using shared = await ScriptedCluster.start();
  const { dependencies, hit } = await observed(shared, { client: {}, "db-1": {}, other: {} });
  match(dependencies.missesOf(hit("db-1")).unrelated ?? "", /cannot tell which pods are the database/);
});
