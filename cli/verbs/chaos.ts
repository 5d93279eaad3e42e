/** Defines the verbs of `cluster chaos`: one for each kind of fault, and those that heal and run experiments. */
import { faultKinds, type FaultVerb, faultVerbs, namespaceOption } from "../../cluster/host/faults/mod.ts";
import { type Argument, defineClusterVerb, type Verb, type VerbGroup } from "../verb.ts";
import { chaosRun } from "./chaos_run.ts";
import { chaosSchema, chaosSurvey } from "./chaos_survey.ts";

const targetsHelp =
  "worker-2, zone=zone-b, pod/NAME, a label selector, control-plane-0, a component (store-1), its kind (store) or leader";

const targetArguments = {
  targets: { help: `comma-separated targets: ${targetsHelp}`, many: true },
  sides: {
    help:
      "the two sides, as A B or 'A|B'; with one side, the other is everything else; each side is a list of targets, as for kill",
    many: true,
  },
} as const satisfies Record<string, Argument>;

function faultVerb(verb: FaultVerb): Verb {
  const { summary, takes, options, examples } = faultKinds[verb];
  return defineClusterVerb({
    name: verb,
    summary,
    takes: { [takes === "sides" ? "side" : "target"]: targetArguments[takes] },
    flags: options,
    examples: examples.map((example) => `deno task cluster chaos ${example}`),
    run: async (cluster, given) =>
      (await import("../chaos.ts")).chaosInject(cluster, {
        verb,
        targets: given.side ?? given.target ?? [],
        options: given,
      }),
  });
}

const chaosResume = defineClusterVerb({
  name: "resume",
  summary: "resume one paused target (SIGCONT), or all of them",
  takes: { target: { help: "a target, as for pause; default: all that are paused", optional: true } },
  flags: { namespace: namespaceOption },
  run: async (cluster, { target, namespace }) => (await import("../chaos.ts")).chaosResume(cluster, target, namespace),
});

const chaosHeal = defineClusterVerb({
  name: "heal",
  summary: "remove all injected faults, or those of one target",
  takes: { target: { help: "a target, as for kill; default: all", optional: true } },
  flags: { namespace: namespaceOption },
  run: async (cluster, { target, namespace }) => (await import("../chaos.ts")).chaosHeal(cluster, target, namespace),
});

export const chaosVerbs: VerbGroup = {
  name: "chaos",
  summary: "break nodes, zones or pods, by hand or in an experiment that measures the cost",
  verbs: [chaosRun, chaosSurvey, ...faultVerbs.map(faultVerb), chaosResume, chaosHeal, chaosSchema],
};
