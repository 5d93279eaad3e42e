import {
  enosysAction,
  seccompActions,
  type SeccompCondition,
  type SeccompProfile,
  type SeccompRule,
  type SeccompScope,
} from "./profile.ts";
import { type Abi, systemCallNumber } from "../../syscalls/table.ts";

export interface SeccompContext {
  readonly processor: "x86_64" | "aarch64";
  /** The container's bounding set, named without the CAP_ prefix. */
  readonly capabilities: readonly string[];
  /** The kernel version. If it is absent, every `minKernel` is satisfied. */
  readonly kernel?: readonly [major: number, minor: number];
}

/** The action for one system call: that of the first case whose conditions hold, or else `otherwise`. */
export interface SyscallDecision {
  readonly cases: readonly { readonly conditions: readonly SeccompCondition[]; readonly action: number }[];
  readonly otherwise: number;
}

/** A decision that applies from the system call number `from` up to the next range. */
export interface SyscallRange {
  readonly from: number;
  readonly decision: SyscallDecision;
}

/** The bit that marks x32 system calls. They return ENOSYS: few kernels support them, and no known image needs them. */
const x32SyscallBit = 0x4000_0000;
/** The first of ARM's private system call numbers, which lie far above all others. */
const armPrivateSyscallBase = 0xf_0000;

/** Resolves a profile for one ABI into ranges of call numbers, starting at 0, with equal neighbours merged. */
export function resolveSyscallRanges(profile: SeccompProfile, abi: Abi, context: SeccompContext): SyscallRange[] {
  const byNumber = new Map<number, SeccompRule[]>();
  for (const rule of profile.rules) {
    if (!applies(rule, context)) continue;
    for (const name of rule.names) {
      const number = systemCallNumber(name, abi);
      if (number === null) continue; // the call belongs to another architecture or a newer kernel
      byNumber.getOrInsert(number, []).push(rule);
    }
  }
  const numbers = [...byNumber.keys()].sort((a, b) => a - b);
  const ranges: SyscallRange[] = [];
  const add = (from: number, decision: SyscallDecision): void => {
    const last = ranges.at(-1);
    if (last?.from === from) ranges.pop();
    if (!isSame(ranges.at(-1)?.decision, decision)) ranges.push({ from, decision });
  };
  const defaultDecision = constantDecision(profile.defaultAction);
  add(0, defaultDecision);
  for (const number of numbers.filter((each) => each < armPrivateSyscallBase)) {
    add(number, decisionOf(byNumber.get(number) ?? [], profile.defaultAction));
    add(number + 1, defaultDecision);
  }
  // Calls newer than the profile return ENOSYS, as in runc, because programs fall back on that error and not on EPERM.
  const newest = numbers.findLast((each) => each < armPrivateSyscallBase) ?? 0;
  if (!isPermissive(profile.defaultAction)) add(newest + 1, constantDecision(enosysAction));
  for (const number of numbers.filter((each) => each >= armPrivateSyscallBase)) {
    add(number, decisionOf(byNumber.get(number) ?? [], profile.defaultAction));
    add(number + 1, defaultDecision);
  }
  if (abi === "x86_64") add(x32SyscallBit, constantDecision(enosysAction));
  return ranges;
}

function constantDecision(action: number): SyscallDecision {
  return { cases: [], otherwise: action };
}

function isSame(a: SyscallDecision | undefined, b: SyscallDecision): boolean {
  return a !== undefined && a.cases.length + b.cases.length === 0 && a.otherwise === b.otherwise;
}

function isPermissive(action: number): boolean {
  return action === seccompActions.allow || action === seccompActions.log;
}

/** As in libseccomp, a call's unconditional rule overrides conditional ones, whatever their order. */
function decisionOf(rules: readonly SeccompRule[], defaultAction: number): SyscallDecision {
  const unconditional = rules.find(({ conditions }) => conditions.length === 0);
  return unconditional === undefined
    ? { cases: rules, otherwise: defaultAction }
    : constantDecision(unconditional.action);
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
