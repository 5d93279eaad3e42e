import { kebabCase, parseChoice, ValueError } from "../../base/values/mod.ts";
import { clusterOptions } from "../../cluster/options/mod.ts";
import { rateMax } from "../../experiments/engine/clients/limits.ts";
import { failureCases, parseCases } from "../../experiments/chaos/failure_cases.ts";
import { scenarios } from "../../experiments/chaos/scenarios.ts";
import { controlPlaneLoad, maxRounds } from "../../experiments/engine/limits.ts";
import { contextOf } from "../../experiments/engine/subjects/choice.ts";
import { injectableStoreBugs } from "../../cluster/model/mod.ts";
import { mayExist, requireWritableFile, usageError } from "../../cluster/system/mod.ts";
import { acceptFlag } from "../accept_flag.ts";
import { duration, outputFlag, parseWholeNumber, path, positiveIntegerParser } from "../flags.ts";
import { manifestFlagNames, manifestFlags } from "../manifest_flags.ts";
import { cleanUpFlag, subjectFlag } from "../subject_flag.ts";
import { defineVerb } from "../verb.ts";

/** Parses `200` or `200rps` as operations per second. */
function rate(text: string): number {
  return positiveIntegerParser(rateMax)(text.replace(/\s*(rps|\/s)\s*$/i, ""));
}

const builtIn = ["control-plane", ...scenarios, "machine-loss", "nemesis"] as const;

/** The flags that only the built-in scenarios take, with the field of a file that replaces each. */
const fileFields = {
  load: "traffic",
  on: "traffic",
  timers: "cluster.timers",
  timerOverrides: "cluster.timers",
  bug: "subject.bug",
  for: "steps",
  cases: "vary",
  controller: "the traffic { controller: FILE }",
};

