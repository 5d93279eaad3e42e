/**
 * Containers of an ordinary user have one id, which all their files belong to. Programs that were made for more ask to give
 * files away, or to become somebody: they are told that it is done, and go on.
 */
import { AT_FDCWD, CLONE, O } from "../syscalls/constants.ts";
import type { Steps } from "../syscalls/steps.ts";
import { writeFile } from "./files.ts";
import type { ProgramSpec } from "./types.ts";

/** Numbers of system calls, by the kernel's name for the processor (AUDIT_ARCH_*). */
type Calls = ReadonlyMap<number, readonly number[]>;
const [x86, arm] = [0xc000_003e, 0xc000_00b7];

/** chown, fchown, lchown, fchownat */
const chownCalls: Calls = new Map([[x86, [92, 93, 94, 260]], [arm, [55, 54]]]);
/**
 * setuid, setgid, setgroups: as servers call them for their workers. Not setresuid and setreuid, which setpriv uses to start a
 * program that then looks who it is.
 */
const setIdCalls: Calls = new Map([[x86, [105, 106, 116]], [arm, [146, 144, 159]]]);

/**
 * With these an image's script starts itself again as somebody else. If that seemed to succeed, it would do so for ever; as
 * it is, they say what they cannot, and `runAsUser` is the way out.
 */
const privilegeDropTools = [
  ...["/usr/local/bin", "/usr/bin", "/usr/sbin"].map((directory) => `${directory}/gosu`),
  ...["/sbin", "/usr/bin", "/usr/local/bin"].map((directory) => `${directory}/su-exec`),
];

/** The one id gets the names that the program wants. Comes before filters, which forbid it. */
export function emulateMultipleIds(
  steps: Steps,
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

/** Classic BPF, 8 bytes an instruction: these calls return 0 and do nothing, all others are made. */
export function fakeSuccessFilter(calls: Calls): Uint8Array {
  const [load, ifEqual, ret] = [0x20, 0x15, 0x06];
  const [numberOffset, architectureOffset] = [0, 4];
  const [allow, success] = [0x7fff_0000, 0x0005_0000]; // SECCOMP_RET_ALLOW, and SECCOMP_RET_ERRNO without an error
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
