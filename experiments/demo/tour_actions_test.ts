/** The actions of a tour's steps, on a cluster without controllers and with a story that only takes notes. */
import { deepStrictEqual as equal } from "node:assert/strict";
import { deployments } from "../../api/resources.ts";
import { noFaults } from "../../cluster/host/faults/mod.ts";
import type { Step } from "../engine/experiment_file/types.ts";
import { ScriptedCluster } from "../engine/run/testing.ts";
import { taskHoldMs } from "./lessons/checks.ts";
import type { TourStep } from "./plan.ts";
import { isWaitForWorkload, owedRollbacks, Tour, type TourDeps } from "./tour.ts";

const web = { resource: "deployments", namespace: "default", name: "web" } as const;

/** Plays a step, which an empty one follows. */
function play(cluster: ScriptedCluster, step: object, deps: Partial<TourDeps> = {}) {
  const said: string[] = [];
  const sending = new Set<string>();
  const story = {
    view: cluster.view,
    isQuiet: () => true,
    isAutoscaled: () => false,
    conclude: () => [],
    narrator: { say: (_: number, { values }: { values: string[] }) => said.push(...values), disturb() {} },
    traffic: {
      probe: { last: null },
      hasBegun: true,
      beginStep() {},
      async send({ kind }: { kind: string }) {
        sending.add(kind);
        return { [Symbol.dispose]: () => sending.delete(kind) };
      },
    },
  };
  const empty = { addOns: [], objects: [], traffic: [], steps: [] };
  const subject = { ...cluster.subject, changeFaults: async () => ({ table: noFaults }) };
  const all = { subject, story, ready: Promise.resolve(), ...deps };
  const tour = new Tour([{ ...empty, ...step }, empty] as unknown as TourStep[], all as unknown as TourDeps);
  tour.play(0);
  return { tour, said, sending };
}

Deno.test("an abandoned step owes a rollback only between its update and the rollback that follows it", () => {
  const cases: [kinds: string, doneCount: number, owes: boolean][] = [
    ["apply wait rollback", 0, false],
    ["apply wait rollback", 1, true],
    ["restart wait rollback", 2, true],
    ["apply wait rollback", 3, false],
    ["wait rollback", 1, false],
    ["apply apply rollback", 1, false],
    ["apply rollback rollback", 2, false],
  ];
  for (const [kinds, doneCount, owes] of cases) {
    const steps = kinds.split(" ").map((kind) => ({ kind } as Step));
    equal(owedRollbacks(steps, doneCount), owes ? [{ kind: "rollback" }] : [], `${kinds} after ${doneCount}`);
  }
});

Deno.test("only a wait without a condition, and for a workload, is a wait for a workload", () => {
  const wait = { kind: "wait", object: web };
  const steps = [wait, { ...wait, kind: "restart" }, { ...wait, condition: {} }, {
    ...wait,
    object: { resource: "pods" },
  }];
  equal(steps.map((step) => isWaitForWorkload(step as Step)), [true, false, false, false]);
});

Deno.test("traffic to the control plane ends with its step, and other traffic when the next step begins", async () => {
  using cluster = await ScriptedCluster.start();
  await cluster.putService("web");
  const traffic = ["api", "store", "service"].map((kind) => ({ kind, namespace: "default", target: "web" }));
  const { tour, sending, said } = play(cluster, { traffic });
  await cluster.time.advance(1_000);
  equal([tour.view().state, [...sending]], ["done", ["service"]]);
  tour.play(1);
  await cluster.time.advance(1_000);
  equal([tour.view().state, said, [...sending]], ["done", [], []]);
});

Deno.test("a step enables its add-ons where that is possible, and fails soon for a misspelt name", async () => {
  const traffic = [{ kind: "service", namespace: "default", target: "wbe" }];
  const enabled: string[] = [];
  const cases: [object, Partial<TourDeps>, state: string, said: string[]][] = [
    [{ addOns: ["metrics"] }, {}, "done", []],
    [{ addOns: ["metrics"] }, { enableAddOn: async (name) => void enabled.push(name) }, "done", [
      "sauropod addons enable metrics",
    ]],
    [{ traffic }, {}, "failed", ["There is no service wbe in namespace default"]],
    [{ steps: [{ kind: "wait", object: web, timeoutMs: 60_000 }] }, {}, "failed", [
      "There is no deployment web in namespace default",
    ]],
  ];
  for (const [step, deps, state, expected] of cases) {
    using cluster = await ScriptedCluster.start();
    const { tour, said } = play(cluster, step, deps);
    await cluster.time.advance(6_000);
    equal([tour.view().state, said], [state, expected]);
  }
  equal(enabled, ["metrics"]);
});

Deno.test("a reader's task shows what is missing, and has a timeout only if its workload exists", async () => {
  const missing = { sentence: "command", values: [], tone: "plain" } as const;
  for (const exists of [true, false]) {
    using cluster = await ScriptedCluster.start();
    if (exists) await cluster.put(deployments, "web", { spec: { replicas: 2 } });
    const asked: unknown[] = [];
    const checkOf: TourDeps["checkOf"] = ({ replicas }) => {
      asked.push(replicas);
      return () => missing;
    };
    const { tour, said } = play(cluster, { steps: [{ kind: "wait", object: web, timeoutMs: 10_000 }] }, { checkOf });
    await cluster.time.advance(10_000 + taskHoldMs);
    equal([tour.view().state, tour.view().missing, asked], ["running", missing, [exists ? 2 : 0]]);
    await cluster.time.advance(2_000);
    equal(said, exists ? ["deployment/web was not ready after 10 s"] : []);
    await tour[Symbol.asyncDispose]();
  }
});
