import { failedError, notReadyError } from "../../../cluster/system/errors.ts";
import { clusterPaths } from "../../../cluster/directory/home.ts";
import type { ClusterSpec } from "../../../cluster/model/spec.ts";
import type { TimerProfile } from "../../../cluster/model/timers.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { apiClientsAndWatchers } from "../consistency/api_subject.ts";
import * as limits from "../clients/limits.ts";
import { apiPort, type Machine, type Network } from "./machines.ts";
import { type MemberLogEvent, readMemberLogEvents } from "../consistency/notes.ts";
import type { SystemUnderTest } from "../consistency/subject.ts";

/** Creates a cluster of three machines. Each fault powers off the machine that has the store's leader. */
export async function machineSubject(
  network: Network,
  timers: TimerProfile,
  platform: Platform,
): Promise<SystemUnderTest> {
  const machines = await network.addCluster("--control-planes", "1", "--addons", "none", "--timers", timers);
  const [first] = machines;
  const urls = machines.map(({ address }) => `https://${address}:${apiPort}`);
  const { users, close } = apiClientsAndWatchers(urls, first.tls(), platform);
  const { clock } = platform;

  async function leadersMachine(): Promise<Machine> {
    const rows = await first.untilSurvivesAnyLoss();
    const leader = rows.find(({ members }) => members.some(({ role }) => role === "leader"));
    const found = machines.find(({ address }) => address === leader?.address);
    if (found === undefined) throw notReadyError("machine-loss: the store has no leader to hit");
    return found;
  }

  return {
    ...users,
    title: "sauropod on three machines, through the API",
    timers: (await specOf(first)).timers,
    awaitRecovery: async () => void await first.untilSurvivesAnyLoss(),
    async inject(_scenario, _draw, signal) {
      const lost = await leadersMachine();
      await lost.setLink("down");
      const [sinceWall, at] = [clock.now(), clock.monotonic()];
      await lost.killProcesses();
      const others = machines.filter((each) => each !== lost);
      const leads = ({ what }: MemberLogEvent) => what.startsWith("leads");
      const notes = await poll(platform, { timeoutMs: limits.recoveryMaxMs, intervalMs: 100, signal }, async () => {
        const all = await Promise.all(
          others.map(async (it) => readMemberLogEvents(await specOf(it), sinceWall, it.directory)),
        );
        return all.flat().some(leads) && all.flat().sort((a, b) => a.atMs - b.atMs);
      }) ?? [];
      await platform.timers.sleep(Math.max(0, at + limits.machineOffMs - clock.monotonic()), signal);
      const { code, stderr } = await lost.powerOn();
      if (code !== 0) throw failedError(`Machine ${lost.name} did not start again:\n${stderr}`);
      const leader = notes.find(leads);
      const newLeader = leader === undefined ? null : { at: at + leader.atMs, name: leader.member };
      return { target: `machine ${lost.name}`, at, newLeader, notes };
    },
    probes: () => Promise.resolve(null),
    // The machines are removed by the caller that created their network.
    close: async () => close(),
  };
}

async function specOf({ directory }: Machine): Promise<ClusterSpec> {
  return JSON.parse(await Deno.readTextFile(`${directory}/${clusterPaths.spec}`));
}
