/** Pseudoterminals (OCI `process.terminal`). The slave is in the container's devpts, and the master is held outside. */
import { AT_FDCWD, O, RESOLVE, SCM_RIGHTS, SOL_SOCKET, TIOC } from "../syscalls/constants.ts";
import { type Argument, type Call, valueAt, type WordArray, wordArray } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { openFile, openHowStruct } from "./files.ts";
import { encodeInt32s } from "./program.ts";

export interface TerminalSize {
  readonly rows: number;
  readonly columns: number;
}

/** The pty master's descriptor. It is fixed so that a resize can find it. */
export const terminalFd = 100;

/** Opens a pty from the container's /dev/ptmx, with the master at {@linkcode terminalFd}. @return the slave */
export function openTerminal(steps: SyscallListBuilder): Call {
  const master = steps.must("open /dev/ptmx", "openat2", AT_FDCWD, "/dev/ptmx", ...openHowStruct(O.RDWR | O.NOCTTY));
  steps.must("keep the terminal", "dup3", master, terminalFd, O.CLOEXEC);
  steps.may("close", master);
  steps.must("unlock the terminal", "ioctl", terminalFd, TIOC.SPTLCK, encodeInt32s([0]));
  return steps.must("open the terminal", "ioctl", terminalFd, TIOC.GPTPEER, O.RDWR | O.NOCTTY | O.CLOEXEC);
}

/** Opens a container's terminal from the host. It is /dev/pts/0, the first pty of the container's devpts. */
export function openContainerTerminal(steps: SyscallListBuilder, pid: number): Call {
  const root = openFile(steps, `/proc/${pid}/root`, O.PATH);
  return steps.must(
    "open /dev/pts/0",
    "openat2",
    root,
    "dev/pts/0",
    ...openHowStruct(O.RDWR | O.NOCTTY, RESOLVE.NO_SYMLINKS),
  );
}

/** Makes the slave the controlling terminal and stdio. The process must lead a session that has no terminal yet. */
export function setControllingTerminal(steps: SyscallListBuilder, inner: Call): void {
  steps.must("set the controlling terminal", "ioctl", inner, TIOC.SCTTY, 0);
  for (const fd of [0, 1, 2]) steps.must("use the terminal", "dup3", inner, fd, 0);
}

export function resizeTerminal(steps: SyscallListBuilder, terminal: Argument, { rows, columns }: TerminalSize): void {
  const size = new Uint8Array(Uint16Array.of(rows, columns, 0, 0).buffer);
  steps.must("resize the terminal", "ioctl", terminal, TIOC.SWINSZ, size);
}

/** Sends the pty master over a unix socket (SCM_RIGHTS, see unix(7)) and closes it here. */
export function sendTerminal(steps: SyscallListBuilder, socket: Argument): void {
  steps.must("send the terminal to the shim", "sendmsg", socket, message(rightsMessage(terminalFd)), 0);
  steps.may("close", terminalFd);
}

/** Receives the pty master at {@linkcode terminalFd}. @return the recvmsg call, which yields 0 if the sender exited */
export function receiveTerminal(steps: SyscallListBuilder, socket: Argument): Call {
  const received = rightsMessage(0);
  const receive = steps.may("recvmsg", socket, message(received), 0);
  steps.may("dup3", valueAt(received, 16), terminalFd, O.CLOEXEC);
  steps.may("close", valueAt(received, 16));
  return receive;
}

/** Encodes a struct cmsghdr with one descriptor: 20 bytes plus 4 of padding. */
function rightsMessage(fd: number): Uint8Array {
  return encodeInt32s([20, 0, SOL_SOCKET, SCM_RIGHTS, fd, 0]);
}

/** Encodes a struct msghdr. A message that carries a descriptor must also carry one byte of data. */
function message(control: Uint8Array): WordArray {
  return wordArray(0, 0, wordArray(new Uint8Array(1), 1), 1, control, control.length, 0);
}

/** Bind-mounts the pty slave on /dev/console, as the OCI spec requires for a container with a terminal. */
export function mountConsole(steps: SyscallListBuilder): void {
  const console = steps.may("openat", AT_FDCWD, "/dev/console", O.CREAT | O.NOCTTY | O.CLOEXEC, 0o600);
  steps.may("close", console);
  steps.must("mount /dev/console", "mount", "/dev/pts/0", "/dev/console", 0, 4096, 0);
}
