import {
  notImplemented,
  seccompActions,
  type SeccompCondition,
  type SeccompProfile,
  type SeccompRule,
  type SeccompScope,
} from "./profile.ts";
import { type Abi, systemCallNumber } from "./system_calls.ts";

/** Whom the filter is for. */
export interface SeccompContext {
  readonly processor: "x86_64" | "aarch64";
  /** Those that the container can have at all, without CAP_. */
  readonly capabilities: readonly string[];
  /** Absent: new enough for everything. */
  readonly kernel?: readonly [major: number, minor: number];
}

/** What becomes of a call: the first case whose conditions hold, else `otherwise`. */
export interface Decision {
  readonly cases: readonly { readonly conditions: readonly SeccompCondition[]; readonly action: number }[];
  readonly otherwise: number;
}

/** Holds for the call `from` and those after it, up to the next range. */
export interface Range {
  readonly from: number;
  readonly decision: Decision;
}

/** Calls of x86-64 with 32-bit pointers have this bit. Few kernels know them, and no image has been seen to need them. */
const x32 = 0x4000_0000;
/** ARM's own calls, far from all others. */
const armPrivate = 0xf_0000;

/** The profile for programs of one kind, by number. Starts at 0; neighbours differ. */
export function rangesOf(profile: SeccompProfile, abi: Abi, context: SeccompContext): Range[] {
  const byNumber = new Map<number, SeccompRule[]>();
  for (const rule of profile.rules) {
    if (!applies(rule, context)) continue;
    for (const name of rule.names) {
      const number = systemCallNumber(name, abi);
      if (number === null) continue; // of another processor, or of a kernel that nobody has yet
      const rules = byNumber.get(number);
      if (rules === undefined) byNumber.set(number, [rule]);
      else rules.push(rule);
    }
  }
  const numbers = [...byNumber.keys()].sort((a, b) => a - b);
  const ranges: Range[] = [];
  const add = (from: number, decision: Decision): void => {
    const last = ranges.at(-1);
    if (last?.from === from) ranges.pop();
    if (!isSame(ranges.at(-1)?.decision, decision)) ranges.push({ from, decision });
  };
  const otherwise = always(profile.defaultAction);
  add(0, otherwise);
  for (const number of numbers.filter((each) => each < armPrivate)) {
    add(number, decisionOf(byNumber.get(number) ?? [], profile.defaultAction));
    add(number + 1, otherwise);
  }
  // A call that is newer than the profile: programs try it and go on without, but only when told that there is none.
  const newest = numbers.findLast((each) => each < armPrivate) ?? 0;
  if (!isPermissive(profile.defaultAction)) add(newest + 1, always(notImplemented));
  for (const number of numbers.filter((each) => each >= armPrivate)) {
    add(number, decisionOf(byNumber.get(number) ?? [], profile.defaultAction));
    add(number + 1, otherwise);
  }
  if (abi === "x86_64") add(x32, always(notImplemented));
  return ranges;
}

function always(action: number): Decision {
  return { cases: [], otherwise: action };
}

function isSame(a: Decision | undefined, b: Decision): boolean {
  return a !== undefined && a.cases.length + b.cases.length === 0 && a.otherwise === b.otherwise;
}

function isPermissive(action: number): boolean {
  return action === seccompActions.allow || action === seccompActions.log;
}

/** As libseccomp has it, a rule without conditions wins over those with some, whichever came first. */
function decisionOf(rules: readonly SeccompRule[], defaultAction: number): Decision {
  const whole = rules.find(({ conditions }) => conditions.length === 0);
  return whole === undefined ? { cases: rules, otherwise: defaultAction } : always(whole.action);
}

const architectureOf = { x86_64: "amd64", aarch64: "arm64" } as const;

function applies({ includes, excludes }: SeccompRule, context: SeccompContext): boolean {
  return (includes === undefined || tests(includes, context).every(Boolean)) &&
    (excludes === undefined || !tests(excludes, context).some(Boolean));
}

function tests({ capabilities = [], architectures = [], minKernel }: SeccompScope, context: SeccompContext): boolean[] {
  const results = capabilities.map((each) => context.capabilities.includes(each));
  if (architectures.length > 0) results.push(architectures.includes(architectureOf[context.processor]));
  if (minKernel !== undefined) results.push(isAtLeast(context.kernel, minKernel));
  return results;
}

function isAtLeast(kernel: SeccompContext["kernel"], [major, minor]: readonly [number, number]): boolean {
  return kernel === undefined || kernel[0] > major || (kernel[0] === major && kernel[1] >= minor);
}
