/** Terminals that lie in a container, with their other side outside of it. */
import { AT_FDCWD, O, RESOLVE, SCM_RIGHTS, SOL_SOCKET, TIOC } from "../syscalls/constants.ts";
import { type Argument, type Call, valueAt, type Words, words } from "../syscalls/program.ts";
import type { Steps } from "../syscalls/steps.ts";
import { openFile, openHow } from "./files.ts";
import { bytesOf } from "./program.ts";

export interface TerminalSize {
  readonly rows: number;
  readonly columns: number;
}

/** The outer side's descriptor, so that whoever resizes the terminal finds it. */
export const terminalFd = 100;

/** In the container's files. @return the inner side */
export function openTerminal(steps: Steps): Call {
  const outer = steps.must("open /dev/ptmx", "openat2", AT_FDCWD, "/dev/ptmx", ...openHow(O.RDWR | O.NOCTTY));
  steps.must("keep the terminal", "dup3", outer, terminalFd, O.CLOEXEC);
  steps.may("close", outer);
  steps.must("unlock the terminal", "ioctl", terminalFd, TIOC.SPTLCK, bytesOf([0]));
  return steps.must("open the terminal", "ioctl", terminalFd, TIOC.GPTPEER, O.RDWR | O.NOCTTY | O.CLOEXEC);
}

/** From the host. A container's own terminal is the first that was opened there. */
export function openFirstTerminal(steps: Steps, pid: number): Call {
  const root = openFile(steps, `/proc/${pid}/root`, O.PATH);
  return steps.must(
    "open /dev/pts/0",
    "openat2",
    root,
    "dev/pts/0",
    ...openHow(O.RDWR | O.NOCTTY, RESOLVE.NO_SYMLINKS),
  );
}

/** The process must lead a session that has no terminal yet. */
export function setControllingTerminal(steps: Steps, inner: Call): void {
  steps.must("set the controlling terminal", "ioctl", inner, TIOC.SCTTY, 0);
  for (const fd of [0, 1, 2]) steps.must("use the terminal", "dup3", inner, fd, 0);
}

export function resizeTerminal(steps: Steps, terminal: Argument, { rows, columns }: TerminalSize): void {
  const size = new Uint8Array(Uint16Array.of(rows, columns, 0, 0).buffer);
  steps.must("resize the terminal", "ioctl", terminal, TIOC.SWINSZ, size);
}

/** Hands the outer side to the process at the other end of a socket (unix(7), SCM_RIGHTS), and lets go of it. */
export function sendTerminal(steps: Steps, socket: Argument): void {
  steps.must("send the terminal to the shim", "sendmsg", socket, message(rights(terminalFd)), 0);
  steps.may("close", terminalFd);
}

/** @return where to go on if none comes, because the other process has ended */
export function receiveTerminal(steps: Steps, socket: Argument): Call {
  const received = rights(0);
  const receive = steps.may("recvmsg", socket, message(received), 0);
  steps.may("dup3", valueAt(received, 16), terminalFd, O.CLOEXEC);
  steps.may("close", valueAt(received, 16));
  return receive;
}

/** struct cmsghdr with one descriptor: 20 bytes, and 4 that align it. */
function rights(fd: number): Uint8Array {
  return bytesOf([20, 0, SOL_SOCKET, SCM_RIGHTS, fd, 0]);
}

/** struct msghdr. A message that carries a descriptor carries a byte, too. */
function message(control: Uint8Array): Words {
  return words(0, 0, words(new Uint8Array(1), 1), 1, control, control.length, 0);
}

/** /dev/console, which some programs write to instead of their output. */
export function mountConsole(steps: Steps): void {
  const console = steps.may("openat", AT_FDCWD, "/dev/console", O.CREAT | O.NOCTTY | O.CLOEXEC, 0o600);
  steps.may("close", console);
  steps.must("mount /dev/console", "mount", "/dev/pts/0", "/dev/console", 0, 4096, 0);
}
