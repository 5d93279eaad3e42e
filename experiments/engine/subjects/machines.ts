/** Emulates machines as namespaces on a bridge, each with a home. The caller must be root, in its own network. */
import { fromUtf8 } from "../../../base/bytes.ts";
import type { RestClient } from "../../../client/types.ts";
import { clusterPaths } from "../../../cluster/directory/paths.ts";
import { denoRunCommand, ownProgram } from "../../../cluster/directory/program.ts";
import { cliPlatform } from "../../../cluster/host/access/tool_platform.ts";
import { engineFlags } from "../../../cluster/model/engine_flags.ts";
import { readMarkedProcesses } from "../../../cluster/operations/control/cleanup.ts";
import type { MachineRow } from "../../../cluster/operations/machines/overview.ts";
import { directClient } from "../../../cluster/operations/machines/roster_object.ts";
import { failedError, notReadyError } from "../../../cluster/system/errors.ts";
import { listDirectory } from "../../../cluster/system/files.ts";
import { identifyProcess, signalProcess } from "../../../cluster/system/processes.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { TlsIdentity } from "../../../platform/mod.ts";
import * as limits from "../clients/limits.ts";

export const subnet = "192.168.78";
export const apiPort = 7443;

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

async function run(program: string, options: Deno.CommandOptions): Promise<CommandResult> {
  const signals = [AbortSignal.timeout(limits.machineCommandMs), ...options.signal ? [options.signal] : []];
  const command = new Deno.Command(program, { ...options, stdin: "null", signal: AbortSignal.any(signals) });
  const { code, stdout, stderr } = await command.output();
  return { code, stdout: fromUtf8(stdout), stderr: fromUtf8(stderr) };
}

function outputOf(what: string, { code, stdout, stderr }: CommandResult): string {
  if (code !== 0) throw failedError(`${what} failed with exit code ${code}:\n${stdout}${stderr}`);
  return stdout + stderr;
}

/** @returns all that the script printed @throws CliError if it fails */
export async function runShell(script: string): Promise<string> {
  return outputOf(script, await run("sh", { args: ["-ec", script] }));
}

/** Runs the CLI with the given home, isolated from the caller's settings, kubeconfig and `sudo` variables. */
function runCli(home: string, prefix: readonly string[], args: readonly string[], options: Deno.CommandOptions = {}) {
  const inherited = Deno.env.toObject();
  const env = {
    ...Object.fromEntries(Object.entries(inherited).filter(([name]) => !/^(SAUROPOD|SUDO)_/.test(name))),
    XDG_CACHE_HOME: inherited["XDG_CACHE_HOME"] ?? `${inherited["HOME"]}/.cache`,
    ...homeVariables(home),
    ...options.env,
  };
  const { program, args: flags } = denoRunCommand(
    ownProgram,
    [engineFlags],
    ownProgram.file("cluster/main.ts"),
    ...args,
  );
  const [first = program, ...rest] = [...prefix, program, ...flags];
  return run(first, { ...options, args: rest, env, clearEnv: true, cwd: home });
}

export function homeVariables(home: string): Record<string, string> {
  return { HOME: home, SAUROPOD_HOME: `${home}/clusters`, KUBECONFIG: `${home}/kubeconfig`, NO_COLOR: "1" };
}

/** Sends SIGKILL to every component, command and container of this home. */
async function killProcesses(home: string): Promise<void> {
  const markers = [`SAUROPOD_HOME=${home}/clusters\0`, `SAUROPOD_CONTAINER_OF=${home}/clusters/`];
  const areGone = await poll(cliPlatform(), { timeoutMs: limits.cleanUpMs, intervalMs: 20 }, () => {
    const { parents, marked } = readMarkedProcesses(markers);
    const pids = [...parents].filter(([pid, parent]) =>
      (marked.has(pid) || marked.has(parent)) && identifyProcess(pid)
    );
    for (const [pid] of pids) signalProcess(pid, "SIGKILL");
    return pids.length === 0;
  });
  if (!areGone) throw failedError(`The processes of ${home} do not end`);
}

