/**
 * Generated clusters hold several databases, each on a node of its own, so it is known by construction whose data a step
 * puts at risk. MISS_SEEDS sets the number of seeds.
 */
import assert from "node:assert/strict";
import type { Pod, Service } from "../../../api/gen/types.ts";
import { pods, services } from "../../../api/resources.ts";
import type { Subject } from "../../../experiments/engine/subjects/subject.ts";
import { podPartOf } from "../../../experiments/objects/objects.ts";
import { Draw } from "../../differential/decisions/draw.ts";
import { deployment, objectOf } from "../../kit/objects.ts";
import { seedsOfVariable } from "../../kit/seeds.ts";
import { run, steady } from "../../sim/scripted_client.ts";
import { withManifest } from "../../sim/virtual_experiment.ts";

interface Workload {
  readonly name: string;
  readonly image: string;
  readonly node: string;
  readonly connectsTo: readonly string[];
  /** The database to which it belongs. A monitor belongs to none, although it connects to one. */
  readonly database?: string;
  readonly ports?: readonly number[];
  /** The port to which it connects, if that is not the one for queries. */
  readonly calls?: number;
}

interface Fault {
  readonly step: object;
  readonly database: string | undefined;
}

const databases = ["a", "b", "c"];

function workloadsOf(draw: Draw, database: string, node: string): Workload[] {
  const image = draw.one("db", "store");
  const own = { node, database, connectsTo: [database], ports: [5432, 9187] };
  return [
    { ...own, name: database, image: `${image}:1`, connectsTo: [] },
    ...draw.some<Workload>(0, 2, [
      { ...own, name: `${database}-replica`, image: `${image}:${draw.one(1, 2)}` },
      {
        name: `${database}-monitor`,
        ...draw.one({ image: "monitor:1", ports: [5432] }, {
          image: `${image}:1`,
          ports: draw.one([], [9187], [9187]),
          calls: draw.one(5432, 9187),
        }),
        node: "worker-5",
        connectsTo: draw.some(1, 3, databases),
      },
    ]),
  ];
}

function faultOf(draw: Draw, { name, node, database }: Workload): Fault {
  const step = draw.one<object>(
    { kill: node, for: "1s" },
    { pause: node, for: "1s" },
    { partition: node, for: "1s" },
    { partition: ["worker-1", node], for: "1s" },
    { delete: `pod-of/${name === database ? "service" : "deployment"}/${name}` },
    { restart: `deployment/${name}` },
  );
  return { step, database };
}

/** Lists each connection at one of its ends, as the kernel does after it was closed. */
function peersOf(
  { client }: Subject,
  all: readonly Workload[],
  end: "servers" | "clients",
): NonNullable<Subject["podPeers"]> {
  const nameOf = (pod: Pod) => pod.spec?.containers[0]?.command?.[0] ?? "";
  const connects = (from: Pod, to: Pod) =>
    all.find(({ name }) => name === nameOf(from))?.connectsTo.includes(nameOf(to));
  const workloadOf = (pod: Pod) => all.find(({ name }) => name === nameOf(pod));
  return async () => {
    const { items } = await client.list<Pod>(pods, { namespace: "default" });
    const { items: named } = await client.list<Service>(services, { namespace: "default" });
    return new Map(items.map((pod) => {
      const { ports, calls } = workloadOf(pod) ?? {};
      const servers = named.filter(({ metadata }) => workloadOf(pod)?.connectsTo.includes(metadata?.name ?? ""))
        .map(({ spec }) => ({ address: spec?.clusterIP ?? "", port: calls === 9187 ? calls : 80 }));
      const clients = items.filter((peer) => connects(peer, pod))
        .map((peer) => ({ address: peer.status?.podIP ?? "", port: workloadOf(peer)?.calls ?? 5432 }));
      const seen = end === "servers" ? { servers, clients: [] } : { servers: [], clients };
      return [pod.metadata?.uid ?? "", { ...seen, ports: new Set(ports) }];
    }));
  };
}

function serviceOf(name: string, selector: object = { instance: name }): object {
  const ports = [
    { name: "udp", protocol: "UDP", port: 80, targetPort: 9187 },
    { name: "sql", port: 80, targetPort: "sql" },
    { name: "metrics", port: 9187 },
  ];
  return { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { selector, ports } };
}

async function judge(seed: number, settingsFile: string): Promise<void> {
  const draw = new Draw(seed);
  const workloads = databases.flatMap((name, i) => workloadsOf(draw, name, `worker-${i + 2}`));
  const clients = draw.times(1, 3, (i): Workload => (
    {
      name: `client-${i}`,
      image: draw.one("db:1", "store:1", "tool:1"),
      node: "worker-1",
      connectsTo: draw.some(1, 2, databases),
    }
  ));
  const faults = draw.some(1, 2, workloads).map((each) => faultOf(draw, each));
  const harmless = draw.some<object>(0, 2, [
    { apply: settingsFile },
    { scale: `deployment/${draw.one(...databases)}`, replicas: draw.one(1, 2) },
    { uncordon: draw.one(...workloads).node },
    { kill: "worker-6", for: "1s" },
    { partition: ["worker-6", draw.one(...workloads).node], for: "1s" },
  ]);
  const chosen = [...faults.map(({ step }) => step), ...harmless];
  const steps = draw.some(chosen.length, chosen.length, chosen).flatMap((step) => [step, { sleep: "6s" }]);
  const objects = workloads.map(({ name, image, node }) =>
    deployment(name, {
      nodeName: node,
      containers: [{ name: "main", image, command: [name], ports: [{ name: "sql", containerPort: 5432 }] }],
    })
  );
  for (const [i, { name, database, ports }] of workloads.entries()) {
    // A loose selector also takes in a pod that does not serve the Service's port.
    const isSelected = name === database || ports?.length === 0;
    const labels = { release: "all", ...isSelected && { instance: name.charAt(0) } };
    Object.assign(podPartOf(objects[i] ?? {})?.pod.metadata?.labels ?? {}, labels);
  }
  const end = draw.one<"servers" | "clients">("servers", "clients");
  const { report, text } = await withManifest([
    ...objects,
    ...databases.map((name) => serviceOf(name)),
    ...draw.some(0, 1, [serviceOf("metrics", { release: "all" })]),
  ], (file) =>
    run(steady, {
      cluster: { controlPlanes: 1, workers: 6, manifests: [file] },
      traffic: clients.map(({ name, image, node }) => ({ name, from: node, pod: { image, command: [name] } })),
      steps: [...steps, { settle: "1s" }],
    }, { replace: (subject) => ({ podPeers: peersOf(subject, [...workloads, ...clients], end) }) }));
  assert.deepEqual(
    report.expectations.map(({ verdict }) => verdict),
    clients.map(({ connectsTo }) =>
      faults.some(({ database = "" }) => connectsTo.includes(database)) ? "green" : "inconclusive"
    ),
    `seed ${seed}: ${JSON.stringify({ clients, workloads, steps })}\n${text}`,
  );
}

Deno.test("a client's data passes exactly if a fault has hit one of its own databases", async () => {
  await withManifest([objectOf("v1", "ConfigMap", "settings")], async (file) => {
    for (const seed of seedsOfVariable("MISS_SEEDS", 20)) await judge(seed, file);
  });
});
