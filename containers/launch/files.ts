/** Steps with files that several lists take. */
import { AF, AT_FDCWD, O, RESOLVE, SOCK } from "../syscalls/constants.ts";
import { type Argument, type Call, valueAt, type Words, words } from "../syscalls/program.ts";
import type { Steps } from "../syscalls/steps.ts";

/** struct mount_attr: what to set, what to clear, the propagation, and whose users. */
export const bytesOfMountAttr = 32;

/** @param directory where a path that is not absolute begins */
export function openFile(steps: Steps, path: string, flags: number, directory: Argument = AT_FDCWD): Call {
  return steps.must(`open ${path}`, "openat", directory, path, flags | O.CLOEXEC, 0);
}

/** Of a file that is there. Kernels take the text of /proc and cgroup files in one piece. */
export function writeFile(steps: Steps, path: string, text: string, directory: Argument = AT_FDCWD): void {
  const file = openFile(steps, path, O.WRONLY, directory);
  steps.must(`write ${text} to ${path}`, "write", file, text, text.length);
  steps.may("close", file);
}

/** Between this process and one that it starts. Each closes the other's end, and learns so when that one has ended. */
export function socketPair(steps: Steps): [here: Argument, there: Argument] {
  const ends = new Uint8Array(16);
  steps.must("make a socket pair", "socketpair", AF.UNIX, SOCK.STREAM | SOCK.CLOEXEC, 0, ends);
  return [valueAt(ends, 0), valueAt(ends, 4)];
}

/**
 * Before a program's working directory is entered: /proc/self/fd/9 may be given for it, and must not be anything of the
 * machine's (CVE-2024-21626).
 */
export function closeFrom(steps: Steps, lowest: number): void {
  steps.must("close inherited file descriptors", "close_range", lowest, 0xffff_ffff, 0);
}

/**
 * How a path is opened that an image or a volume has a say in. The launcher follows it with all privileges, so a magic link
 * such as /proc/7/root could lead into a process that still has the host's files: none is ever followed.
 */
export function openHow(flags: number, resolve = 0, mode = 0): [how: Words, bytes: number] {
  return [words(flags | O.CLOEXEC, mode, resolve | RESOLVE.NO_MAGICLINKS), 24];
}

/** Inside the container. */
export function makeDirectories(steps: Steps, path: string): void {
  const parts = path.split("/").filter((part) => part !== "");
  for (const [index, name] of parts.entries()) {
    const label = `make /${parts.slice(0, index + 1).join("/")}`;
    const parent = steps.must(label, "openat2", AT_FDCWD, `/${parts.slice(0, index).join("/")}`, ...openHow(O.PATH));
    steps.must(label, "mkdirat", parent, name, 0o755);
    steps.unless("EEXIST");
    steps.may("close", parent);
  }
}
