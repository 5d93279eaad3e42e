import assert from "node:assert/strict";
import type { Node } from "../../../api/gen/types.ts";
import { nodes, serviceAccounts } from "../../../api/resources.ts";
import type { ComponentStatus } from "../../host/supervisor/mod.ts";
import { writeSpec } from "../../directory/mod.ts";
import { processesOf } from "../../model/mod.ts";
import { withStore } from "../reshape/mod.ts";
import { componentOf, FakeCluster, nodeOf, operationTest, threeMachines } from "../testing.ts";
import { type BringUpOptions, isLastingProblem, waitReady, waitReadyOrAlarmed } from "./wait_ready.ts";

async function supervise(cluster: FakeCluster) {
  const events: Parameters<BringUpOptions["onProgress"]>[0][] = [];
  const options: BringUpOptions = { waitMs: 1_000, retain: false, onProgress: (event) => events.push(event) };
  function setScheduler(fields: Partial<ComponentStatus>): void {
    cluster.setComponents(
      ...processesOf(cluster.spec).map(({ name, kind }) =>
        componentOf(name, { kind, ...kind === "scheduler" && fields })
      ),
    );
  }
  setScheduler({});
  await writeSpec(cluster.directory, cluster.spec, cluster.platform.disk);
  await cluster.startSupervisor();
  return {
    events,
    setScheduler,
    args: [cluster.spec, 0, options, { ...cluster.platform, client: cluster.api.client }] as const,
  };
}

operationTest(
  "a start waits for this machine's own nodes and the default ServiceAccount",
  { hollowNodes: 1 },
  async (cluster) => {
    const { args, events } = await supervise(cluster);
    const addReady = (node: Node) =>
      cluster.api.client.create(nodes, { ...node, status: { conditions: [{ type: "Ready", status: "True" }] } });
    await addReady(nodeOf("hollow-1"));
    await addReady(nodeOf("w", "w"));
    await assert.rejects(waitReady(...args), {
      message: "Only 1 of 2 nodes were Ready after 1 s",
      hint: /logs kubelet-worker-1; more time: --wait 120s/,
    });
    await addReady(nodeOf("worker-1"));
    await assert.rejects(waitReady(...args), /ServiceAccount default/);
    await cluster.api.client.create(serviceAccounts, { metadata: { name: "default", namespace: "default" } });
    await waitReadyOrAlarmed(...args);
    assert.partialDeepStrictEqual(events.at(-1), { name: "nodes", detail: "2 of 2 Ready" });
  },
);

operationTest(
  "a component counts as crashing from its sixth restart, and only its log is shown",
  {},
  async (cluster) => {
    const { args, events, setScheduler } = await supervise(cluster);
    setScheduler({ ready: false, state: "waiting", restarts: 5 });
    await assert.rejects(waitReady(...args), { code: 3, hint: /120s; --retain/ });
    assert.deepEqual(events.filter(({ kind }) => kind !== "ready").slice(0, 2), [{
      kind: "notReady",
      name: "scheduler-0",
      detail: "waiting",
    }, { kind: "log", line: "--- scheduler-0 (waiting, 5 restarts)" }]);
    assert.ok(!events.some(isLastingProblem));
    setScheduler({ ready: false, restarts: 6 });
    await assert.rejects(waitReady(...args), { code: 1, message: "scheduler-0 keeps crashing" });
  },
);

operationTest(
  "a start with a full store ends with a lasting problem, and one with a corrupt store fails",
  {},
  async (cluster) => {
    const { args, events } = await supervise(cluster);
    const raise = (kind: "NoSpace" | "Corrupt") =>
      withStore(cluster.context, (store) => store.alarm({ action: "activate", memberId: "store-0", kind }));
    await cluster.startStore();
    // A member that has room would clear the alarm, so it restarts with a quota below its data.
    const put = { kind: "put", key: Uint8Array.of(1), value: new Uint8Array(100) } as const;
    await withStore(cluster.context, (store) => store.txn({ compare: [], success: [put], failure: [] }));
    await cluster.stopMembers(0);
    cluster.spec = { ...cluster.spec, storeOptions: { quotaBytes: 10 } };
    await cluster.startStore();
    await raise("NoSpace");
    await waitReadyOrAlarmed(...args);
    assert.partialDeepStrictEqual(events.filter(isLastingProblem), [{ name: "store:" }]);
    await raise("Corrupt");
    await assert.rejects(waitReadyOrAlarmed(...args), { message: /Corrupt alarm/, hint: /then recover/ });
  },
);

for (const awaited of ["components", "nodes"]) {
  operationTest(
    `a start ends early if the machine learns of its removal while it waits for the ${awaited}`,
    threeMachines,
    async (cluster) => {
      const { args: [spec, startedAt, options, platform], setScheduler } = await supervise(cluster);
      setScheduler({ ready: awaited === "nodes" });
      const waitMs = 60_000;
      const outcome = assert.rejects(waitReadyOrAlarmed(spec, startedAt, { ...options, waitMs }, platform), {
        code: 1,
        message: /no longer belongs to cluster "a"/,
      });
      await cluster.sleep(1_000);
      await writeSpec(cluster.directory, { ...spec, isRemoved: true }, platform.disk);
      cluster.setComponents();
      await outcome;
      assert.ok(platform.clock.monotonic() < waitMs);
    },
  );
}
