/**
 * Applies the OCI `process` settings and executes the program. The order is rlimits, working directory, bounding set,
 * groups, user, capabilities, no_new_privs and execve. The seccomp filter is loaded as late as the kernel permits.
 */
import {
  AT_FDCWD,
  capabilityNames,
  LINUX_CAPABILITY_VERSION_3,
  O,
  PR,
  SECCOMP_MODE_FILTER,
} from "../syscalls/constants.ts";
import { wordArray } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { execStepLabel, interpreterStepLabel } from "./failures.ts";
import { makeDirectories, openHowStruct } from "./files.ts";
import type { HostInfo } from "./host.ts";
import { emulateMultipleIds } from "./single_id.ts";
import type { ProgramSpec } from "./types.ts";

const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

interface ExecOptions {
  readonly host: HostInfo;
  readonly beforeExec?: () => void;
}

export function execProgram(steps: SyscallListBuilder, spec: ProgramSpec, { host, beforeExec }: ExecOptions): void {
  for (const { resource, soft, hard } of spec.rlimits ?? []) {
    steps.must(`set rlimit ${resource}`, "prlimit64", 0, resource, wordArray(soft, hard), 0);
  }
  enterDirectory(steps, spec.cwd);
  steps.may("umask", 0o022);
  // A new session keyring replaces the launcher's, which may hold its user's credentials.
  const joinSessionKeyring = 1;
  steps.may("keyctl", joinSessionKeyring, 0);

  if (host.hasSingleId) emulateMultipleIds(steps, spec, (filter) => loadFilter(steps, filter));
  // Without no_new_privs, loading a filter needs CAP_SYS_ADMIN, which is dropped below.
  if (!spec.noNewPrivileges) loadFilter(steps, spec.seccomp);
  const keptCapabilities = new Set(spec.capabilities.map((name) => capabilityNumber(name)));
  for (const [number, name] of capabilityNames.entries()) {
    if (keptCapabilities.has(number)) continue;
    steps.must(`drop CAP_${name}`, "prctl", PR.CAPBSET_DROP, number, 0, 0, 0);
    steps.unless("EINVAL"); // the kernel is too old to know this capability
  }
  if (!host.hasSingleId) steps.must("set groups", "setgroups", spec.groups.length, encodeInt32s(spec.groups));
  steps.must(`become group ${spec.gid}`, "setresgid", spec.gid, spec.gid, spec.gid);
  // As under runc, a user other than root keeps its capabilities until execve, which clears them. They let it start
  // a program that only root may execute, and under no_new_privs execve grants a file no others.
  if (spec.uid !== 0) steps.must("keep capabilities", "prctl", PR.SET_KEEPCAPS, 1, 0, 0, 0);
  steps.must(`become user ${spec.uid}`, "setresuid", spec.uid, spec.uid, spec.uid);
  setCapabilities(steps, keptCapabilities);
  if (spec.noNewPrivileges) {
    steps.must("set no_new_privs", "prctl", PR.SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    loadFilter(steps, spec.seccomp);
  }
  beforeExec?.();
  exec(steps, spec);
}

/** Enters the working directory, and creates it if it is missing, as runc does. */
function enterDirectory(steps: SyscallListBuilder, path: string): void {
  makeDirectories(steps, path);
  const directory = steps.must(`enter ${path}`, "openat2", AT_FDCWD, path, ...openHowStruct(O.PATH));
  steps.must(`enter ${path}`, "fchdir", directory);
  steps.may("close", directory);
}

function loadFilter(steps: SyscallListBuilder, filter: Uint8Array | null): void {
  if (filter === null) return;
  steps.must(
    "load the seccomp filter",
    "prctl",
    PR.SET_SECCOMP,
    SECCOMP_MODE_FILTER,
    wordArray(filter.length / 8, filter),
    0,
    0,
  );
}

/** The inheritable set stays empty, so a file's inheritable capabilities grant nothing (CVE-2022-24769). */
export function setCapabilities(steps: SyscallListBuilder, kept: ReadonlySet<number>): void {
  let mask = 0n;
  for (const number of kept) mask |= 1n << BigInt(number);
  const low = Number(mask & 0xffff_ffffn);
  const high = Number(mask >> 32n);
  const header = encodeInt32s([LINUX_CAPABILITY_VERSION_3, 0]);
  steps.must("set capabilities", "capset", header, encodeInt32s([low, low, 0, high, high, 0]));
}

function capabilityNumber(name: string): number {
  const number = capabilityNames.indexOf(name);
  if (number < 0) throw new RangeError(`There is no capability CAP_${name}`);
  return number;
}

function exec(steps: SyscallListBuilder, { argv, env }: ProgramSpec): void {
  const [program = ""] = argv;
  const candidates = program.includes("/")
    ? [program]
    : (env.PATH ?? defaultPath).split(":").map((directory) => `${directory || "."}/${program}`);
  const args = wordArray(...argv, 0);
  const environment = wordArray(...Object.entries(env).map(([name, value]) => `${name}=${value}`), 0);
  for (const candidate of candidates) {
    steps.must(`${execStepLabel}${program}`, "execve", candidate, args, environment);
    steps.unless("ENOENT", "ENOTDIR", "EACCES");
  }
  // Every execve failed, so find the cause. ENOENT for an existing file means that its interpreter is missing.
  for (const candidate of candidates) {
    const access = steps.may("faccessat", AT_FDCWD, candidate, 0);
    steps.must(`${interpreterStepLabel}${candidate}`, "execve", candidate, args, environment);
    steps.unless("EACCES");
    access.next.failed = steps.may("getpid");
  }
  steps.must(`${execStepLabel}${program}`, "execve", candidates.at(-1) ?? program, args, environment);
}

/** Encodes 32-bit integers in host byte order, for kernel structures. */
export function encodeInt32s(numbers: readonly number[]): Uint8Array {
  return new Uint8Array(Uint32Array.from(numbers).buffer);
}
