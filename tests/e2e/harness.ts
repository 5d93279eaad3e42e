import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { fetchedTool, kubectlTool } from "../../cli/npm_tools.ts";
import type { ClusterStatus } from "../../cli/status.ts";
import { cliEngineFlags } from "../../cluster/model/engine_flags.ts";
import { until } from "../../platform/deno/test_wait.ts";

/** Runs the CLI and real kubectl as a user would: as programs, judged by exit code and output. */

export const root = new URL("../..", import.meta.url).pathname;

export interface Ran {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly env?: Record<string, string>;
  /** Default: the repository. */
  readonly cwd?: string;
  readonly stdin?: string;
  /** The program is killed and the test fails after this long. */
  readonly timeoutMs?: number;
}

export const cliFlags = [
  "run",
  "--allow-all",
  "--quiet",
  "--no-check",
  ...cliEngineFlags,
  `--config=${root}deno.json`,
  `${root}cluster/main.ts`,
];
const defaultTimeoutMs = 60_000;

export async function run(program: string, args: readonly string[], options: RunOptions = {}): Promise<Ran> {
  const child = new Deno.Command(program, {
    args: [...args],
    cwd: options.cwd ?? root,
    env: { NO_COLOR: "1", ...options.env },
    stdin: options.stdin === undefined ? "null" : "piped",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const timer = setTimeout(() => child.kill("SIGKILL"), options.timeoutMs ?? defaultTimeoutMs);
  if (options.stdin !== undefined) {
    const writer = child.stdin.getWriter();
    await writer.write(new TextEncoder().encode(options.stdin));
    await writer.close();
  }
  const { code, stdout, stderr } = await child.output();
  clearTimeout(timer);
  const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
  return { code, stdout: text(stdout), stderr: text(stderr) };
}

/** All that a program said; the test fails with it when the program did. */
export function succeeded({ code, stdout, stderr }: Ran): string {
  assert.equal(code, 0, `${stdout}\n${stderr}`);
  return stdout + stderr;
}

/** A home directory of its own, removed at the end, in which clusters are made with the real CLI. */
export class TestHome {
  readonly home: string;
  readonly #env: Record<string, string>;
  readonly #network: readonly string[];
  #kubectl = "kubectl";

  private constructor(home: string, env: Readonly<Record<string, string>>, network: readonly string[]) {
    this.home = home;
    this.#network = network;
    this.#env = {
      HOME: home,
      SAUROPOD_HOME: `${home}/clusters`,
      KUBECONFIG: `${home}/kubeconfig`,
      // Pods with a network of their own are tried on a machine of their own, not on this one.
      SAUROPOD_RUNTIME: "process",
      ...env,
    };
    // Deno's caches stay where they are: a test does not download the world again.
    const cache = Deno.env.get("DENO_DIR") ?? `${Deno.env.get("HOME") ?? ""}/.cache/deno`;
    this.#env.DENO_DIR = cache;
  }

  /**
   * @param networkOf pid of a process whose network the CLI is to run in: another machine's, as it were
   * @param parent the directory in which the home is made, by default the temporary one
   */
  static async make(
    env: Readonly<Record<string, string>> = {},
    networkOf?: number,
    parent?: string,
  ): Promise<TestHome> {
    const network = networkOf === undefined ? [] : ["nsenter", "--target", String(networkOf), "--net", "--"];
    const home = await Deno.makeTempDir({ prefix: "sauropod-e2e-", ...parent && { dir: parent } });
    const test = new TestHome(home, env, network);
    test.#kubectl = await findKubectl();
    return test;
  }

  get env(): Readonly<Record<string, string>> {
    return this.#env;
  }

  get kubeconfig(): string {
    return this.#env.KUBECONFIG ?? "";
  }

  /** The program and the arguments that run the CLI in this home's network. */
  commandLine(args: readonly string[], denoFlags: readonly string[] = []): string[] {
    return [...this.#network, Deno.execPath(), ...cliFlags.toSpliced(1, 0, ...denoFlags), ...args];
  }

  cluster(args: readonly string[], options: RunOptions & { denoFlags?: readonly string[] } = {}): Promise<Ran> {
    const [program = "", ...rest] = this.commandLine(args, options.denoFlags);
    return run(program, rest, { ...options, env: { ...this.#env, ...options.env } });
  }

  async clusterOk(...args: string[]): Promise<string> {
    return succeeded(await this.cluster(args, { timeoutMs: 180_000 }));
  }

  start(args: readonly string[]): Deno.ChildProcess {
    const env = { NO_COLOR: "1", ...this.#env };
    const quiet = { stdin: "null", stdout: "null", stderr: "null" } as const;
    return new Deno.Command(Deno.execPath(), { args: [...cliFlags, ...args], cwd: root, env, ...quiet }).spawn();
  }

  kubectl(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    return run(this.#kubectl, args, { ...options, env: { ...this.#env, ...options.env } });
  }

  /** Another client of the cluster, expected to succeed; its output. */
  async runs(program: string, ...args: string[]): Promise<string> {
    const ran = await run(program, args, { env: this.#env, timeoutMs: 90_000 });
    assert.equal(ran.code, 0, `${program} ${args.join(" ")}: exit ${ran.code}\n${ran.stdout}\n${ran.stderr}`);
    return ran.stdout;
  }

  async ok(...args: string[]): Promise<string> {
    const ran = await this.kubectl(args);
    assert.equal(ran.code, 0, `kubectl ${args.join(" ")}: exit ${ran.code}\n${ran.stdout}\n${ran.stderr}`);
    return ran.stdout;
  }

  /** A kubectl command at a terminal, whose user types `text` once there is a shell's prompt; all that was shown. */
  async typed(args: readonly string[], text: string, prompt = /[#$] \S*$/): Promise<string> {
    const command = [this.#kubectl, ...args].join(" ");
    const child = new Deno.Command("script", {
      args: ["--quiet", "--flush", "--command", command, "/dev/null"],
      env: { ...this.#env, TERM: "dumb" },
      stdin: "piped",
      stdout: "piped",
      stderr: "null",
    }).spawn();
    const timer = setTimeout(() => child.kill("SIGKILL"), defaultTimeoutMs);
    const writer = child.stdin.getWriter();
    let shown = "";
    let waits = true;
    for await (const part of child.stdout.pipeThrough(new TextDecoderStream())) {
      shown += part;
      if (!waits || !prompt.test(shown)) continue;
      waits = false;
      await writer.write(new TextEncoder().encode(text));
    }
    await writer.close().catch(() => {});
    await child.status;
    clearTimeout(timer);
    return shown;
  }

  async apply(yaml: string): Promise<void> {
    const ran = await this.kubectl(["apply", "-f", "-"], { stdin: yaml });
    assert.equal(ran.code, 0, ran.stderr);
  }

  /** One field of each pod that the selector selects, sorted; pods without it are left out. */
  async podFields(selector: string, path: string): Promise<string[]> {
    const text = await this.ok("get", "pods", "-l", selector, "-o", `jsonpath={range .items[*]}{${path}}{"\\n"}{end}`);
    return text.trim().split("\n").filter((each) => each !== "").sort();
  }

  async status(name = "default"): Promise<ClusterStatus> {
    const ran = await this.cluster(["status", "--name", name, "-o", "json"]);
    assert.ok(ran.stdout.startsWith("{"), `cluster status -o json: exit ${ran.code}\n${ran.stdout}\n${ran.stderr}`);
    return JSON.parse(ran.stdout) as ClusterStatus; // our own program's output
  }

  /** Polls until `condition` holds; it alone decides, the time only bounds it. */
  async until(what: string, condition: () => Promise<boolean>, timeoutMs = 60_000): Promise<void> {
    // Most checks start kubectl or the CLI, which costs a tenth of a CPU-second or more, so a long wait checks less often.
    const startedAt = performance.now();
    async function check(): Promise<boolean> {
      if (await condition()) return true;
      await delay(Math.min((performance.now() - startedAt) / 10, timeoutMs / 100, 750));
      return false;
    }
    await until(check, { description: what, timeoutMs, intervalMs: 250 });
  }

  /** Takes all clusters down, and fails if a process is left. */
  async [Symbol.asyncDispose](): Promise<void> {
    const ran = await this.cluster(["down", "--all"]);
    const left = await processesUnder(this.home);
    await Deno.remove(this.home, { recursive: true });
    assert.equal(ran.code, 0, `down --all: ${ran.stderr}`);
    assert.deepEqual(left, [], "processes left behind after down");
  }
}

export async function findKubectl(): Promise<string> {
  const found = await run("sh", ["-c", "command -v kubectl"]);
  return found.code === 0 ? found.stdout.trim() : await fetchedTool(kubectlTool);
}

/** Command lines of processes that name `path` in their arguments, environment or working directory. */
export async function processesUnder(path: string): Promise<string[]> {
  const found: string[] = [];
  for await (const entry of Deno.readDir("/proc")) {
    if (!/^\d+$/.test(entry.name) || Number(entry.name) === Deno.pid) continue;
    try {
      const command = (await Deno.readTextFile(`/proc/${entry.name}/cmdline`)).replaceAll("\0", " ");
      const environment = await Deno.readTextFile(`/proc/${entry.name}/environ`);
      const cwd = await Deno.readLink(`/proc/${entry.name}/cwd`);
      if (command !== "" && (command.includes(path) || environment.includes(path) || cwd.startsWith(path))) {
        found.push(`${entry.name}: ${command}`);
      }
    } catch {
      // Gone meanwhile.
    }
  }
  return found;
}
