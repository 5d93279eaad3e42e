/** Machines for tests: network namespaces on a bridge, each with a home of its own. It needs root and a network of its own. */
import assert from "node:assert/strict";
import type { ConfigMap, Node } from "../../api/gen/types.ts";
import { configMaps, nodes } from "../../api/resources.ts";
import type { ClusterStatus } from "../../cli/status.ts";
import type { RestClient } from "../../client/types.ts";
import { directClient } from "../../cluster/machines/roster_object.ts";
import { toolPlatform } from "../../cluster/mod.ts";
import { isReady } from "../../cluster/model/ready.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { processesUnder, type Ran, run, succeeded, TestHome } from "../e2e/harness.ts";

const prefix = "192.168.78";
export const apiPort = 7443;

export async function shell(script: string): Promise<string> {
  return succeeded(await run("sh", ["-ec", script]));
}

export class Machine {
  readonly name: string;
  readonly address: string;
  readonly home: TestHome;
  readonly #holder: Deno.ChildProcess;

  constructor(name: string, address: string, home: TestHome, holder: Deno.ChildProcess) {
    this.name = name;
    this.address = address;
    this.home = home;
    this.#holder = holder;
  }

  /** The cluster has another name on each machine, because they share the kernel's cgroups. */
  get directory(): string {
    return `${this.home.home}/clusters/${this.name}`;
  }

  /** What runs a command in its network. */
  get enter(): string {
    return `nsenter --target ${this.#holder.pid} --net`;
  }

  run(args: readonly string[], env: Record<string, string> = {}): Promise<Ran> {
    return this.home.cluster([...args, "--name", this.name], { timeoutMs: 240_000, env });
  }

  async ok(...args: string[]): Promise<string> {
    return succeeded(await this.run(args));
  }

  async up(...flags: string[]): Promise<void> {
    await this.ok("up", "--runtime", "container", "--listen", this.address, "--port", `${apiPort}`, ...flags);
  }

  /** The arguments of the join command that this machine prints. */
  async invite(...flags: string[]): Promise<string[]> {
    const ran = await this.run(["token", "create", ...flags]);
    succeeded(ran);
    return ran.stdout.trim().replace(/^.*? join /, "join ").split(" ");
  }

  join(command: readonly string[]): Promise<string> {
    return this.ok(...command, "--node-name", this.name);
  }

  async machines(): Promise<NonNullable<ClusterStatus["machines"]>> {
    return (await this.home.status(this.name)).machines ?? [];
  }

  async untilSurvivesAnyLoss(count = 3): Promise<void> {
    await this.home.until("the cluster survives the loss of any machine", async () => {
      const all = await this.machines();
      return all.length === count && all.every((each) => each.survivesLoss && each.state === "Ready");
    });
  }

  /** An administrator's client that connects to this machine only. */
  client(requestTimeoutMs = 5_000): RestClient & Disposable {
    const read = (file: string) => Deno.readTextFileSync(`${this.directory}/pki/${file}`);
    const tls = { ca: read("ca.crt"), cert: read("admin.crt"), key: read("admin.key") };
    return directClient([`${this.address}:${apiPort}`], { tls, requestTimeoutMs }, toolPlatform());
  }

  /** The switch's port goes down, so that the machine's peers hear nothing, not even a reset. */
  async setLink(state: "up" | "down"): Promise<void> {
    await shell(`ip link set port-${this.name} ${state}`);
  }

  async killProcesses(): Promise<void> {
    await until(async () => {
      const pids = (await processesUnder(this.home.home)).map((line) => parseInt(line));
      if (pids.length > 0) await run("kill", ["-KILL", ...pids.map(String)]);
      return pids.length === 0;
    });
  }

  async powerOff(): Promise<void> {
    await this.setLink("down");
    await this.killProcesses();
  }

  async powerOn(...flags: string[]): Promise<Ran> {
    await this.setLink("up");
    return await this.run(["start", ...flags]);
  }

