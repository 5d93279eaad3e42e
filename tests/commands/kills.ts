/** Draws the interruptions of one scenario from a seed, and plays them on one cluster. */
import { prng } from "../../base/prng.ts";
import { disturbances, type Interruption, isDisturbanceName } from "./disturbances.ts";
import { type Scenario, Site } from "./interruptions.ts";
import { canEmulateMachines } from "./machine.ts";
import { machineScenarios } from "./machine_scenarios.ts";
import { scenarios } from "./scenarios.ts";

export interface Plan {
  readonly seed: number;
  /** How many interruptions each scenario gets, at random steps. By default, it gets one at every step. */
  readonly draws?: number | undefined;
  /** The kinds to draw from, by default all. */
  readonly kinds?: readonly string[] | undefined;
  /** These replace the drawn ones. */
  readonly interruptions?: readonly Interruption[] | undefined;
}

export function allScenarios(site: Site): Scenario[] {
  return [...scenarios(site), ...canEmulateMachines() ? machineScenarios(site) : []];
}

function formatInterruption({ kind, step, delayMs = 0, startsFirst }: Interruption): string {
  return `${kind}:${step}:${delayMs}${startsFirst ? ":start" : ""}`;
}

export function parseInterruption(text: string): Interruption {
  const [, kind = "", step, delayMs = 0, start] = /^([a-z-]+):(\d+)(?::(\d+))?(:start)?$/.exec(text) ?? [];
  if (isDisturbanceName(kind)) {
    return { kind, step: Number(step), delayMs: Number(delayMs), startsFirst: start !== undefined };
  }
  throw new Error(`"${text}" is not KIND:STEP[:DELAY_MS][:start] with one of ${Object.keys(disturbances).join(", ")}`);
}

/** The kinds take turns, from a random one on. A loss of power may also come right after the last step. */
function draw(title: string, steps: number, { seed, draws, kinds: chosen }: Plan): Interruption[] {
  const random = prng([...title].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) >>> 0, seed));
  const kinds = Object.keys(disturbances).filter(isDisturbanceName)
    .filter((kind) => canEmulateMachines() || !disturbances[kind].needsOwnDisk)
    .filter((kind) => chosen?.some((text) => kind.startsWith(text)) ?? true);
  if (kinds.length === 0) throw new Error(`No kind of interruption that can be tried here begins with ${chosen}`);
  const first = random.int(kinds.length);
  return Array.from({ length: draws ?? steps }, (_, i) => {
    const kind = kinds[(first + i) % kinds.length] ?? "kill";
    const isAfterEnd = disturbances[kind].restartsMachine && random.int(4) === 0;
    const step = draws === undefined ? i + 1 : isAfterEnd ? steps * 2 : 1 + random.int(steps);
    return { kind, step, delayMs: random.int(3) === 0 ? random.int(1_500) : 0, startsFirst: random.int(2) === 0 };
  });
}

/** Prints a line for each interruption. After a failure, the next one gets a new cluster. */
export async function playScenario(title: string, plan: Plan): Promise<void> {
  let pending = plan.interruptions?.slice();
  while (pending === undefined || pending.length > 0) {
    await using site = await Site.make();
    const scenario = allScenarios(site).find((each) => each.title === title);
    if (scenario === undefined) throw new Error(`There is no scenario "${title}"`);
    await site.populate(scenario);
    if (pending === undefined) {
      const { effects } = await site.play(scenario, null);
      if (effects === 0) throw new Error(`${title} has no effect`);
      pending = draw(title, effects, plan);
      if (plan.draws === undefined && canEmulateMachines()) pending.push({ kind: "power-loss", step: effects * 2 });
    }
    for (let next; (next = pending.shift()) !== undefined;) {
      const line = `"${title}" --at ${formatInterruption(next)}`;
      try {
        const { wasDisturbed } = await site.play(scenario, next);
        console.log(`${wasDisturbed ? "ok" : "ended earlier"} ${line}`);
      } catch (error) {
        const { message, cause } = error instanceof Error ? error : new Error(String(error));
        console.log(`FAILED ${line}\n${message}\n${Deno.inspect(cause).split("\n").slice(0, 30).join("\n")}`);
        break;
      }
    }
  }
}
