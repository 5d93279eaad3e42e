/** File operations that several system-call lists share. */
import { AF, AT_FDCWD, O, RESOLVE, SOCK } from "../syscalls/constants.ts";
import { type Argument, type Call, valueAt, type WordArray, wordArray } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";

/** The size of struct mount_attr, whose fields are attr_set, attr_clr, propagation and userns_fd. */
export const mountAttrBytes = 32;

/** Opens a file with O_CLOEXEC. @param directory the descriptor against which a relative path is resolved */
export function openFile(steps: SyscallListBuilder, path: string, flags: number, directory: Argument = AT_FDCWD): Call {
  return steps.must(`open ${path}`, "openat", directory, path, flags | O.CLOEXEC, 0);
}

/** Writes to an existing file in a single write(2), as /proc and cgroup files require. */
export function writeFile(steps: SyscallListBuilder, path: string, text: string, directory: Argument = AT_FDCWD): void {
  const file = openFile(steps, path, O.WRONLY, directory);
  steps.must(`write ${text} to ${path}`, "write", file, text, text.length);
  steps.may("close", file);
}

/** Creates a socket pair. After a fork each process closes the other's end, and reads EOF when the other exits. */
export function socketPair(steps: SyscallListBuilder): [here: Argument, there: Argument] {
  const ends = new Uint8Array(16);
  steps.must("make a socket pair", "socketpair", AF.UNIX, SOCK.STREAM | SOCK.CLOEXEC, 0, ends);
  return [valueAt(ends, 0), valueAt(ends, 4)];
}

/** This must precede entering the working directory, which could be /proc/self/fd/9 on the host (CVE-2024-21626). */
export function closeFdsFrom(steps: SyscallListBuilder, lowest: number): void {
  steps.must("close inherited file descriptors", "close_range", lowest, 0xffff_ffff, 0);
}

/**
 * Returns the struct open_how for a path that an image or a volume can influence. It never follows magic links: the
 * path is resolved with full privileges, and a link such as /proc/7/root could lead to a process that still has the
 * host's root.
 */
export function openHowStruct(flags: number, resolve = 0, mode = 0): [how: WordArray, bytes: number] {
  return [wordArray(flags | O.CLOEXEC, mode, resolve | RESOLVE.NO_MAGICLINKS), 24];
}

/** Creates a directory and its parents inside the container, like `mkdir -p`. */
export function makeDirectories(steps: SyscallListBuilder, path: string): void {
  const parts = path.split("/").filter((part) => part !== "");
  for (const [index, name] of parts.entries()) {
    const label = `make /${parts.slice(0, index + 1).join("/")}`;
    const parent = steps.must(
      label,
      "openat2",
      AT_FDCWD,
      `/${parts.slice(0, index).join("/")}`,
      ...openHowStruct(O.PATH),
    );
    steps.must(label, "mkdirat", parent, name, 0o755);
    steps.unless("EEXIST");
    steps.may("close", parent);
  }
}
