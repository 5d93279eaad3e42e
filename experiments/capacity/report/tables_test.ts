import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { BudgetResult, CapacityAnswer, OutcomeCounts, WorkloadResult } from "../../model/answer_types.ts";
import * as tables from "./tables.ts";

const none = { unchanged: 0, placed: 0, moved: 0, unfit: 0, lost: 0, unchecked: 0, pending: 0, gone: 0, finished: 0 };

function answerWith(fields: Partial<CapacityAnswer>): CapacityAnswer {
  const lists = {
    sentences: [],
    remarks: [],
    removedNodes: [],
    workloads: [],
    changes: [],
    preemptions: [],
    budgets: [],
    pools: [],
    nodes: [],
  };
  return { verdict: "fits", summary: "", pods: none, fewestNodes: null, ...lists, ...fields };
}

function workloadOf(name: string, pods: Partial<OutcomeCounts>, reason: string | null = null): WorkloadResult {
  const owner = { kind: "Deployment", namespace: "default", name, managedBy: "controller" } as const;
  return { ...owner, before: 1, after: 1, pods: { ...none, ...pods }, reason };
}

function nodeOf(name: string, cpu: number) {
  return { name, pool: "", zone: "", allocatable: { cpu: 4 }, requested: { cpu }, requestedBefore: {} };
}

Deno.test("the workloads that decide the verdict come first, then those that changed, and then the others", () => {
  const workloads = [
    workloadOf("same", { unchanged: 1 }),
    workloadOf("waiting", { pending: 1 }, "why"),
    workloadOf("bad", { unfit: 1, lost: 2, unchecked: 3, pending: 8 }, "why. preemption: no"),
  ];
  const answer = answerWith({ workloads, pods: { ...none, unfit: 1, pending: 9 } });
  equal(tables.problemTable(answer)?.slice(1), [
    ["deployment/bad", "14 of 15", "why."],
    ["deployment/waiting", "1 of 2", "pending before: why"],
  ]);
  equal(tables.workloadTable(answer, false)?.map((row) => row.join()), [
    "workload,pods before,after,do not fit,still pending",
    "deployment/bad,1,1,1,8",
    "deployment/waiting,1,1,-,1",
    "deployment/same,1,1,-,-",
  ]);
  equal(tables.workloadTable(answer, true)?.length, 3);
});

Deno.test("a budget is broken by more evictions than it allows, and for good if too few pods return", () => {
  const effectOf = (fields: Partial<BudgetResult>, removedNodes: string[] = []) => {
    const budget = {
      namespace: "a",
      name: "b",
      disrupted: 1,
      allowed: 1,
      desired: 2,
      after: 2,
      drain: "at once",
      ...fields,
    } as const;
    return tables.budgetTable(answerWith({ budgets: [budget], removedNodes }))?.[1]?.at(-1);
  };
  equal([effectOf({}, ["n"]), effectOf({ drain: "blocked" })], ["kept", "kept"]);
  equal(effectOf({ disrupted: 2, drain: "in steps" }, ["n"]), "broken until the pods are back; a drain goes in steps");
  equal(effectOf({ disrupted: 2, after: 1, drain: "blocked" }, ["n"]), "broken for good; a drain is blocked");
});

Deno.test("a preempted pod is replaced, lost, or without a node", () => {
  const preemptions = (["moved", "placed", "lost", "unfit"] as const).map((outcome) => ({
    pod: "",
    workload: "",
    node: "",
    by: "",
    outcome,
  }));
  equal(tables.preemptionTable(answerWith({ preemptions }))?.slice(1).map((row) => row[3]), [
    "is replaced on another node",
    "is replaced on another node",
    "is lost",
    "has no node",
  ]);
});

Deno.test("each caveat of an answer stands only where it applies", () => {
  const full = workloadOf("a", { unfit: 1 }, "0/1 nodes are available: 1 Insufficient cpu.");
  const denied = workloadOf("a", { unfit: 1 }, 'pods "a" is forbidden: Insufficient rights');
  const search = { nodes: 2, nodesBefore: 2, lowerBound: { nodes: 1, resource: null }, nodesInRandomOrder: 3 };
  const order = /^Which pods go without.*$/;
  const cases: [Partial<CapacityAnswer>, RegExp][] = [
    [{ workloads: [full, workloadOf("b", { pending: 1 })], nodes: [nodeOf("n", 4)] }, /^$/],
    [{ workloads: [denied, workloadOf("b", { placed: 1 })] }, /^$/],
    [{ workloads: [full, workloadOf("b", { moved: 1 })] }, order],
    [{ workloads: [full, workloadOf("b", { placed: 1 })] }, order],
    [
      { workloads: [workloadOf("a", { unfit: 1 }, "a taint"), workloadOf("b", { placed: 1 }, full.reason)] },
      /^$/,
    ],
    [{ preemptions: [{ pod: "", workload: "", node: "", by: "", outcome: "lost" }] }, order],
    [{ nodes: [nodeOf("n", 5)] }, /^The input requests more than these nodes have: n\.$/],
    [{ fewestNodes: search, workloads: [full, full] }, /they needed 3 nodes\.$/],
    [{ fewestNodes: { ...search, nodesInRandomOrder: null } }, /even with the present nodes\.$/],
    [{ fewestNodes: { ...search, nodes: 0 } }, /keeps all\.$/],
  ];
  for (const [fields, text] of cases) match(tables.caveatsOf(answerWith(fields)).join("\n"), text);
});

Deno.test("a scheduler's worst run has the worst verdict, then most pods without a node, and then most nodes", () => {
  const runOf = (seed: number, pods: Partial<OutcomeCounts>, nodes = 1) => ({
    ...answerWith({ pods: { ...none, ...pods }, nodes: Array.from({ length: nodes }, () => nodeOf("n", 0)) }),
    scheduler: "a",
    seed,
  });
  const three = { unfit: 1, lost: 1, unchecked: 1 };
  const runs = [runOf(1, { unfit: 2 }, 9), runOf(2, three), runOf(3, three, 2), runOf(4, three, 2), runOf(5, three)];
  equal(tables.worstRuns(runs).map(({ seed }) => seed), [3]);
  const doubted = { ...runOf(9, three), verdict: "unknown" as const };
  equal(tables.worstRuns([...runs, doubted]).map(({ seed }) => seed), [9]);
  const rowWith = (count: number) =>
    tables.runTable([{
      ...runOf(1, three),
      workloads: Array.from({ length: count }, (_, i) => workloadOf(`w${i}`, { lost: 1 })),
    }])[1]?.join(" ") ?? "";
  match(rowWith(5), /^a 1 fits 1 3 0 .*w4$/);
  match(rowWith(6), /w4 and others$/);
});
