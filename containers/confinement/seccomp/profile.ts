import type { Abi } from "../../syscalls/table.ts";

/** The kernel's SECCOMP_RET_* actions. A filter returns one of them, with data in the low 16 bits. */
export const seccompActions = {
  killProcess: 0x8000_0000,
  killThread: 0x0000_0000,
  trap: 0x0003_0000,
  errno: 0x0005_0000,
  trace: 0x7ff0_0000,
  log: 0x7ffc_0000,
  allow: 0x7fff_0000,
} as const;

const EPERM = 1;
const ENOSYS = 38;
export const epermAction = seccompActions.errno | EPERM;
/** Returns ENOSYS, which programs take for an older kernel, so that they fall back to another call. */
export const enosysAction = seccompActions.errno | ENOSYS;

export type Comparison = "NE" | "LT" | "LE" | "EQ" | "GE" | "GT" | "MASKED_EQ";

/** A condition on the argument at `index`. For `MASKED_EQ`, `value` is the mask and `valueTwo` the expected result. */
export interface SeccompCondition {
  readonly index: number;
  readonly op: Comparison;
  readonly value: bigint;
  readonly valueTwo: bigint;
}

/** The circumstances in which a rule applies, as in the `includes` and `excludes` of Docker's profiles. */
export interface SeccompScope {
  /** Capability names without the CAP_ prefix. */
  readonly capabilities?: readonly string[];
  /** Architectures by their Go names, such as `amd64` and `arm64`. */
  readonly architectures?: readonly string[];
  readonly minKernel?: readonly [major: number, minor: number];
}

export interface SeccompRule {
  readonly names: readonly string[];
  readonly action: number;
  /** The conditions on the arguments, all of which must hold. */
  readonly conditions: readonly SeccompCondition[];
  readonly includes?: SeccompScope;
  /** The rule does not apply if any of this scope matches. */
  readonly excludes?: SeccompScope;
}

export interface SeccompProfile {
  readonly defaultAction: number;
  /** The 32-bit ABIs that are allowed besides the native one. */
  readonly abis: readonly Abi[];
  readonly rules: readonly SeccompRule[];
}

export class SeccompError extends Error {
  override readonly name = "SeccompError";
}
