/** Processes of etcd on loopback in the place of the store's members. Clients speak to their JSON gateways. */
import { createRestClient, createTransport } from "../../../client/mod.ts";
import {
  type ComponentState,
  type FaultableCluster,
  type FaultEnforcer,
  namesIn,
} from "../../../cluster/host/faults/mod.ts";
import { timersOf } from "../../../cluster/model/mod.ts";
import { notReadyError, signalProcess } from "../../../cluster/system/mod.ts";
import { type EtcdMember, etcdMembers, etcdVersion } from "../../../platform/deno/peer_etcd.ts";
import type { Platform } from "../../../platform/mod.ts";
import { callEtcd, etcdRegisters, watchEtcd } from "../clients/etcd_registers.ts";
import * as limits from "../clients/limits.ts";
import type { RegisterUsers } from "../clients/users.ts";
import { replayWatch } from "../clients/watchers.ts";
import { inProcessFaults, type Subject } from "./subject.ts";

export { etcdVersion };

/** The restart delay, which is near zero like that of Sauropod's supervisor. */
const restartMs = 20;

/** Starts an etcd member for each store instance, with the spec's timers. @throws CliError if etcd is not installed */
export async function etcdSubject(
  { spec, instances }: Pick<FaultableCluster, "spec" | "instances">,
  platform: Platform,
): Promise<Subject> {
  const version = await etcdVersion();
  if (version === null) {
    throw notReadyError("There is no program etcd", { hint: "Debian: apt-get install etcd-server" });
  }
  await using stack = new AsyncDisposableStack();
  const directory = await Deno.makeTempDir({ prefix: "sauropod-etcd-" });
  stack.defer(() => Deno.remove(directory, { recursive: true }));
  const { tickMs, heartbeatTicks, electionTicks } = timersOf(spec.timers, spec.timerOverrides).store;
  const flags = [`--heartbeat-interval=${tickMs * heartbeatTicks}`, `--election-timeout=${tickMs * electionTicks}`];
  const stores = instances.filter(({ kind }) => kind === "store");
  const configs = etcdMembers(stores.length, directory, flags);
  const members = configs.map((config, i) => stack.use(new Member(stores[i]?.name ?? "", config, platform)));
  const enforcer: FaultEnforcer = {
    async prepare(table) {
      for (const member of members) {
        const isIn = (...states: ("killed" | "down" | "off" | "paused")[]) =>
          namesIn(table, "component", ...states).has(member.name);
        member.setPaused(isIn("paused"));
        member.setDown(isIn("down", "off"));
        if (isIn("killed")) member.kill();
      }
      return new Set();
    },
    enforce: async () => {},
  };
  // A store alone has no API, so the transport has no endpoint and is never used.
  const transport = createTransport({ endpoints: [] }, platform);
  stack.defer(() => transport.close());
  const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-experiment" });
  const cluster: FaultableCluster = {
    spec: { ...spec, name: "etcd" },
    instances: stores,
    states: () => Promise.all(members.map((member) => member.state())),
    nodes: async () => [],
    pods: async () => [],
  };
  const cleanUp = stack.move();
  return {
    system: "live",
    title: `etcd ${version}`,
    isShared: false,
    platform,
    client,
    transport,
    cluster,
    dial: null,
    isSimulated: () => true,
    changeFaults: inProcessFaults(enforcer, { ...cluster, client }, platform),
    registers: () => etcdUsers(configs.map(({ url }) => url), platform),
    drive: (work) => work(),
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

function etcdUsers(urls: readonly string[], platform: Platform): RegisterUsers {
  const prefix = `/chaos/${platform.random.uuid().slice(0, 8)}/`;
  const rotated = (i: number) => [...urls.slice(i), ...urls.slice(0, i)];
  return {
    clients: urls.map((_, i) => etcdRegisters(rotated(i), prefix)),
    async watchers() {
      const { header } = await callEtcd(urls[0] ?? "", "/v3/kv/range", { key: btoa(prefix) });
      const from = String((header as { revision?: string }).revision ?? "0");
      return urls.map((_, i) => ({ from, open: watchEtcd(rotated(i), prefix), relist: () => Promise.resolve(from) }));
    },
    replay: (from, until) => replayWatch(watchEtcd(rotated(0), prefix), from, until, platform.timers),
    close: async () => {},
  };
}

/** One process of etcd, which is started again whenever it exits, unless it is held down. */
class Member implements AsyncDisposable {
  readonly name: string;
  readonly #config: EtcdMember;
  readonly #platform: Platform;
  #process: Deno.ChildProcess | null = null;
  #lastState: ComponentState | undefined;
  #isDown = false;
  #isPaused = false;

  constructor(name: string, config: EtcdMember, platform: Platform) {
    this.name = name;
    this.#config = config;
    this.#platform = platform;
    this.#launch();
  }

  #launch(): void {
    if (this.#isDown || this.#process !== null) return;
    this.#process = this.#config.spawn();
    void this.#process.status.then(async () => {
      this.#process = null;
      if (!this.#isDown) await this.#platform.timers.sleep(restartMs);
      this.#launch();
    });
  }

  kill(): void {
    if (this.#process !== null) signalProcess(this.#process.pid, "SIGKILL");
  }

  setDown(isDown: boolean): void {
    if (isDown === this.#isDown) return;
    this.#isDown = isDown;
    if (isDown) this.kill();
    else this.#launch();
  }

  setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    this.#lastState = undefined;
    if (this.#process !== null) signalProcess(this.#process.pid, isPaused ? "SIGSTOP" : "SIGCONT");
  }

  async state(): Promise<ComponentState> {
    const { name } = this;
    const pid = this.#process?.pid ?? null;
    if (this.#isPaused) return { name, pid, role: "", state: "paused" };
    const answer = await callEtcd(this.#config.url, "/v3/maintenance/status", {}, limits.etcdStatusMs).catch(() =>
      null
    );
    // A busy process answers late, and is taken to be as it last said.
    if (answer === null && this.#lastState?.pid === pid) return this.#lastState;
    const { leads, knowsLeader } = statusOf(answer);
    this.#lastState = { name, pid, role: leads ? "leader" : "", state: knowsLeader ? "ready" : "starting" };
    return this.#lastState;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // SIGKILL also ends a paused member, and the data is about to be deleted.
    this.setDown(true);
    await this.#process?.status;
  }
}

/** Parses a member's status; null stands for no response. */
function statusOf(answer: Readonly<Record<string, unknown>> | null): { leads: boolean; knowsLeader: boolean } {
  const leader = answer?.leader;
  const self = (answer?.header as { member_id?: string } | undefined)?.member_id;
  const knowsLeader = leader !== undefined && leader !== "0";
  return { leads: knowsLeader && leader === self, knowsLeader };
}
