import { deepStrictEqual as equal, match, throws } from "node:assert/strict";
import { pods } from "../../../api/resources.ts";
import type { PodTraffic } from "../experiment_file/types.ts";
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
