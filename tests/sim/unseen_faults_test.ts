import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { pods } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { prng } from "../../base/prng.ts";
import type { Subject } from "../../experiments/engine/subjects/subject.ts";
import { deployment, objectOf } from "../kit/objects.ts";
import { run, type Script, steady } from "./scripted_client.ts";
import { withManifest } from "./virtual_experiment.ts";

interface Role {
  readonly image: string;
  readonly connectsTo?: string;
  /** The doubt about a step that hits only this pod. */
  readonly doubt?: string;
}

const roles: Readonly<Record<string, Role>> = {
  pooler: { image: "pooler:1", connectsTo: "primary" },
  primary: { image: "db:1", doubt: "database-inferred" },
  replica: { image: "db:2", connectsTo: "primary", doubt: "database-inferred" },
  monitor: { image: "monitor:1", connectsTo: "primary", doubt: "fault-missed" },
  other: { image: "db:1", doubt: "fault-missed" },
};

/** Lists each connection at only one of its ends, as the kernel does after it was closed. */
function peersIn({ client }: Subject, end: "servers" | "clients"): NonNullable<Subject["podPeers"]> {
  const nameOf = (pod: Pod) => pod.metadata?.name ?? "";
  const connects = (from: Pod, to: Pod) => (roles[nameOf(from)] ?? { connectsTo: "pooler" }).connectsTo === nameOf(to);
  return async () => {
    const { items } = await client.list<Pod>(pods, { namespace: "default" });
    return new Map(items.map((pod) => {
      const peers = items.filter((peer) => end === "servers" ? connects(pod, peer) : connects(peer, pod));
      const none = { servers: [], clients: [], ports: new Set([5432]) };
      return [pod.metadata?.uid ?? "", {
        ...none,
        [end]: peers.map(({ status }) => ({ address: status?.podIP ?? "", port: 5432 })),
      }];
    }));
  };
}

/** Runs a step against `victim`, which has worker-2 to itself. */
function outcomeOf(step: object, victim: string, names: readonly string[], end?: "servers" | "clients") {
  const fields = { traffic: [{ name: "c", pod: { image: "a" }, from: "worker-1" }], steps: [step, { settle: "1s" }] };
  return run(steady, fields, {
    replace: (subject) => end === undefined ? {} : { podPeers: peersIn(subject, end) },
    prepare: (client) =>
      Promise.all(names.map((name) =>
        client.create<Pod>(pods, {
          metadata: { name, namespace: "default" },
          spec: {
            nodeName: name === victim ? "worker-2" : "worker-1",
            containers: [{ name: "main", image: must(roles[name], "a role").image }, {
              name: "sidecar",
              image: "proxy:1",
            }],
          },
        })
      )),
  });
}

async function verdictOf(...given: Parameters<typeof outcomeOf>): Promise<string> {
  return (await outcomeOf(...given)).report.verdict;
}

Deno.test("a step is inconclusive if it hits nothing that the clients depend on, or only what is inferred", async () => {
  const random = prng(1);
  for (const [victim, { doubt }] of Object.entries(roles)) {
    const steps = [
      { kill: "worker-2", for: "1s" },
      { partition: ["worker-1", "worker-2"], for: "1s" },
      { delete: `pod/${victim}` },
    ];
    for (const step of steps) {
      const { report } = await outcomeOf(step, victim, Object.keys(roles), random.int(2) === 0 ? "servers" : "clients");
      assert.deepEqual(
        report.doubts.map(({ code }) => code),
        doubt ? [doubt] : [],
        `${victim}: ${JSON.stringify(step)}`,
      );
      assert.equal(report.verdict, doubt ? "inconclusive" : "green");
    }
  }
});

Deno.test("without connections to go by, a fault counts only if the cluster has one application", async () => {
  const step = { kill: "worker-2", for: "1s" };
  assert.equal(await verdictOf(step, "primary", ["primary"]), "green");
  assert.equal(await verdictOf(step, "primary", ["primary", "other"]), "inconclusive");
});

Deno.test("a client whose first write came after the last fault had begun has shown nothing", async () => {
  const late = { tick: (n: number) => n > 200 ? [`ok ${n}`] : [], readBack: steady.readBack };
  const fault = { partition: "worker-1", for: "1s" };
  async function verdictAfter(...steps: object[]): Promise<string> {
    const fields = { traffic: [{ name: "c", pod: { image: "a" }, from: "worker-1" }], steps, expect: { failed: "1%" } };
    return (await run(late, fields)).report.verdict;
  }
  assert.equal(await verdictAfter(fault, { sleep: "20s" }), "inconclusive");
  const settings = [objectOf("v1", "ConfigMap", "a")];
  assert.equal(
    await withManifest(settings, (apply) => verdictAfter(fault, { sleep: "20s" }, { apply })),
    "inconclusive",
  );
  assert.equal(await verdictAfter({ sleep: "20s" }, fault), "green");
});

