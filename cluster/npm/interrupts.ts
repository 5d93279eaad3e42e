import { type ChildProcess, spawn } from "node:child_process";
import process from "node:process";

/**
 * Passes a SIGINT on to `child` if it was sent to this process alone. A terminal's Ctrl-C goes to the whole process
 * group, and a second one would tell the child to skip its cleanup. Node does not say who sent a signal, so an idle shell
 * in the same group shows it: that shell dies of a SIGINT to the group, and otherwise exits with 0 when its input ends.
 * @returns a function that ends the shell, so that this process leaves no orphan
 */
export function forwardInterrupts(child: ChildProcess): () => Promise<unknown> {
  // A console of Windows always interrupts all of its processes.
  if (process.platform === "win32") {
    process.on("SIGINT", () => {});
    return () => Promise.resolve();
  }
  let endSentinel = startSentinel();
  process.on("SIGINT", async () => {
    const ended = endSentinel();
    endSentinel = startSentinel();
    if (!(await ended).wasSignalled) child.kill("SIGINT");
  });
  return () => endSentinel();
}

/** Returns a function that ends the shell, and says whether a signal had done so first. */
function startSentinel(): () => Promise<{ readonly wasSignalled: boolean }> {
  const shell = spawn("/bin/sh", ["-c", "read -r _; exit 0"], { stdio: ["pipe", "ignore", "ignore"], env: {} });
  const ended = new Promise<{ wasSignalled: boolean }>((resolve) => {
    shell.on("exit", (code) => resolve({ wasSignalled: code !== 0 }));
    // Without a shell, a signal that arrives twice is better than one that is lost.
    shell.on("error", () => resolve({ wasSignalled: false }));
  });
  shell.stdin?.on("error", () => {});
  return () => {
    shell.stdin?.end();
    return ended;
  };
}
