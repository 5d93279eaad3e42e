import { prng } from "../../base/prng.ts";

/**
 * One thing that goes wrong for the operator. Step 0 is the operator's start; the scenario's steps count from 1, and so do
 * the writes within a step.
 */
export type Fault =
  /** The write is stored, and the operator is killed before it sees the response. */
  | { readonly kind: "kill"; readonly step: number; readonly write: number }
  /** The write is refused: with 409 if it can conflict, otherwise with 500. */
  | { readonly kind: "conflict"; readonly step: number; readonly write: number }
  /** The write is stored, and the operator is told that it timed out. */
  | { readonly kind: "lost-response"; readonly step: number; readonly write: number }
  /** The operator does not run while the step is applied. */
  | { readonly kind: "down"; readonly step: number }
  /** The step's events of this resource arrive late. */
  | { readonly kind: "lag"; readonly step: number; readonly resource: string }
  /** The step's events of this resource never arrive: the watch expires, and the operator has to list again. */
  | { readonly kind: "broken-watch"; readonly step: number; readonly resource: string };

/** The operator's activity in one step of a run without faults. */
export interface StepActivity {
  readonly writes: number;
  /** The resources whose watches delivered something. */
  readonly notified: readonly string[];
}

const faultsPerRunMax = 3;

function upTo(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index + 1);
}

/** One run for each write after which the operator can be killed, and one for each step that it can miss. */
export function crashPlans(steps: readonly StepActivity[]): Fault[][] {
  return steps.flatMap(({ writes }, step): Fault[][] => [
    ...upTo(writes).map((write): Fault[] => [{ kind: "kill", step, write }]),
    ...step === 0 ? [] : [[{ kind: "down", step } as const]],
  ]);
}

/** Every fault of the API that can hit an operator with this activity. */
export function apiFaults(steps: readonly StepActivity[]): Fault[] {
  return steps.flatMap(({ writes, notified }, step): Fault[] => [
    ...(["conflict", "lost-response"] as const).flatMap((kind) => upTo(writes).map((write) => ({ kind, step, write }))),
    ...(["lag", "broken-watch"] as const).flatMap((kind) =>
      step === 0 ? [] : notified.toSorted().map((resource) => ({ kind, step, resource }))
    ),
  ]);
}

/** Deals faults from a shuffled list of all possible ones, so that each is tried once before any is repeated. */
export function seededPlans(steps: readonly StepActivity[], seed: number, count: number): Fault[][] {
  const all = apiFaults(steps);
  const crashes = crashPlans(steps).flat();
  const random = prng(seed);
  let remaining: Fault[] = [];
  return upTo(all.length === 0 ? 0 : count).map(() => {
    if (remaining.length === 0) remaining = [...all];
    const plan = upTo(1 + random.int(faultsPerRunMax)).flatMap(() =>
      remaining.length === 0 ? [] : remaining.splice(random.int(remaining.length), 1)
    );
    // Crashes were tried alone already, but not together with other faults.
    const crash = random.int(4) === 0 ? crashes[random.int(crashes.length)] : undefined;
    return [...plan, ...crash === undefined ? [] : [crash]].sort((a, b) => a.step - b.step);
  });
}

export function faultText(fault: Fault): string {
  const detail = "write" in fault ? ` at write ${fault.write}` : "resource" in fault ? ` of ${fault.resource}` : "";
  return `${fault.kind}${detail} in step ${fault.step}`;
}

/** Null unless `value` is a fault, as a saved failure has them. */
export function readFault({ kind, step, write, resource }: Readonly<Record<string, unknown>>): Fault | null {
  if (typeof step !== "number" || !Number.isInteger(step) || step < 0) return null;
  if (kind === "down") return { kind, step };
  if (kind === "lag" || kind === "broken-watch") return typeof resource === "string" ? { kind, step, resource } : null;
  if (kind !== "kill" && kind !== "conflict" && kind !== "lost-response") return null;
  return typeof write === "number" && Number.isInteger(write) && write > 0 ? { kind, step, write } : null;
}
