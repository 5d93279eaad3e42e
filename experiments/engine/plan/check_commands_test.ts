import { deepStrictEqual as equal, match, throws } from "node:assert/strict";
import { errorMessage } from "../../../base/errors.ts";
import { type ClusterSpec, runtimesWhere } from "../../../cluster/model/mod.ts";
import type { Step, Traffic, UserCommand, Variant } from "../experiment_file/types.ts";
import type { System } from "../recording/rows.ts";
import { checkCommand, checkFoundTargets, checkSender, firstProgramOf, wordsOf } from "./check_commands.ts";

// The casts in this file are safe, because the checks read only the fields that are given.
const containers = { runtime: runtimesWhere(({ images }) => images === "any")[0], workers: 1 } as ClusterSpec;
const simulated: ClusterSpec = { ...containers, runtime: "hollow" };
const processes: ClusterSpec = { ...containers, runtime: "process" };
const pod = { kind: "pod", line: 3 } as Traffic;
const fromOutside = { kind: "service", from: undefined } as Traffic;
const fromNode = { kind: "service", from: "worker-1", line: 4 } as Traffic;

Deno.test("run needs a live cluster, exec and client pods need containers too, and from needs isolated ones", () => {
  const cases: ["run" | "exec" | Traffic, ClusterSpec, System, RegExp][] = [
    ["run", simulated, "live", /^accepted/],
    ["run", containers, "virtual", /^run needs a live/],
    ["exec", processes, "live", /^accepted/],
    ["exec", simulated, "kubernetes", /^exec needs nodes/],
    ["exec", simulated, "live", /^exec needs nodes/],
    ["exec", { ...containers, workers: 0 }, "live", /^exec needs nodes/],
    [pod, processes, "live", /^accepted/],
    [pod, simulated, "live", /^a client pod needs nodes/],
    [fromOutside, simulated, "virtual", /^accepted/],
    [fromNode, containers, "live", /^accepted/],
    [fromNode, processes, "live", /^from needs isolated/],
  ];
  for (const [what, spec, system, expected] of cases) {
    let outcome = "accepted";
    try {
      if (typeof what === "string") checkCommand({ kind: what } as UserCommand, spec, system);
      else checkSender(what, spec, system);
    } catch (error) {
      outcome = errorMessage(error);
    }
    match(outcome, expected);
  }
  throws(() => checkSender(pod, containers, "virtual"), { hint: "leave out --virtual" });
});

Deno.test("each found/NAME in the words of a step needs a command that the cluster can run", () => {
  const variant = { finders: new Map([["primary", { kind: "exec" }]]) } as unknown as Variant;
  const check = (step: object, spec = containers) => checkFoundTargets(wordsOf(step as Step), variant, spec, "live");
  equal(check({ kind: "fault", request: { targets: ["worker-1", "found/primary"] } }), true);
  equal(check({ kind: "wait", object: { name: "found/primary" } }), true);
  equal([check({ kind: "drain", target: "worker-1" }), check({ kind: "sleep" })], [false, false]);
  throws(() => check({ kind: "drain", target: "found/other" }), /targets has no other/);
  throws(() => check({ kind: "drain", target: "found/primary" }, simulated), /exec needs nodes/);
});

Deno.test("firstProgramOf() names what may run the user's code", () => {
  const cases: [object, string | undefined][] = [
    [{ steps: [{ kind: "sleep" }], traffic: [fromOutside] }, undefined],
    [{ setup: [] }, "the field setup"],
    [{ steps: [{ kind: "run", line: 1 }] }, "the step run in line 1"],
    [{ steps: [{ kind: "exec", line: 2 }], traffic: [pod] }, "the step exec in line 2"],
    [{ traffic: [pod] }, "traffic with pod in line 3"],
    [{ traffic: [fromNode] }, "traffic with from in line 4"],
    [{ finders: new Map() }, "the field targets"],
  ];
  for (const [fields, text] of cases) {
    equal(firstProgramOf({ steps: [], traffic: [], ...fields } as unknown as Variant), text);
  }
});