export const chaosRun = defineVerb({
  name: "run",
  summary: "run an experiment: inject faults under load, and report what the clients observed",
  takes: { scenario: { help: `an experiment file, or one of ${builtIn.join(", ")}`, parse: path, suggests: builtIn } },
  flags: {
    subject: subjectFlag,
    cleanUp: cleanUpFlag,
    virtual: { help: "simulate the cluster on a virtual clock, which is much faster; no container runs" },
    fullSimulation: { help: "with --virtual: simulate every apiserver, message and disk, which is slower" },
    out: { value: "<directory>", help: "write the report as HTML, JSON, JUnit and CSV", parse: path },
    name: {
      value: "<name>",
      help: "cluster name; a temporary cluster is created if it does not exist",
      default: "default",
    },
    repeat: {
      value: "<n>",
      help:
        `how often to run an experiment file or a case of control-plane, or how many faults another scenario injects; at most ${maxRounds}`,
      parse: positiveIntegerParser(maxRounds),
      default: 5,
      defaultText: "the file's repeat, or 1; for a scenario, 5, but 1 for control-plane",
    },
    load: {
      value: "<rate>",
      help: `operations per second, e.g. 200rps; at most ${rateMax}`,
      parse: rate,
      default: 100,
      defaultText: `100rps; for control-plane, ${controlPlaneLoad}rps`,
    },
    seed: {
      value: "<n>",
      help:
        "seed of the first run's random choices (default: the file's seed, or 1; for a scenario, random and printed)",
      parse: parseWholeNumber,
    },
    timers: {
      ...clusterOptions.timers,
      help: "timer profile of the temporary cluster; upstream for --subject kubernetes",
    },
    timerOverrides: {
      ...clusterOptions.timerOverrides,
      help: "for control-plane, timers that differ from the profile's, e.g. leaseDuration=3s,renewDeadline=2s",
    },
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
      help:
        "for comparison, also run a scenario on real etcd, or control-plane or an experiment file on the real Kubernetes",
      choices: ["etcd", "kubernetes"],
    },
    for: {
      value: "<duration>",
      help: "duration of the nemesis scenario, or of each fault of control-plane",
      parse: duration,
      default: 60_000,
      defaultText: "60s; for control-plane, as long as its timers need",
    },
    cases: {
      value: "<list>",
      help: "run only these cases of control-plane, e.g. apiserver,quorum/kill or pause",
      parse: parseCases,
      defaultText: `all ${failureCases.length}`,
    },
    controller: {
      value: "<file>",
      help: "for control-plane, run the controller that this file describes as a sixth probe, with four more cases",
      parse: path,
    },
    accept: acceptFlag,
    json: { value: "<file.json>", help: "also write the report as JSON", parse: path },
    report: { value: "<file.html>", help: "also write a self-contained HTML report with plots", parse: path },
    ...manifestFlags,
    output: outputFlag,
  },
  reports: { files: ["json", "report"] },
  flagGroups: {
    "Common": [
      "subject",
      "cleanUp",
      "virtual",
      "fullSimulation",
      "out",
      "repeat",
      "seed",
      "name",
      "against",
      "accept",
      "output",
      "json",
      "report",
    ],
    "The manifests of an experiment file": manifestFlagNames,
    "The built-in scenarios only": ["load", "for", "cases", "controller", "timers", "timerOverrides", "on", "bug"],
  },
  examples: [
    "deno task cluster chaos run control-plane --out report",
    "deno task cluster chaos run examples/experiments/zone.yaml --virtual --out report",
    "deno task cluster chaos run leader-kill --repeat 20 --load 200rps --report failover.html",
  ],
  notes:
    "Exit code 4: an expectation or a step failed, an acknowledged write was lost, a watch skipped, repeated or reordered an event, the history is not linearizable, or a doubt was not accepted.",
  async run({ scenario: word, load, for: forMs, virtual, out, against, ...given }, sources) {
    for (const file of [given.json, given.report]) if (file !== undefined) await requireWritableFile(file);
    if (given.fullSimulation && !virtual) throw usageError("--full-simulation needs --virtual");
    const scenario = await scenarioOf(word);
    if (scenario === null) {
      for (const [flag, field] of Object.entries(fileFields)) {
        if (sources.get(flag) !== "flag") continue;
        throw usageError(`--${kebabCase(flag)} is for the built-in scenarios; a file has ${field}`);
      }
      if (against === "etcd") throw usageError("--against etcd is for leader-kill and pause-leader");
      const name = sources.has("name") ? given.name : undefined;
      const repeat = sources.has("repeat") ? given.repeat : undefined;
      return (await import("../chaos_experiment.ts")).chaosExperiment(word, {
        ...given,
        against,
        virtual,
        out,
        name,
        repeat,
      });
    }
    const stray = manifestFlagNames.find((flag) => sources.has(flag));
    if (stray !== undefined) throw usageError(`--${stray} is for an experiment file; a scenario has no manifests`);
    if (given.controller !== undefined) {
      if (scenario !== "control-plane") throw usageError("--controller is for the scenario control-plane");
      if (virtual) throw usageError("--controller needs a live cluster", { hint: "leave out --virtual" });
      if (contextOf(given.subject) !== undefined) {
        throw usageError(`--subject ${given.subject} takes no --controller, which writes outside the run's namespace`);
      }
    }
    if (given.cleanUp || contextOf(given.subject) !== undefined) {
      throw usageError(
        "--subject context/NAME and --clean-up need an experiment file, since a scenario injects faults",
        {
          hint: "examples/experiments/your-cluster.yaml has the probes, and a command in the place of the fault",
        },
      );
    }
    if (scenario === "control-plane") {
      const ifGiven = <T>(flag: string, value: T) => sources.has(flag) ? value : undefined;
      return (await import("../chaos_control_plane.ts")).chaosControlPlane({
        ...given,
        virtual,
        out,
        against,
        name: ifGiven("name", given.name),
        repeat: ifGiven("repeat", given.repeat) ?? 1,
        rate: ifGiven("load", load) ?? controlPlaneLoad,
        forMs: ifGiven("for", forMs),
        hasTimers: sources.get("timers") === "flag",
        ...given.subject === "kubernetes" && !sources.has("timers") && { timers: "upstream" },
      });
    }
    if (given.cases !== undefined) throw usageError("--cases is for the scenario control-plane");
    if (sources.get("timerOverrides") === "flag") {
      throw usageError("--timer-overrides is for the scenario control-plane");
    }
    if (against === "kubernetes" || given.subject !== "sauropod") {
      const flag = against === "kubernetes" ? "--against kubernetes" : `--subject ${given.subject}`;
      throw usageError(`${flag} needs the scenario control-plane, or an experiment file`, {
        hint: "deno task cluster examples writes the scenarios as files, into examples/experiments/scenarios",
      });
    }
    const isStoreOnly = given.bug !== undefined || against !== undefined || scenario === "power-loss";
    // The nemesis always runs on Sauropod's store.
    const on = scenario === "nemesis" ? "store" : given.on ?? (isStoreOnly ? "store" : "api");
    return (await import("../chaos_run.ts")).chaosRun({
      ...given,
      scenario,
      on,
      forMs,
      virtual,
      out,
      rate: load,
      against: scenario === "nemesis" ? undefined : against,
      name: sources.has("name") ? given.name : undefined,
    });
  },
});

/** Returns the built-in scenario of that name, or null for a file. @throws CliError for a misspelt scenario */
async function scenarioOf(word: string): Promise<typeof builtIn[number] | null> {
  try {
    return parseChoice(builtIn, word);
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    if (word === "-" || /[./]/.test(word) || await mayExist(word)) return null;
    throw usageError(`"${word}" is neither a file nor a scenario. ${error.message}`);
  }
}
