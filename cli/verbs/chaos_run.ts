import { clusterOptions } from "../../cluster/options/mod.ts";
import { rateMax, repeatMax } from "../../experiments/consistency/limits.ts";
import { scenarios } from "../../experiments/consistency/scenarios.ts";
import { injectableStoreBugs } from "../../cluster/model/mod.ts";
import { requireWritableFile } from "../../cluster/system/mod.ts";
import { duration, outputFlag, parseWholeNumber, path, positiveIntegerParser } from "../flags.ts";
import { defineVerb } from "../verb.ts";

/** Parses `200` or `200rps` as operations per second. */
function rate(text: string): number {
  return positiveIntegerParser(rateMax)(text.replace(/\s*(rps|\/s)\s*$/i, ""));
}

export const chaosRun = defineVerb({
  name: "run",
  summary: "inject faults repeatedly under load, and check what the clients observed",
  takes: { scenario: { help: "the fault scenario to run", choices: [...scenarios, "machine-loss", "nemesis"] } },
  flags: {
    name: {
      value: "<name>",
      help: "cluster name; a temporary cluster is created if it does not exist",
      default: "default",
    },
    repeat: {
      value: "<n>",
      help: `number of faults to inject; at most ${repeatMax}`,
      parse: positiveIntegerParser(repeatMax),
      default: 5,
    },
    load: {
      value: "<rate>",
      help: `operations per second, e.g. 200rps; at most ${rateMax}`,
      parse: rate,
      default: 100,
      defaultText: "100rps",
    },
    seed: {
      value: "<n>",
      help: "random seed for keys, actions and pauses (default: random, and printed)",
      parse: parseWholeNumber,
    },
    timers: { ...clusterOptions.timers, help: "timer profile of the temporary cluster" },
    on: {
      value: "<what>",
      help: "send the load to the API, or directly to a store of three members",
      choices: ["api", "store"],
    },
    bug: {
      value: "<bug>",
      help: "for testing the checker: disable one safety rule of the store",
      choices: injectableStoreBugs,
    },
    against: {
      value: "<whom>",
      help: "also run the experiment on a three-member etcd, and compare",
      choices: ["etcd"],
    },
    for: {
      value: "<duration>",
      help: "duration of the nemesis scenario",
      parse: duration,
      default: 60_000,
      defaultText: "60s",
    },
    json: { value: "<file.json>", help: "also write the report as JSON", parse: path },
    report: { value: "<file.html>", help: "also write a self-contained HTML report with plots", parse: path },
    output: outputFlag,
  },
  examples: ["deno task cluster chaos run leader-kill --repeat 20 --load 200rps --report failover.html"],
  notes:
    "Exit code 4: an acknowledged write was lost, a watch skipped, repeated or reordered an event, or the history is not linearizable.",
  async run({ scenario, load, for: forMs, ...given }) {
    for (const file of [given.json, given.report]) if (file !== undefined) await requireWritableFile(file);
    if (scenario === "nemesis") {
      return (await import("../chaos_nemesis.ts")).chaosNemesis({ ...given, forMs, rate: load });
    }
    const isStoreOnly = given.bug !== undefined || given.against !== undefined || scenario === "power-loss";
    const on = given.on ?? (isStoreOnly ? "store" : "api");
    return (await import("../chaos_run.ts")).chaosRun({ ...given, on, scenario, rate: load });
  },
});
