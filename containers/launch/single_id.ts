/**
 * Support for rootless containers that have a single mapped ID, which owns all their files. Programs often call chown
 * or setuid with other IDs, so a seccomp filter makes those calls succeed without doing anything.
 */
import { AT_FDCWD, CLONE, O } from "../syscalls/constants.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { writeFile } from "./files.ts";
import type { ProgramSpec } from "./types.ts";

/** System call numbers, keyed by architecture (AUDIT_ARCH_*). */
type Calls = ReadonlyMap<number, readonly number[]>;
const x86 = 0xc000_003e;
const arm = 0xc000_00b7;

/** The numbers of chown, fchown, lchown and fchownat. Arm64 has only fchown and fchownat. */
const chownCalls: Calls = new Map([[x86, [92, 93, 94, 260]], [arm, [55, 54]]]);
/**
 * The numbers of setuid, setgid and setgroups, which servers call for their workers. setresuid and setreuid are not
 * faked, because setpriv uses them to start a program that then checks its own UID.
 */
const setIdCalls: Calls = new Map([[x86, [105, 106, 116]], [arm, [146, 144, 159]]]);

/**
 * Tools with which an entrypoint script re-executes itself as another user. If setuid only appeared to succeed, the
 * script would loop for ever. So it is not faked in images that have one: the tool reports an error, and `runAsUser` is
 * the fix.
 */
const privilegeDropTools = [
  ...["/usr/local/bin", "/usr/bin", "/usr/sbin"].map((directory) => `${directory}/gosu`),
  ...["/sbin", "/usr/bin", "/usr/local/bin"].map((directory) => `${directory}/su-exec`),
];

/**
 * Maps the single ID to the requested UID and GID in a nested user namespace, and loads the filters that fake success.
 * This must precede the container's own seccomp filter, which may forbid unshare.
 */
export function emulateMultipleIds(
  steps: SyscallListBuilder,
  { uid, gid }: Pick<ProgramSpec, "uid" | "gid">,
  loadFilter: (filter: Uint8Array) => void,
): void {
  if (uid !== 0 || gid !== 0) {
    steps.must("make a user namespace", "unshare", CLONE.NEWUSER);
    writeFile(steps, "/proc/self/setgroups", "deny");
    writeFile(steps, "/proc/self/uid_map", `${uid} 0 1`);
    writeFile(steps, "/proc/self/gid_map", `${gid} 0 1`);
  }
  loadFilter(fakeSuccessFilter(chownCalls));
  if (uid !== 0) return;
  const found = privilegeDropTools.map((path) => steps.may("openat", AT_FDCWD, path, O.PATH | O.CLOEXEC, 0));
  loadFilter(fakeSuccessFilter(setIdCalls));
  const after = steps.may("getpid");
  for (const program of found) program.next.more = after;
}

/** Assembles a classic BPF filter under which the given calls return 0 without running. All other calls are allowed. */
function fakeSuccessFilter(calls: Calls): Uint8Array {
  const load = 0x20;
  const ifEqual = 0x15;
  const ret = 0x06;
  const numberOffset = 0;
  const architectureOffset = 4;
  const allow = 0x7fff_0000;
  const success = 0x0005_0000; // SECCOMP_RET_ALLOW, and SECCOMP_RET_ERRNO with errno 0
  const program: [code: number, ifTrue: number, ifFalse: number, k: number][] = [[load, 0, 0, architectureOffset]];
  for (const [architecture, numbers] of calls) {
    program.push([ifEqual, 0, numbers.length + 3, architecture], [load, 0, 0, numberOffset]);
    numbers.forEach((number, index) => program.push([ifEqual, numbers.length - index, 0, number]));
    program.push([ret, 0, 0, allow], [ret, 0, 0, success]);
  }
  program.push([ret, 0, 0, allow]);
  const bytes = new Uint8Array(program.length * 8);
  const view = new DataView(bytes.buffer);
  program.forEach(([code, ifTrue, ifFalse, k], index) => {
    view.setUint16(index * 8, code, true);
    bytes.set([ifTrue, ifFalse], index * 8 + 2);
    view.setUint32(index * 8 + 4, k, true);
  });
  return bytes;
}
