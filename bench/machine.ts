export { cpuSeconds } from "../experiments/engine/measurement/cpu_time.ts";

/** The machine that a benchmark ran on, which is needed to interpret its figures. */
export interface Machine {
  readonly cpu: string;
  readonly cores: number;
  readonly memoryMb: number;
  readonly os: string;
  readonly deno: string;
  readonly v8: string;
  /** This repository's commit, with `-dirty` if files differ from it. */
  readonly commit: string;
  /** The 1, 5 and 15 minute load averages before the run. */
  readonly loadAverage: readonly number[];
}

export async function describeMachine(): Promise<Machine> {
  const cpuinfo = await Deno.readTextFile("/proc/cpuinfo").catch(() => "");
  return {
    cpu: /^model name\s*:\s*(.*)$/m.exec(cpuinfo)?.[1] ?? "unknown",
    cores: navigator.hardwareConcurrency,
    memoryMb: Math.round(Deno.systemMemoryInfo().total / 1e6),
    os: `${Deno.build.os} ${Deno.osRelease()}`,
    deno: Deno.version.deno,
    v8: Deno.version.v8,
    commit: await commit(),
    loadAverage: Deno.loadavg().map((each) => Math.round(each * 100) / 100),
  };
}

async function commit(): Promise<string> {
  const git = async (...args: string[]) => {
    const cwd = new URL(".", import.meta.url).pathname;
    const { code, stdout } = await new Deno.Command("git", { args, cwd, stderr: "null" }).output();
    if (code !== 0) throw new Error("not a git checkout");
    return new TextDecoder().decode(stdout).trim();
  };
  try {
    const hash = await git("rev-parse", "--short=12", "HEAD");
    return await git("status", "--porcelain", "--untracked-files=no") === "" ? hash : `${hash}-dirty`;
  } catch {
    return "unknown";
  }
}
