import { fromUtf8 } from "../../base/bytes.ts";
import { goDurationMs } from "../../base/go_duration.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { findOnPath } from "../../cluster/system/find_program.ts";
import { cpuSeconds, describeMachine } from "../machine.ts";
import { type Server, startServers } from "./servers.ts";

export interface IngressOptions {
  readonly rounds: number;
  readonly seconds: number;
  readonly connections: number;
  readonly hosts: number;
}

/** Holds one value per round for each figure. Latencies are measured on one connection, to exclude queueing. */
export interface Row {
  readonly scheme: "http" | "https";
  readonly through: string;
  readonly perSecond: number[];
  readonly perCpuSecond: number[];
  readonly p50Micros: number[];
  readonly p99Micros: number[];
  failed: number;
}

/** Runs wrk against a backend directly, through nginx and through the ingress proxy, in alternating order. */
export async function benchIngress(options: IngressOptions, log: (line: string) => void) {
  for (const program of ["nginx", "wrk"]) {
    if (await findOnPath(program) !== null) continue;
    throw new CliError(exitCode.usage, `${program} is not on the PATH`, { hint: "apt install nginx-light wrk" });
  }
  const machine = await describeMachine();
  await using stack = new AsyncDisposableStack();
  const interruption = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    const interrupt = () => interruption.abort(new CliError(exitCode.interrupted, "Interrupted"));
    Deno.addSignalListener(signal, interrupt);
    stack.defer(() => Deno.removeSignalListener(signal, interrupt));
  }
  const servers = Object.entries(await startServers(options.hosts, stack));
  const cases = (["http", "https"] as const).flatMap((scheme) =>
    servers.map(([through, server]): [Row, Server] => {
      return [{ scheme, through, perSecond: [], perCpuSecond: [], p50Micros: [], p99Micros: [], failed: 0 }, server];
    })
  );
  for (let round = 0; round < options.rounds; round++) {
    log(`round ${round + 1} of ${options.rounds}`);
    for (const [row, { pid, ports }] of round % 2 === 0 ? cases : cases.toReversed()) {
      const url = `${row.scheme}://127.0.0.1:${ports[row.scheme]}/`;
      const load = (connections: number) => wrk(url, { ...options, connections }, interruption.signal);
      // Warm up V8's JIT compiler.
      if (round === 0 && row.through === "ours") await load(options.connections);
      const before = cpuSeconds(pid);
      const full = await load(options.connections);
      row.perCpuSecond.push(Math.round(full.requests / (cpuSeconds(pid) - before)));
      row.perSecond.push(full.perSecond);
      const single = await load(1);
      row.p50Micros.push(single.p50Micros);
      row.p99Micros.push(single.p99Micros);
      row.failed += full.failed + single.failed;
    }
  }
  return { benchmark: "ingress", ...options, machine, rows: cases.map(([row]) => row) };
}

async function wrk(url: string, { connections, seconds }: IngressOptions, signal: AbortSignal) {
  const args = ["-t1", `-c${connections}`, `-d${seconds}s`, "--latency", "-H", "Host: h0.test", url];
  const { success, stdout, stderr } = await new Deno.Command("wrk", { args, signal }).output();
  signal.throwIfAborted();
  if (!success) throw new CliError(exitCode.failed, `wrk failed: ${fromUtf8(stderr)}`);
  const matchOutput = (line: RegExp) => line.exec(fromUtf8(stdout))?.[1] ?? "";
  const failures = `${matchOutput(/Socket errors:(.*)/)} ${matchOutput(/3xx responses:(.*)/)}`.match(/\d+/g) ?? [];
  return {
    requests: Number(matchOutput(/(\d+) requests in/)),
    perSecond: Number(matchOutput(/Requests\/sec:\s+(\d+)/)),
    p50Micros: Math.round(goDurationMs(matchOutput(/ 50% +(\S+)/)) * 1000),
    p99Micros: Math.round(goDurationMs(matchOutput(/ 99% +(\S+)/)) * 1000),
    failed: failures.map(Number).reduce((sum, count) => sum + count, 0),
  };
}
