/** Runs somebody's scheduler as a shell command, which finds the cluster through `KUBECONFIG`. */
import process from "node:process";
import type { Platform } from "../../../platform/mod.ts";
import { groupCpuSeconds } from "../../engine/common/cpu_time.ts";
import { runIfKilled } from "../../engine/subjects/live.ts";

export interface OwnScheduler extends AsyncDisposable {
  /** Aborts, with the end of the command's output as its reason, if the command ends by itself. */
  readonly ended: AbortSignal;
  cpuSeconds(): number;
}

const outputTailLength = 1_000;

export function startOwnScheduler(command: string, kubeconfig: string, { processes }: Platform): OwnScheduler {
  const inherited = Object.entries(process.env).flatMap(([name, value]) => value === undefined ? [] : [[name, value]]);
  const env = { ...Object.fromEntries(inherited), KUBECONFIG: kubeconfig };
  const child = processes.spawn("/bin/sh", { args: ["-c", command], env, cwd: process.cwd(), stdin: "null" });
  const janitor = runIfKilled({ program: "/bin/sh", args: ["-c", `kill -KILL -${child.pid}`] });
  const ended = new AbortController();
  const disposed = new AbortController();
  let tail = "";
  const drained = Promise.allSettled([child.stdout, child.stderr].map((stream) => {
    const decoder = new TextDecoder();
    const write = (bytes: Uint8Array) =>
      void (tail = (tail + decoder.decode(bytes, { stream: true })).slice(-outputTailLength));
    return stream.pipeTo(new WritableStream({ write }), { signal: disposed.signal });
  }));
  const exited = Promise.all([child.exited, drained]).then(([{ code }]) => {
    const lastLines = tail.trim().split("\n").slice(-2).join(" ");
    ended.abort(
      new Error(`the scheduler's command ended with code ${code}${lastLines === "" ? "" : `: ${lastLines}`}`),
    );
  });
  return {
    ended: ended.signal,
    cpuSeconds: () => groupCpuSeconds(child.pid),
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      disposed.abort();
      await exited;
      await janitor[Symbol.asyncDispose]();
    },
  };
}
