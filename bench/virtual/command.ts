/** Runs the CLI of a checkout, and measures the whole command. */
import { cliEngineFlags } from "../../cluster/model/engine_flags.ts";

export interface Cost {
  /** User and system time of all the command's threads. */
  readonly cpuSeconds: number;
  readonly peakMb: number;
}

/** Returns the cost of `sauropod ARGS`. @throws Error if the command is refused or fails */
export type Measure = (...args: string[]) => Promise<Cost>;

/** Exit code 4 reports a finding or a broken expectation, after a whole run. */
const completeCodes = [0, 4];

/**
 * The command's process writes its own use of resources when it exits, which costs nothing until then. On Linux, a
 * process inherits `maxRSS` from its parent, which may hold a large input, whereas `VmHWM` starts anew with the program.
 */
const reporter = `import process from "node:process";
addEventListener("unload", () => {
  const usage = process.resourceUsage();
  if (process.platform === "linux") {
    usage.maxRSS = Number(/^VmHWM:\\s*(\\d+)/m.exec(Deno.readTextFileSync("/proc/self/status"))[1]);
  }
  Deno.writeTextFileSync("usage.json", JSON.stringify(usage));
});`;

/** @param directory a scratch directory, in which the command runs */
export function measureIn(checkout: string, directory: string, signal: AbortSignal): Measure {
  return async (...args) => {
    await Deno.writeTextFile(`${directory}/reporter.js`, reporter);
    const flags = ["--allow-all", "--quiet", "--no-check", ...cliEngineFlags, "--config", `${checkout}/deno.json`];
    const { code, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["run", ...flags, "--preload", `${directory}/reporter.js`, `${checkout}/cluster/main.ts`, ...args],
      cwd: directory,
      // The CLI enters the directory in which `deno task` was called.
      env: { NO_COLOR: "1", INIT_CWD: directory },
      stdout: "null",
      signal,
    }).output();
    signal.throwIfAborted();
    if (!completeCodes.includes(code)) {
      throw new Error(`exit code ${code}: ${new TextDecoder().decode(stderr).trim().replace(/\s+/g, " ").slice(-160)}`);
    }
    const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(await Deno.readTextFile(`${directory}/usage.json`));
    return { cpuSeconds: (userCPUTime + systemCPUTime) / 1e6, peakMb: maxRSS / 1_024 };
  };
}
