/** Describes a run whose backlog grew. */
import { counted } from "../../report/text.ts";
import type { Bottleneck } from "./latency_types.ts";
import type { BenchRun } from "./types.ts";

const shortRunSeconds = 5;
/** A backlog that ends below this share of its peak may have been draining. */
const drainingShare = 0.9;

export function rateNumber(rate: number): string {
  return `${rate >= 100 ? Math.round(rate) : Number(rate.toPrecision(3))}`;
}

export function rateText(rate: number): string {
  return `${rateNumber(rate)} ${rate === 1 ? "pod" : "pods"} a second`;
}

export const bottleneckWords: Readonly<Record<Bottleneck, string>> = {
  scheduler: "the scheduler",
  API: "the API",
  generator: "the generator",
  machine: "the machine",
  room: "a lack of room",
};

function evidenceOf({ overload, live }: BenchRun): string {
  const { machine = null, scheduler = null, generator = null } = live?.cpuUse ?? {};
  const percent = (share: number | null) => `${Math.round(100 * (share ?? NaN))} %`;
  const part = overload?.part ? `, and pods waited in ${overload.part}` : "";
  switch (overload?.bottleneck) {
    case "machine":
      return `: its cores were ${percent(machine)} busy${part}`;
    case "generator":
      return `: bench itself could not create and watch pods that fast${
        generator === null ? "" : `, with ${percent(generator)} of a core`
      }`;
    case "room":
      return ": the nodes were full, or the scheduler did not place or admit what waited. Give more --nodes, or fewer or shorter pods";
    case "API":
      return overload.part ? `: pods waited in ${overload.part}` : ": it was slow to create pods";
    default: {
      if (!overload?.part) return ", or its bindings: pods waited after their creation";
      if (scheduler === null) return `: pods waited in ${overload.part}`;
      const hint = scheduler < 0.5 ? ". If its client has a rate limit, raise that" : "";
      return `: it used ${percent(scheduler)} of a core${part}${hint}`;
    }
  }
}

/** Returns what follows a scheduler's name. @param runs are of one workload, and at least one has an overload */
export function overloadText(runs: readonly BenchRun[]): string {
  const behind = runs.filter(({ overload }) => overload !== null);
  const worst = behind.reduce((a, b) => (b.overload?.backlog ?? 0) > (a.overload?.backlog ?? 0) ? b : a);
  const { backlog = 0, peak = 0, bottleneck = "scheduler" } = worst.overload ?? {};
  const often = runs.length > 1 ? ` in ${behind.length} of ${runs.length} runs` : "";
  const isShort = worst.pods < shortRunSeconds * (worst.rate ?? 0) && bottleneck !== "room";
  const caution = backlog < drainingShare * peak && bottleneck !== "room"
    ? ` The backlog had fallen from ${peak}, so it may only have been working off a pause; more --pods would tell.`
    : isShort
    ? ` In a run of under ${shortRunSeconds} s, one pause can look like this; more --pods would tell.`
    : "";
  return `did not keep up with ${rateText(worst.rate ?? NaN)}${often}: it bound ${
    rateNumber(worst.podsPerSecond ?? 0)
  } a second, and had a backlog of ${counted(backlog, "pod")} at the last arrival. The bottleneck is ${
    bottleneckWords[bottleneck]
  }${evidenceOf(worst)}.${caution}`;
}
