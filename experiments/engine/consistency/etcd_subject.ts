import type { FaultRecord } from "./notes.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { CliError, exitCode } from "../../../cluster/system/errors.ts";
import { signalProcess } from "../../../cluster/system/processes.ts";
import { type EtcdMember, etcdMembers } from "../../../store/etcd/test_etcd.ts";
import { callEtcd, etcdRegisters, watchEtcd } from "../clients/etcd_registers.ts";
import type { Scenario } from "./scenarios.ts";
import * as limits from "../clients/limits.ts";
import type { SystemUnderTest } from "./subject.ts";
import { replayWatch } from "../clients/watchers.ts";

export { etcdVersion } from "../../../store/etcd/test_etcd.ts";

export interface EtcdTimers {
  readonly heartbeatMs: number;
  readonly electionMs: number;
}

interface Member extends EtcdMember {
  process: Deno.ChildProcess | null;
  stopped: boolean;
}

/** The restart delay, which is near zero like that of Sauropod's supervisor. */
const restartMs = 20;

/** Starts three etcd processes on loopback in a temporary directory, accessed through their JSON gateways. */
export async function etcdSubject(title: string, timers: EtcdTimers, platform: Platform): Promise<SystemUnderTest> {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-etcd-" });
  const { heartbeatMs, electionMs } = timers;
  const flags = [`--heartbeat-interval=${heartbeatMs}`, `--election-timeout=${electionMs}`];
  const members = etcdMembers(3, directory, flags).map((each): Member => ({ ...each, process: null, stopped: false }));
  const prefix = "/chaos/";
  const paused = new Set<Member>();
  let exits = 0;
  const rotated = (i: number) => [...members.slice(i), ...members.slice(0, i)].map((each) => each.url);

  function launch(member: Member): void {
    const child = member.spawn();
    member.process = child;
    void child.status.then(async () => {
      exits++;
      if (member.stopped || member.process !== child) return;
      await platform.timers.sleep(restartMs);
      if (!member.stopped) launch(member);
    });
  }

  async function leader(): Promise<Member | null> {
    const answers = await Promise.all(members.map(async (member) => ({ member, ...statusOf(await ask(member)) })));
    return answers.find((each) => each.leads)?.member ?? null;
  }

  /** Polls until `what` returns a value. @throws CliError after {@linkcode limits.recoveryMaxMs} */
  async function until<T>(words: string, what: () => Promise<T | null>, signal: AbortSignal | null): Promise<T> {
    const options = { timeoutMs: limits.recoveryMaxMs, intervalMs: limits.leaderPollMs, signal: signal ?? undefined };
    const found = await poll(platform, options, what);
    if (found !== undefined) return found;
    const message = `${title}: ${words} within ${limits.recoveryMaxMs / 1_000} s`;
    throw new CliError(exitCode.notReady, message, { hint: `the members exited ${exits} times` });
  }

  const ask = (member: Member) =>
    callEtcd(member.url, "/v3/maintenance/status", {}, limits.etcdStatusMs).catch(() => null);

  const allReady = () =>
    until("not all members knew a leader", async () => {
      const answers = await Promise.all(members.map(ask));
      return answers.every((answer) => statusOf(answer).knowsLeader) ? true : null;
    }, null);

  async function close(): Promise<void> {
    for (const member of members) member.stopped = true;
    await Promise.all(members.map(async ({ process }) => {
      // SIGKILL also ends a paused member, and the data is about to be deleted.
      try {
        process?.kill("SIGKILL");
      } catch {
        // The member has exited already.
      }
      await process?.status;
    }));
    await Deno.remove(directory, { recursive: true }).catch(() => {});
  }

  try {
    for (const member of members) launch(member);
    await allReady();
  } catch (error) {
    await close();
    throw error;
  }

  return {
    title,
    timers: `heartbeat ${timers.heartbeatMs} ms, election ${timers.electionMs} ms`,
    clients: members.map((_, i) => etcdRegisters(rotated(i), prefix)),
    async awaitRecovery() {
      await allReady();
    },
    async watchers() {
      const { header } = await callEtcd(members[0]?.url ?? "", "/v3/kv/range", { key: btoa(prefix) });
      const from = String((header as { revision?: string }).revision ?? "0");
      return members.map((_, i) => ({
        from,
        open: watchEtcd(rotated(i), prefix),
        relist: () => Promise.resolve(from),
      }));
    },
    async inject(scenario: Scenario, _draw, signal): Promise<FaultRecord> {
      const target = await until("nobody led", leader, signal);
      const targetProcess = target.process;
      const at = platform.clock.monotonic();
      const pid = targetProcess?.pid ?? 0;
      // A killed member restarts at once with an up-to-date log, so it may become the next leader itself.
      const successor = async () => {
        const found = await leader();
        return found === target && target.process === targetProcess ? null : found;
      };
      if (scenario === "pause-leader") paused.add(target);
      signalProcess(pid, scenario === "pause-leader" ? "SIGSTOP" : "SIGKILL");
      try {
        const next = await until(`nobody led after ${target.name} was hit`, successor, signal);
        const newLeader = { at: platform.clock.monotonic(), name: next.name };
        const remainingMs = at + limits.pauseMs - platform.clock.monotonic();
        if (scenario === "pause-leader" && remainingMs > 0) await platform.timers.sleep(remainingMs, signal);
        return { target: target.name, at, newLeader, notes: [] };
      } finally {
        if (paused.delete(target)) signalProcess(pid, "SIGCONT");
      }
    },
    probes: () => Promise.resolve(null),
    replay: (from, until) => replayWatch(watchEtcd(rotated(0), prefix), from, until, platform.timers),
    close,
  };
}

/** Parses a member's status; null stands for no response. */
function statusOf(answer: Readonly<Record<string, unknown>> | null): { leads: boolean; knowsLeader: boolean } {
  const leader = answer?.leader;
  const self = (answer?.header as { member_id?: string } | undefined)?.member_id;
  const knowsLeader = leader !== undefined && leader !== "0";
  return { leads: knowsLeader && leader === self, knowsLeader };
}