  async dispose(): Promise<void> {
    try {
      await this.home[Symbol.asyncDispose]();
    } finally {
      await shell(`ip link delete port-${this.name}`);
      this.#holder.kill("SIGKILL");
      await this.#holder.status;
    }
  }
}

export class Network {
  readonly #machines: Machine[] = [];

  static async make(): Promise<Network> {
    await shell(`ip link add switch type bridge; ip address add ${prefix}.254/24 dev switch; ip link set switch up`);
    return new Network();
  }

  async add(name: string): Promise<Machine> {
    const holder = new Deno.Command("unshare", { args: ["--net", "sleep", "infinity"], stdin: "null" }).spawn();
    const own = await Deno.readLink("/proc/self/ns/net");
    await until(async () => await Deno.readLink(`/proc/${holder.pid}/ns/net`) !== own);
    const address = `${prefix}.${this.#machines.length + 1}`;
    const machine = new Machine(name, address, await TestHome.make({}, holder.pid), holder);
    this.#machines.push(machine);
    await shell(`ip link add port-${name} type veth peer name cable netns ${holder.pid}
      ip link set port-${name} master switch up
      ${machine.enter} sh -ec 'ip address add ${address}/24 dev cable; ip link set cable up; ip link set lo up'`);
    return machine;
  }

  /** Three control-plane machines, of which the first is created with `flags`. */
  async addCluster(...flags: string[]): Promise<[Machine, Machine, Machine]> {
    const [a, b, c] = [await this.add("a"), await this.add("b"), await this.add("c")];
    await a.up("--workers", "1", ...flags);
    const command = await a.invite("--control-plane");
    await b.join(command);
    await c.join(command);
    await c.untilSurvivesAnyLoss();
    return [a, b, c];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // All at once and without farewells, which would take long.
    await Promise.all(this.#machines.map((machine) => machine.killProcesses()));
    await Promise.all(this.#machines.map((machine) => machine.dispose()));
    await shell("ip link delete switch");
  }
}

/** Creates ConfigMaps, one after the other, until it is stopped. */
export class Writer {
  readonly acknowledged: string[] = [];
  readonly failures: string[] = [];
  /** The longest time between two acknowledged writes. */
  longestGapMs = 0;
  #isStopped = false;
  readonly #running: Promise<void>;

  constructor(client: RestClient) {
    this.#running = this.#run(client);
  }

  async #run(client: RestClient): Promise<void> {
    for (let lastAt = performance.now(); !this.#isStopped; await new Promise((resolve) => setTimeout(resolve, 25))) {
      const name = `write-${crypto.randomUUID()}`;
      try {
        await client.create<ConfigMap>(configMaps, { metadata: { name, namespace: "default" } });
        this.acknowledged.push(name);
        this.longestGapMs = Math.max(this.longestGapMs, performance.now() - lastAt);
        lastAt = performance.now();
      } catch (error) {
        this.failures.push(String(error));
      }
    }
  }

  async untilMore(count = 10): Promise<void> {
    const wanted = this.acknowledged.length + count;
    await until(() => this.acknowledged.length >= wanted, { description: () => `writes: ${this.failures.at(-1)}` });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async assertNoneLost(client: RestClient): Promise<void> {
    await this.stop();
    const { items } = await client.list<ConfigMap>(configMaps, { namespace: "default" });
    const present = new Set(items.map(({ metadata }) => metadata?.name));
    assert.deepEqual(this.acknowledged.filter((name) => !present.has(name)), [], "acknowledged writes are lost");
  }
}

/** The cluster's Nodes by name, with the time since which each is Ready; null if it is not. */
export async function readySince(client: RestClient): Promise<Record<string, string | null>> {
  const since = (node: Node) => node.status?.conditions?.find(({ type }) => type === "Ready")?.lastTransitionTime;
  const { items } = await client.list<Node>(nodes);
  return Object.fromEntries(items.map((node) => [node.metadata?.name, isReady(node) ? String(since(node)) : null]));
}
