/** The utilities that just-bash cannot provide, because they wait, start other programs or read the environment. */
import type { Process, ShellProgram } from "./types.ts";

/** Runs a child process. */
export type Run = (process: Process) => Promise<number>;

/** The exit code of a process that has reported something as not modelled, and cannot go on. */
export const notModelledCode = 1;

export function refuse(process: Process, what = `the command ${[process.name, ...process.args].join(" ")}`): number {
  process.notModelled(what);
  return notModelledCode;
}

const unitMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };
/** Timer delays are limited to 31 bits, which is longer than any run. */
const longestMs = 2 ** 31 - 1;
/** A loop with shorter pauses would keep the page busy. */
const shortestMs = 20;

function durationMs(text: string): number {
  if (/^inf(inity)?$/i.test(text)) return Infinity;
  const [, number, unit = ""] = /^(\d+\.?\d*|\.\d+)([smhd]?)$/.exec(text) ?? [];
  return Number(number) * (unitMs[unit] ?? 1_000);
}

async function sleep(process: Process): Promise<number> {
  const { args, host, signal } = process;
  if (args.some((each) => each.startsWith("-"))) return refuse(process);
  if (args.length === 0) {
    process.stderr(host.sh === "ash" ? "Usage: sleep [N]...\n" : "sleep: missing operand\n");
    return 1;
  }
  const invalid = args.find((each) => Number.isNaN(durationMs(each)));
  if (invalid !== undefined) {
    process.stderr(`sleep: invalid ${host.sh === "ash" ? "number" : "time interval"} '${invalid}'\n`);
    return 1;
  }
  const totalMs = args.reduce((sum, each) => sum + durationMs(each), 0);
  await host.platform.timers.sleep(Math.min(longestMs, Math.max(shortestMs, totalMs)), signal);
  return 0;
}

async function printenv(process: Process): Promise<number> {
  const { args } = process;
  const variables = new Map(Object.entries(process.env));
  if (args.some((each) => each.startsWith("-"))) return refuse(process);
  const lines = args.length === 0
    ? [...variables].map(([name, value]) => `${name}=${value}`)
    : args.flatMap((name) => variables.get(name) ?? []);
  process.stdout(lines.map((line) => `${line}\n`).join(""));
  return lines.length < args.length ? 1 : 0;
}

async function env(process: Process, run: Run): Promise<number> {
  const [first, ...args] = process.args;
  if (first === undefined) return await printenv(process);
  if (first.startsWith("-")) return refuse(process);
  const [, name, value = ""] = /^([^=]+)=(.*)$/s.exec(first) ?? [];
  if (name === undefined) return await run({ ...process, name: first, args });
  return await env({ ...process, args, env: { ...process.env, [name]: value } }, run);
}

async function timeout(process: Process, run: Run): Promise<number> {
  const [duration = "", name, ...args] = process.args;
  const { platform: { timers }, sh } = process.host;
  const limitMs = durationMs(duration);
  // BusyBox's timeout becomes its command, which as the first process may ignore the signal.
  if (name === undefined || !(limitMs > 0) || sh === "ash" && process.isInit) return refuse(process);
  const deadline = new AbortController();
  const timer = timers.schedule(Math.min(longestMs, limitMs), () => deadline.abort());
  try {
    const signal = AbortSignal.any([process.signal, deadline.signal]);
    const code = await run({ ...process, name, args, signal, isInit: false });
    return !deadline.signal.aborted ? code : sh === "ash" ? 143 : 124;
  } finally {
    timer.cancel();
  }
}

async function xargs(process: Process, run: Run): Promise<number> {
  const words = [...process.args];
  const options = new Map<string, string>();
  for (let found; (found = /^-(?:r|[nI](.*))$/.exec(words[0] ?? "")) !== null;) {
    words.shift();
    options.set(found[0].charAt(1), found[1] === "" ? words.shift() ?? "" : found[1] ?? "");
  }
  const [name = "echo", ...fixed] = words;
  const size = Number(options.get("n") ?? Infinity);
  if (name.startsWith("-") || !(size >= 1) || /['"\\]/.test(process.stdin)) return refuse(process);
  const placeholder = options.get("I");
  const items = [...process.stdin.match(placeholder === undefined ? /\S+/g : /\S.*/g) ?? []];
  if (items.length === 0 && (options.has("r") || placeholder !== undefined)) return 0;
  let code = 0;
  do {
    const batch = items.splice(0, placeholder === undefined ? size : 1);
    const args = placeholder === undefined
      ? [...fixed, ...batch]
      : fixed.map((each) => each.split(placeholder).join(batch[0]));
    if (await run({ ...process, name, args, stdin: "", isInit: false }) !== 0) code = 123;
  } while (items.length > 0);
  return code;
}

/** Runs `tail`, and with `-f` goes on to print what is appended to its file. */
async function tail(process: Process, runUtility: Run): Promise<number> {
  const { host: { files, platform }, cwd, signal } = process;
  const args = process.args.filter((each) => !/^-[fF]$/.test(each));
  if (args.length === process.args.length) return await runUtility(process);
  const [name, ...others] = args.filter((each) => !/^(-|\+?\d+$)/.test(each));
  if (name === undefined || others.length > 0) return refuse(process);
  if (name === "/dev/null") return await sleep({ ...process, args: ["infinity"] });
  const read = () => files.readFile(files.resolvePath(cwd, name)).catch(() => "");
  let seen = (await read()).length;
  const code = await runUtility({ ...process, args });
  if (code !== 0 && !process.args.includes("-F")) return code;
  for (;;) {
    await platform.timers.sleep(1_000, signal);
    const text = await read();
    if (text.length !== seen) process.stdout(text.slice(text.length < seen ? 0 : seen));
    seen = text.length;
  }
}

/** @param runUtility runs just-bash's own version of a utility */
export function ownUtility(name: string, run: Run, runUtility: Run): ShellProgram | undefined {
  if (name === "sleep") return sleep;
  if (name === "printenv") return printenv;
  if (name === "env") return (process) => env(process, run);
  if (name === "timeout") return (process) => timeout(process, run);
  if (name === "xargs") return (process) => xargs(process, run);
  return name === "tail" ? (process) => tail(process, runUtility) : undefined;
}

export const ownUtilityNames: readonly string[] = ["sleep", "printenv", "env", "timeout", "xargs", "tail"];