export class Machine {
  readonly name: string;
  address: string;
  readonly home: string;
  /** The command prefix that runs a program in the machine's network namespace. */
  readonly enter: string;
  /** The pid of a process in the machine's network namespace. */
  readonly networkOf: number;
  readonly #signal: AbortSignal;

  /** @param networkOf the pid of a process in the machine's network namespace @param signal aborts its commands */
  constructor(place: Record<"name" | "address" | "home", string>, networkOf: number, signal: AbortSignal) {
    this.name = place.name;
    this.address = place.address;
    this.home = place.home;
    this.enter = `nsenter --target ${networkOf} --net`;
    this.networkOf = networkOf;
    this.#signal = signal;
  }

  /** The cluster has a different name on each machine, because the machines share the kernel's cgroups. */
  get directory(): string {
    return `${this.home}/clusters/${this.name}`;
  }

  withCluster(name: string): Machine {
    return new Machine({ name, address: this.address, home: this.home }, this.networkOf, this.#signal);
  }

  /** Runs a CLI verb without `--name`. @returns its output @throws CliError if it fails */
  async plain(...args: string[]): Promise<string> {
    const result = await runCli(this.home, this.enter.split(" "), args, { signal: this.#signal });
    return outputOf(`${args[0]} on machine ${this.name}`, result);
  }

  run(args: readonly string[], env: Record<string, string> = {}): Promise<CommandResult> {
    const named = args.toSpliced(args.includes("--") ? args.indexOf("--") : args.length, 0, "--name", this.name);
    return runCli(this.home, this.enter.split(" "), named, { env, signal: this.#signal });
  }

  /** Runs a CLI verb on this machine's cluster. @returns its output @throws CliError if it fails */
  async ok(...args: string[]): Promise<string> {
    return outputOf(`${args[0]} on machine ${this.name}`, await this.run(args));
  }

  async up(...flags: string[]): Promise<void> {
    await this.ok("up", "--runtime", "container", "--listen", this.address, "--port", `${apiPort}`, ...flags);
  }

  /** Creates a join token and returns the arguments of the printed join command. */
  async invite(...flags: string[]): Promise<string[]> {
    const output = await this.ok("token", "create", ...flags);
    return /join \S+ --token .*/.exec(output)?.[0].split(" ") ?? [];
  }

  join(command: readonly string[]): Promise<string> {
    return this.ok(...command, "--node-name", this.name);
  }

  /** Waits until `count` machines are Ready and the cluster can survive losing any one. Returns their `status` rows. */
  async untilSurvivesAnyLoss(count = 3): Promise<readonly MachineRow[]> {
    let lastOutput = "";
    const options = { timeoutMs: limits.machinesReadyMs, intervalMs: 250, signal: this.#signal };
    const found = await poll(cliPlatform(), options, async () => {
      const { stdout, stderr } = await this.run(["status", "-o", "json"]);
      const rows: MachineRow[] = stdout.startsWith("{") ? JSON.parse(stdout).machines ?? [] : [];
      lastOutput = stderr || rows.map(({ name, state }) => `${name} is ${state}`).join(", ");
      return rows.length === count && rows.every((each) => each.survivesLoss && each.state === "Ready") && rows;
    });
    if (found === undefined) {
      throw notReadyError(`The cluster would not survive the loss of any machine: ${lastOutput}`);
    }
    return found;
  }

  tls(): TlsIdentity {
    const read = (file: string) => Deno.readTextFileSync(`${this.directory}/${clusterPaths.pki}/${file}`);
    return { ca: read("ca.crt"), cert: read("admin.crt"), key: read("admin.key") };
  }

  /** An administrator's client that connects to this machine only. */
  client(requestTimeoutMs = limits.requestTimeoutMs): RestClient & Disposable {
    return directClient([`${this.address}:${apiPort}`], { tls: this.tls(), requestTimeoutMs }, cliPlatform());
  }

  /** Sets the state of the machine's switch port. While it is down, peers receive nothing, not even a TCP reset. */
  async setLink(state: "up" | "down"): Promise<void> {
    await runShell(`ip link set port-${this.name} ${state}`);
  }

  /** Gives the machine's link another address, as a DHCP server might. */
  async setAddress(address: string): Promise<void> {
    await runShell(`${this.enter} sh -ec 'ip address flush dev cable; ip address add ${address}/24 dev cable'`);
    this.address = address;
  }

  killProcesses(): Promise<void> {
    return killProcesses(this.home);
  }

  async powerOff(): Promise<void> {
    await this.setLink("down");
    await this.killProcesses();
  }

  async powerOn(...flags: string[]): Promise<CommandResult> {
    await this.setLink("up");
    return await this.run(["start", ...flags]);
  }
}

export class MachineNetwork {
  readonly #directory: string;
  readonly #signal: AbortSignal;
  readonly #holders = new Map<string, Deno.ChildProcess>();

  private constructor(directory: string, signal: AbortSignal) {
    this.#directory = directory;
    this.#signal = signal;
  }

  /** @param directory the absolute path for the machines' homes, removed on disposal @param signal aborts commands */
  static async make(directory: string, signal = new AbortController().signal): Promise<MachineNetwork> {
    await runShell(`ip link add switch type bridge; ip address add ${subnet}.254/24 dev switch; ip link set switch up`);
    return new MachineNetwork(directory, signal);
  }

  async add(name: string): Promise<Machine> {
    // `cat` holds the namespace open, and exits when this process does, however it exits.
    const holder = new Deno.Command("unshare", { args: ["--net", "cat"], stdin: "piped", stdout: "null" }).spawn();
    this.#holders.set(name, holder);
    const place = { name, address: `${subnet}.${this.#holders.size}`, home: `${this.#directory}/${name}` };
    const ownNamespace = await Deno.readLink("/proc/self/ns/net");
    const hasMoved = async () => await Deno.readLink(`/proc/${holder.pid}/ns/net`) !== ownNamespace;
    if (!await poll(cliPlatform(), { timeoutMs: limits.recoveryMaxMs, intervalMs: 10 }, hasMoved)) {
      throw failedError(`Cannot create a network namespace for machine ${name}`);
    }
    await Deno.mkdir(place.home, { recursive: true, mode: 0o700 });
    const machine = new Machine(place, holder.pid, this.#signal);
    await runShell(`ip link add port-${name} type veth peer name cable netns ${holder.pid}
      ip link set port-${name} master switch up
      ${machine.enter} sh -ec 'ip address add ${place.address}/24 dev cable; ip link set cable up; ip link set lo up'`);
    return machine;
  }

  /** Creates a cluster of three control-plane machines. `flags` go to `up` on the first. */
  addCluster(...flags: string[]): Promise<[Machine, Machine, Machine]> {
    return this.addPrefixedCluster("", flags);
  }

  /** Like `addCluster`, but prefixes the machine names, which must differ between concurrently running networks. */
  async addPrefixedCluster(prefix: string, flags: readonly string[]): Promise<[Machine, Machine, Machine]> {
    const a = await this.add(`${prefix}a`);
    const b = await this.add(`${prefix}b`);
    const c = await this.add(`${prefix}c`);
    await a.up("--workers", "1", ...flags);
    const command = await a.invite("--control-plane");
    await b.join(command);
    await c.join(command);
    await c.untilSurvivesAnyLoss();
    return [a, b, c];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await removeMachines(this.#directory);
    } finally {
      for (const [name, holder] of this.#holders) {
        await runShell(`ip link delete port-${name} || true`);
        await holder.stdin.close();
        await holder.status;
      }
      await runShell("ip link delete switch");
    }
  }
}

/** Removes the processes, cgroups, mounts and files of the machines in a directory, also of a run that was killed. */
export async function removeMachines(directory: string): Promise<void> {
  const homes = (await listDirectory(directory) ?? []).map((name) => `${directory}/${name}`);
  // Kill all machines first and run `down` without a network, so that it does not wait to leave the cluster.
  await Promise.all(homes.map(killProcesses));
  await Promise.all(homes.map(async (home) => {
    outputOf(`down in ${home}`, await runCli(home, ["unshare", "--net"], ["down", "--all"]));
  }));
  await Deno.remove(directory, { recursive: true }).catch((error) => {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  });
}
