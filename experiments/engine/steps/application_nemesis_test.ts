import { deepStrictEqual as equal, match, ok } from "node:assert/strict";
import { pods } from "../../../api/resources.ts";
import { prng } from "../../../base/prng.ts";
import type { FaultRequest } from "../../../cluster/host/faults/mod.ts";
import { notReadyError } from "../../../cluster/system/portable.ts";
import type { NemesisAim } from "../experiment_file/types.ts";
import { clientLabel } from "../observers/cluster_view.ts";
import { readiness, ScriptedCluster } from "../run/testing.ts";
import { runApplicationNemesis } from "./application_nemesis.ts";

interface Scene extends Partial<NemesisAim> {
  readonly members?: number;
  readonly clientNode?: string;
  readonly metadata?: object;
  readonly onFault?: (cluster: ScriptedCluster) => Promise<unknown>;
}

/** Strikes the pods db-0 and db-1, on n0 and n1, for 100 s. */
async function strike({ members = 2, clientNode, metadata, onFault, ...aim }: Scene) {
  using cluster = await ScriptedCluster.start();
  await cluster.putService("db", { selector: { app: "db" } });
  const endpoints = [];
  for (let i = 0; i < members; i++) {
    endpoints.push(await cluster.putServer(`db-${i}`, `10.64.${i}.2`, `n${i}`));
    await cluster.put(pods, `db-${i}`, { metadata: { labels: { app: "db" }, ...metadata }, ...readiness(true) });
  }
  await cluster.putEndpoints("db", endpoints);
  if (clientNode !== undefined) {
    await cluster.put(pods, "client", {
      metadata: { labels: { [clientLabel]: "a" } },
      spec: { nodeName: clientNode, containers: [] },
    });
  }
  const requests: FaultRequest[] = [];
  const written: object[] = [];
  const context = {
    subject: { ...cluster.subject, dial: null },
    view: cluster.view,
    random: prng(1),
    signal: new AbortController().signal,
    journal: { record: (steps: object[], act: () => Promise<void>) => act().then(() => void written.push(...steps)) },
    async inject(request: FaultRequest) {
      requests.push(request);
      await onFault?.(cluster);
    },
    onFault() {},
  } as unknown as Parameters<typeof runApplicationNemesis>[2];
  const work = runApplicationNemesis(
    100_000,
    { on: "service/db", namespace: "default", faults: undefined, ...aim },
    context,
  );
  const outcome = await cluster.outcomeOf(work, 101_000);
  const kinds = new Set(
    requests.map(({ verb, targets, options }) =>
      `${verb} of ${targets.length}${"for" in options ? " for a time" : ""}`
    ),
  );
  return { outcome, requests, written, kinds: [...kinds].sort() };
}

Deno.test("the nemesis pauses no simulated pod, kills no client's node, and ends on time", async () => {
  const ofPods = await strike({});
  equal([ofPods.outcome, ofPods.kinds], ["100000 ms: ok", ["kill of 1", "partition of 1 for a time"]]);
  const ofNodes = await strike({ on: "node-of/service/db" });
  equal(ofNodes.kinds, ["kill of 1 for a time", "partition of 1 for a time", "pause of 1 for a time"]);
  const { requests } = await strike({ on: "node-of/service/db", faults: ["kill"], clientNode: "n0" });
  equal(new Set(requests.flatMap(({ targets }) => targets)), new Set(["node/n1"]));
  match((await strike({ members: 0 })).outcome, /service\/db had nothing to strike/);
});

Deno.test("a member is cut off from its peers alone only if there are peers, a client pod and stable names", async () => {
  const generated = { generateName: "db-" };
  const ownerReferences = [{ kind: "StatefulSet", name: "db", uid: "1", controller: true }];
  const cases: [Scene, hasPeers: boolean, isNamed: boolean][] = [
    [{}, true, true],
    [{ metadata: { ...generated, ownerReferences } }, true, true],
    [{ metadata: generated }, false, false],
    [{ members: 1 }, false, true],
  ];
  for (const [scene, hasPeers, isNamed] of cases) {
    const { requests, written } = await strike({ faults: ["partition"], clientNode: "n9", ...scene });
    equal(requests.some(({ targets }) => targets.length === 2), hasPeers);
    ok(requests.every(({ targets: [member, peers] }) => member !== peers));
    equal(JSON.stringify(written).includes("one-of/service/db"), !isNamed);
  }
});

Deno.test("the next fault waits up to 30 s for as many ready pods as there were", async () => {
  const { requests } = await strike({
    onFault: ({ api }) => api.client.patch(pods, { name: "db-0", namespace: "default" }, "merge", readiness(false)),
  });
  ok([3, 4].includes(requests.length), `${requests.length}`);
});

Deno.test("a refused fault ends the step, unless one of the members has gone meanwhile", async () => {
  const refuse = () => Promise.reject(notReadyError("refused"));
  match((await strike({ onFault: refuse })).outcome, /refused$/);
  const removeFirst = (then: () => Promise<never>) => (cluster: ScriptedCluster) =>
    cluster.api.client.delete(pods, "db-0", "default", { gracePeriodSeconds: 0 }).then(
      () => cluster.time.sleep(1).then(then),
      () => {},
    );
  match((await strike({ onFault: removeFirst(refuse) })).outcome, /ok$/);
  match((await strike({ onFault: removeFirst(() => Promise.reject(new Error("a bug"))) })).outcome, /a bug$/);
});
