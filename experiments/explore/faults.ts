import { prng } from "../../base/prng.ts";

/**
 * One fault injected into the operator. Step 0 is the operator's start. The scenario's steps, and the writes within a
 * step, count from 1.
 */
export type Fault =
  /** The write is stored, and the operator is killed before it sees the response. */
  | { readonly kind: "kill"; readonly step: number; readonly write: number }
  /** The write is refused: with 409 if it can conflict, otherwise with 500. */
  | { readonly kind: "conflict"; readonly step: number; readonly write: number }
  /** The write is stored, but the operator receives a timeout error. */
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

/** Plans one run that kills the operator after each write, and one in which it is down during each step. */
export function crashPlans(steps: readonly StepActivity[]): Fault[][] {
  return steps.flatMap(({ writes }, step): Fault[][] => [
    ...upTo(writes).map((write): Fault[] => [{ kind: "kill", step, write }]),
    ...step === 0 ? [] : [[{ kind: "down", step } as const]],
  ]);
}

export function apiFaults(steps: readonly StepActivity[]): Fault[] {
  return steps.flatMap(({ writes, notified }, step): Fault[] => [
    ...(["conflict", "lost-response"] as const).flatMap((kind) => upTo(writes).map((write) => ({ kind, step, write }))),
    ...(["lag", "broken-watch"] as const).flatMap((kind) =>
      step === 0 ? [] : notified.toSorted().map((resource) => ({ kind, step, resource }))
    ),
  ]);
}

/** Plans `count` runs by drawing faults without replacement, so that each is tried before any is repeated. */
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
    // Add a crash to one plan in four, because the crash plans test crashes only without other faults.
    const crash = random.int(4) === 0 ? crashes[random.int(crashes.length)] : undefined;
    return [...plan, ...crash === undefined ? [] : [crash]].sort((a, b) => a.step - b.step);
  });
}

export function faultText(fault: Fault): string {
  const detail = "write" in fault ? ` at write ${fault.write}` : "resource" in fault ? ` of ${fault.resource}` : "";
  return `${fault.kind}${detail} in step ${fault.step}`;
}

/** Parses a fault from a saved failure. Returns null if it is invalid. */
export function readFault({ kind, step, write, resource }: Readonly<Record<string, unknown>>): Fault | null {
  if (typeof step !== "number" || !Number.isInteger(step) || step < 0) return null;
  if (kind === "down") return { kind, step };
  if (kind === "lag" || kind === "broken-watch") return typeof resource === "string" ? { kind, step, resource } : null;
  if (kind !== "kill" && kind !== "conflict" && kind !== "lost-response") return null;
  return typeof write === "number" && Number.isInteger(write) && write > 0 ? { kind, step, write } : null;
}