Deno.test("reads that ended before the last fault do not show that it leaves them linearizable", async () => {
  async function verdictWith(lastRead: number): Promise<string> {
    const tick = (
      n: number,
    ) => [`write k ${n} ${n}.1 ${n}.2 ok`, ...n <= lastRead ? [`read k ${n} ${n}.3 ${n}.4`] : []];
    const { report } = await run({ tick, readBack: () => [] }, {
      traffic: [{ pod: { image: "a" }, check: "registers", from: "worker-1" }],
      steps: [{ partition: "worker-1", for: "1s" }],
      expect: { linearizable: true },
    });
    return report.verdict;
  }
  assert.deepEqual([await verdictWith(5), await verdictWith(Infinity)], ["inconclusive", "green"]);
});

Deno.test("a file can name its database, and scaling another workload is no test of it", async () => {
  const verdictAfter = (scale: string) =>
    withManifest([deployment("db"), deployment("web")], async (file) => {
      const { report } = await run(steady, {
        cluster: { controlPlanes: 1, workers: 1, manifests: [file] },
        traffic: [{ pod: { image: "a" }, database: "deployment/db" }],
        steps: [{ scale, replicas: 0 }, { sleep: "1s" }, { scale, replicas: 1 }],
      });
      return report.verdict;
    });
  assert.deepEqual([await verdictAfter("deployment/db"), await verdictAfter("deployment/web")], [
    "green",
    "inconclusive",
  ]);
});

Deno.test("a fault of one client's database says nothing about the writes of another's, nor does a chance failure", async () => {
  const failing = {
    ...steady,
    tick: (n: number) => [`ok ${n}`, ...n > 25 && n % 10 === 0 && n < 60 ? ["fail x"] : []],
  };
  const verdictsWith = (script: Script, ...databases: string[]) =>
    withManifest([deployment("db"), deployment("web")], async (file) => {
      const { report } = await run(script, {
        cluster: { controlPlanes: 1, workers: 1, manifests: [file] },
        traffic: databases.map((name) => ({ name, pod: { image: "a" }, database: `deployment/${name}` })),
        steps: [{ restart: "deployment/web" }, { sleep: "6s" }],
        expect: { lost: 0, gap: "1m" },
      });
      const verdicts = report.expectations.map(({ traffic, figure, verdict }) => `${traffic} ${figure} ${verdict}`);
      return [...report.runs[0]?.problems ?? [], ...verdicts.filter((each) => !each.endsWith("green"))];
    });
  assert.deepEqual(await verdictsWith(failing, "db"), ["db lost inconclusive"]);
  assert.deepEqual(await verdictsWith(steady, "db", "web"), ["db lost inconclusive"]);
  assert.match((await verdictsWith(steady, "typo")).join(), /the database of typo, deployment\/typo, has no pod/);
});

Deno.test("a client with its database's image is no replica, so its other dependencies stay its own", async () => {
  const pod = { image: "pooler:1" };
  const { report } = await run(steady, {
    traffic: [{ name: "a", pod }, { name: "b", pod, database: "pod/other" }],
    steps: [{ delete: "pod/other" }, { settle: "1s" }],
  }, {
    replace: (subject) => ({ podPeers: peersIn(subject, "servers") }),
    prepare: (client) =>
      Promise.all(
        ["pooler", "other"].map((name) =>
          client.create<Pod>(pods, {
            metadata: { name, namespace: "default" },
            spec: { containers: [{ name, ...pod }] },
          })
        ),
      ),
  });
  assert.deepEqual(report.expectations.map(({ verdict }) => verdict), ["inconclusive", "green"]);
});

Deno.test("a pass that rests on an inferred part of the database says so", async () => {
  const textAfter = async (victim: string) =>
    (await outcomeOf({ delete: `pod/${victim}` }, victim, Object.keys(roles), "servers")).text;
  assert.match(await textAfter("replica"), /c was not seen to connect to pod\/replica/);
  assert.doesNotMatch(await textAfter("pooler"), /was not seen to connect/);
});
