/** Exposes exec sessions and a container's stdin as streams. */
import { AT_FDCWD, F, O } from "../syscalls/constants.ts";
import type { Call } from "../syscalls/program.ts";
import type { ChildProcess } from "../../platform/mod.ts";
import type { SyscallListRunner } from "./lists.ts";
import { signalSyscalls } from "./signal.ts";
import { beginSyscallList } from "./state.ts";
import { resizeTerminal, terminalFd } from "./terminal.ts";
import type { ExecProcess, ExecSpec } from "./types.ts";

/** Starts an exec session. @param list the result of `execSyscalls` */
export async function startExecSession(
  lists: SyscallListRunner,
  list: readonly Call[],
  { stdin }: ExecSpec,
): Promise<ExecProcess> {
  const directory = lists.newDirectory();
  const child = await lists.start(list, directory, { stdin: stdin ? "piped" : "null" });
  let hasExited = false;
  return {
    stdin: child.stdin,
    stdout: child.stdout,
    stderr: child.stderr,
    exitCode: child.exited.then(async ({ code }) => {
      hasExited = true;
      const { failure, exitCode } = await lists.finish(directory);
      if (failure !== null) throw failure;
      return exitCode ?? code;
    }),
    resize: (rows, columns) => resizeCommand(lists, child, { rows, columns }),
    kill() {
      if (!hasExited) killCommand(lists, child, directory).catch(() => {}); // the command has already exited
    },
  };
}

/**
 * Kills the command and not the process that waits for it. Otherwise the command would be reparented to the host's
 * init, and a container cannot exit until every process in its PID namespace has been reaped.
 */
async function killCommand(lists: SyscallListRunner, child: ChildProcess, directory: string): Promise<void> {
  const { pid } = await lists.state(directory);
  if (pid === 0) child.kill("SIGKILL");
  else await lists.run(signalSyscalls([pid], "SIGKILL"));
}

/** Resizes the command's terminal through the pty master, which is copied from the waiting process with pidfd_getfd. */
async function resizeCommand(lists: SyscallListRunner, { pid }: ChildProcess, size: { rows: number; columns: number }) {
  const steps = beginSyscallList();
  const process = steps.must("find the command", "pidfd_open", pid, 0);
  const terminal = steps.must("find its terminal", "pidfd_getfd", process, terminalFd, 0);
  resizeTerminal(steps, terminal, size);
  await lists.run(steps.finish());
}

/**
 * Opens a container's stdin. A small process copies into the FIFO, so a container that does not read blocks only this
 * stream. Closing the stream closes the container's stdin; aborting it leaves stdin open for the next client.
 */
export function openContainerStdin(lists: SyscallListRunner, directory: string): WritableStream<Uint8Array> {
  let copier: Promise<{ child: ChildProcess; writer: WritableStreamDefaultWriter<Uint8Array> }> | null = null;
  const run = lists.newDirectory();
  async function start() {
    const steps = beginSyscallList();
    const input = steps.must(
      "open the container's input",
      "openat",
      AT_FDCWD,
      `${directory}/stdin`,
      O.WRONLY | O.NONBLOCK,
      0,
    );
    steps.may("fcntl", input, F.SETFL, 0);
    steps.relay(0, input);
    const child = await lists.start(steps.finish(), run, { stdin: "piped" });
    if (child.stdin === null) throw new Error("The stdin relay has no input pipe");
    await Promise.all([child.stdout.cancel(), child.stderr.cancel()]);
    return { child, writer: child.stdin.getWriter() };
  }
  async function end(): Promise<void> {
    const { failure } = await lists.finish(run);
    if (failure !== null) throw failure;
  }
  return new WritableStream({
    async write(bytes) {
      const { writer } = await (copier ??= start());
      await writer.write(bytes);
    },
    async close() {
      if (copier !== null) {
        const { child, writer } = await copier;
        await writer.close();
        await child.exited;
        await end();
      }
      const steps = beginSyscallList();
      steps.may("openat", AT_FDCWD, `${directory}/stdin-end`, O.WRONLY | O.NONBLOCK, 0);
      await lists.run(steps.finish());
    },
    async abort() {
      if (copier === null) return;
      const { child, writer } = await copier;
      child.kill("SIGKILL");
      await Promise.all([writer.abort(), child.exited]);
      await end();
    },
  });
}
