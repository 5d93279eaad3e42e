import { rateMax, repeatMax } from "../../../experiments/limits.ts";
import { scenarios } from "../../../experiments/scenarios.ts";
import { storeBugs } from "../../../cluster/model/spec.ts";
import { requireWritableFile } from "../../../cluster/user_file.ts";
import { atMost, duration, outputFlag, path, wholeNumber } from "../../flags.ts";
import { verb } from "../../verb.ts";

/** `200`, `200rps` -> operations a second. */
function rate(text: string): number {
  return atMost(rateMax)(text.replace(/\s*(rps|\/s)\s*$/i, ""));
}

export const chaosRun = verb({
  name: "run",
  summary: "break a cluster under load, again and again, and judge what its clients saw",
  takes: { scenario: { help: "what to break", choices: [...scenarios, "nemesis"] } },
  flags: {
    name: { value: "<name>", help: "which cluster; a temporary one is made when there is none", default: "default" },
    repeat: { value: "<n>", help: `how often; at most ${repeatMax}`, parse: atMost(repeatMax), default: 5 },
    load: {
      value: "<rate>",
      help: `operations a second, e.g. 200rps; at most ${rateMax}`,
      parse: rate,
      default: 100,
      defaultText: "100rps",
    },
    seed: { value: "<n>", help: "of keys, actions and pauses (default: random, printed)", parse: wholeNumber },
    timers: { value: "<profile>", help: "of a temporary cluster", choices: ["fast", "upstream"], default: "fast" },
    on: {
      value: "<what>",
      help: "through the API, or the store's own protocol (three store processes alone)",
      choices: ["api", "store"],
    },
    bug: { value: "<bug>", help: "test-only: a store without one safety rule", choices: storeBugs },
    against: { value: "<whom>", help: "the same experiment on three processes of it", choices: ["etcd"] },
    for: { value: "<duration>", help: "of nemesis", parse: duration, default: 60_000, defaultText: "60s" },
    json: { value: "<file.json>", help: "also write the report as JSON", parse: path },
    report: { value: "<file.html>", help: "also write a report with plots, one file, no network", parse: path },
    output: outputFlag,
  },
  examples: ["deno task cluster chaos run leader-kill --repeat 20 --load 200rps --report failover.html"],
  notes:
    "Exit code 4: an acknowledged write was lost, a watch skipped, repeated or disordered an event, or no order explains the history.",
  async run({ scenario, load, for: forMs, ...given }) {
    for (const file of [given.json, given.report]) if (file !== undefined) await requireWritableFile(file);
    if (scenario === "nemesis") {
      return (await import("../../chaos_nemesis.ts")).chaosNemesis({ ...given, forMs, rate: load });
    }
    const alone = given.bug !== undefined || given.against !== undefined || scenario === "power-loss";
    const on = given.on ?? (alone ? "store" : "api");
    return (await import("../../chaos_run.ts")).chaosRun({ ...given, on, scenario, rate: load });
  },
});
