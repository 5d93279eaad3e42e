import type { Flag } from "../../cluster/model/mod.ts";
import { duration, parseFraction } from "../flags.ts";
import { type Argument, defineClusterVerb, type VerbGroup } from "../verb.ts";
import { chaosRun } from "./chaos_run.ts";

/** Defines the verbs of `cluster chaos` and the arguments that select their targets. */

const componentArgument = { help: "a component name (store-1) or kind (store)" } as const satisfies Argument;
const leaderFlag = { help: "choose the current leader of that kind" } as const satisfies Flag;

const sidesArgument = {
  help: "two sides as A B or 'A|B', or one side against all others; a side is comma-separated names, kinds or leader",
  many: true,
} as const satisfies Argument;
const oneWayFlag = { help: "affect only the traffic from the first side to the second" } as const satisfies Flag;

const chaosKill = defineClusterVerb({
  name: "kill",
  summary: "SIGKILL one component; the supervisor restarts it",
  takes: { component: componentArgument },
  flags: { leader: leaderFlag },
  examples: ["deno task cluster chaos kill store --leader"],
  run: async (cluster, { component, leader }) => (await import("../chaos.ts")).chaosKill(cluster, component, leader),
});

const chaosPause = defineClusterVerb({
  name: "pause",
  summary: "SIGSTOP one component; its connections stay open but idle",
  takes: { component: componentArgument },
  flags: { leader: leaderFlag },
  run: async (cluster, { component, leader }) => (await import("../chaos.ts")).chaosPause(cluster, component, leader),
});

const chaosResume = defineClusterVerb({
  name: "resume",
  summary: "SIGCONT one component, or every one that is paused",
  takes: {
    component: { help: "a component name (store-1) or kind (store); default: all paused components", optional: true },
  },
  run: async (cluster, { component }) => (await import("../chaos.ts")).chaosResume(cluster, component ?? null),
});

const chaosPartition = defineClusterVerb({
  name: "partition",
  summary: "partition components from each other: their traffic is silently dropped",
  takes: { side: sidesArgument },
  flags: { oneWay: oneWayFlag },
  examples: [
    "deno task cluster chaos partition leader store",
    "deno task cluster chaos partition 'store-0|store-1,store-2'",
    "deno task cluster chaos partition apiserver-0 store --one-way",
  ],
  run: async (cluster, { side, oneWay }) =>
    (await import("../chaos_faults.ts")).chaosLinks(cluster, { groups: side, oneWay, condition: { cut: true } }),
});

const chaosDelay = defineClusterVerb({
  name: "delay",
  summary: "add latency to the links between components",
  takes: { side: sidesArgument },
  flags: {
    oneWay: oneWayFlag,
    by: { value: "<duration>", help: "latency to add in each direction, e.g. 75ms", parse: duration, required: true },
    jitter: {
      value: "<duration>",
      help: "maximum random latency to add on top of --by",
      parse: duration,
      default: 0,
      defaultText: "none",
    },
  },
  async run(cluster, { side, oneWay, by, jitter }) {
    const { chaosLinks } = await import("../chaos_faults.ts");
    await chaosLinks(cluster, { groups: side, oneWay, condition: { delayMs: by, jitterMs: jitter } });
  },
});

const chaosDrop = defineClusterVerb({
  name: "drop",
  summary: "drop a share of the traffic between components; streams retransmit after 200 ms",
  takes: { side: sidesArgument },
  flags: {
    oneWay: oneWayFlag,
    share: { value: "<share>", help: "share of the traffic to drop, e.g. 50%", parse: parseFraction, required: true },
  },
  async run(cluster, { side, oneWay, share }) {
    const { chaosLinks } = await import("../chaos_faults.ts");
    await chaosLinks(cluster, { groups: side, oneWay, condition: { lossRate: share } });
  },
});

const chaosDiskFull = defineClusterVerb({
  name: "disk-full",
  summary: "simulate a full disk for a component",
  takes: { component: { help: "comma-separated component names or kinds, or leader for the store's leader" } },
  run: async (cluster, { component }) => (await import("../chaos_faults.ts")).chaosDiskFull(cluster, component),
});

const chaosHeal = defineClusterVerb({
  name: "heal",
  summary: "remove all injected network and disk faults",
  run: async (cluster) => (await import("../chaos_faults.ts")).chaosHeal(cluster),
});

export const chaosVerbs: VerbGroup = {
  name: "chaos",
  summary: "inject faults into a cluster",
  verbs: [
    chaosKill,
    chaosPause,
    chaosResume,
    chaosPartition,
    chaosDelay,
    chaosDrop,
    chaosDiskFull,
    chaosHeal,
    chaosRun,
  ],
};
