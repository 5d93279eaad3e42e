/**
 * Connects a container's stdio. The program gets pipes or a terminal and not files, which `echo > /dev/stdout` would
 * truncate. The shim copies the output to the files `stdout` and `stderr`. Input comes from the FIFO `stdin`, which the
 * shim holds open until the FIFO `stdin-end` is opened.
 */
import { AT_FDCWD, O, S } from "../syscalls/constants.ts";
import { type Call, valueAt } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { socketPair } from "./files.ts";
import { OutputLimit } from "./output_limit.ts";
import {
  mountConsole,
  openTerminal,
  receiveTerminal,
  sendTerminal,
  setControllingTerminal,
  terminalFd,
} from "./terminal.ts";
import type { ContainerSpec } from "./types.ts";
import type { IdMapping } from "./user_namespace.ts";

/** The shim waits only this long for output after the exit, as another process may hold the pipes open. */
export const outputDrainSeconds = 2;

export interface Streams {
  /** Connects stdio. It runs in the container's process, after the root has changed. */
  connect(steps: SyscallListBuilder): void;
  /** Starts the threads that copy the streams. It runs in the shim. */
  copy(steps: SyscallListBuilder): void;
  /** Waits for the remaining output. It runs in the shim, after the container has exited. */
  finish(steps: SyscallListBuilder): void;
}

export function openStreams(steps: SyscallListBuilder, spec: ContainerSpec, idMapping: IdMapping): Streams {
  const input = spec.stdin ? openInput(steps, spec) : null;
  return spec.terminal ? terminalStreams(steps, spec, input) : pipeStreams(steps, spec, idMapping, input);
}

interface Input {
  readonly directory: string;
  readonly reader: Call;
  readonly writer: Call;
}

function openInput(steps: SyscallListBuilder, { directory }: ContainerSpec): Input {
  for (const name of ["stdin", "stdin-end"]) {
    steps.must(`make ${name}`, "mknodat", AT_FDCWD, name, S.IFIFO | 0o600, 0);
    steps.unless("EEXIST");
  }
  const open = (flags: number) => steps.must("open stdin", "openat", AT_FDCWD, "stdin", flags | O.CLOEXEC, 0);
  const readWriteFd = open(O.RDWR); // opening only one end of a FIFO would block until the other is opened
  const reader = open(O.RDONLY);
  const writer = open(O.WRONLY);
  steps.may("close", readWriteFd);
  return { directory, reader, writer };
}

function openOutput(steps: SyscallListBuilder, name: string): Call {
  return steps.must(`open ${name}`, "openat", AT_FDCWD, name, O.RDWR | O.CREAT | O.APPEND | O.CLOEXEC, 0o600);
}

function pipeStreams(
  steps: SyscallListBuilder,
  spec: ContainerSpec,
  idMapping: IdMapping,
  input: Input | null,
): Streams {
  const uid = idMapping.uid(spec.uid) ?? 0;
  const gid = idMapping.gid(spec.gid) ?? 0;
  if (input !== null) steps.may("fchown", input.reader, uid, gid);
  const outputs = ["stdout", "stderr"].map((name, index) => {
    const ends = new Uint8Array(16);
    const file = openOutput(steps, name);
    steps.must(`make a pipe for ${name}`, "pipe2", ends, O.CLOEXEC);
    steps.may("fchown", valueAt(ends, 4), uid, gid); // lets a non-root user reopen /dev/stdout
    return { fd: index + 1, file, reader: valueAt(ends, 0), writer: valueAt(ends, 4) };
  });
  const limit = new OutputLimit(spec.maxOutputBytes);
  let copies: Call[] = [];
  return {
    connect(steps) {
      if (input !== null) steps.must("redirect stdin", "dup3", input.reader, 0, 0);
      for (const { fd, writer } of outputs) steps.must("redirect stdout and stderr", "dup3", writer, fd, 0);
    },
    copy(steps) {
      for (const { writer } of outputs) steps.may("close", writer);
      copies = outputs.map(({ reader, file }) => {
        return steps.thread("copy output", () => limit.copy(steps, reader, file));
      });
      if (input === null) return;
      steps.may("close", input.reader);
      steps.thread("hold stdin open", () => {
        steps.may("openat", AT_FDCWD, `${input.directory}/stdin-end`, O.RDONLY | O.CLOEXEC, 0);
        steps.may("close", input.writer);
      });
    },
    finish(steps) {
      limit.admitRest(steps);
      for (const copy of copies) steps.join(copy, outputDrainSeconds);
    },
  };
}

function terminalStreams(
  steps: SyscallListBuilder,
  { uid, maxOutputBytes }: ContainerSpec,
  input: Input | null,
): Streams {
  const file = openOutput(steps, "stdout");
  const [here, there] = socketPair(steps);
  const limit = new OutputLimit(maxOutputBytes);
  let copy: Call | null = null;
  return {
    connect(steps) {
      const slave = openTerminal(steps);
      steps.may("fchown", slave, uid, -1);
      sendTerminal(steps, there);
      setControllingTerminal(steps, slave);
      mountConsole(steps);
    },
    copy(steps) {
      steps.may("close", there);
      receiveTerminal(steps, here);
      steps.may("close", here);
      copy = steps.thread("copy output", () => limit.copy(steps, terminalFd, file));
      if (input !== null) steps.thread("copy input", () => steps.relay(input.reader, terminalFd));
    },
    finish(steps) {
      limit.admitRest(steps);
      if (copy !== null) steps.join(copy, outputDrainSeconds);
    },
  };
}
