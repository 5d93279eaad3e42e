import {
  chooseRuntime,
  endsAtLogout,
  findDelegatedService,
  nearestDirectory,
  tryScopes,
} from "../../host/runtime/mod.ts";
import { CliError, findOnPath, judgeDelegated, stretched, tryCgroup, tryRead } from "../../system/mod.ts";
import { findIdMappings } from "../../host/rootless/mod.ts";
import { homeDirectory } from "../../directory/mod.ts";
import { reservedPorts, runtimeOf } from "../../model/mod.ts";
import { findCriAddress, type UpRequest } from "../lifecycle/mod.ts";
import { isFree } from "../../host/network/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { MachineFacts } from "./machine_checks.ts";
import { managerPrograms } from "./packages.ts";
import { displacements, runningClustersOf } from "../control/mod.ts";

/** No cluster is given this part of 127/8: who listens there listens everywhere. */
const nobodysAddress = "127.251.0.1";
const programsAskedFor = [...managerPrograms, "pasta", "slirp4netns"];
const answerMs = 5_000;
const noLimits = { limitProblems: [], endsAtLogout: false };

/** Gathers the facts about this machine. Its trials remove everything that they create. */
export async function readMachine(asked: UpRequest["runtime"], platform: Platform): Promise<MachineFacts> {
  const { clock, disk } = platform;
  const isLinux = Deno.build.os === "linux";
  const home = await nearestDirectory(homeDirectory());
  const found = await Promise.all(programsAskedFor.map(async (each) => await findOnPath(each) === null ? [] : [each]));
  const isRoot = isLinux && Deno.uid() === 0;
  const limits = tryRead("/proc/self/limits") ?? "";
  const instances = tryRead("/proc/sys/fs/inotify/max_user_instances") ?? "";
  const choice = await chooseRuntime(asked);
  return {
    os: Deno.build.os,
    kernel: Deno.osRelease(),
    isRoot,
    choice,
    criProblem: await findCriAddress(undefined).then(() => null, (error) => {
      if (!(error instanceof CliError)) throw error;
      return { says: error.message, way: error.hint ?? "" };
    }),
    ...runtimeOf(choice).managesContainers ? await tryLimits(choice.isRootless, platform) : noLimits,
    programs: new Set(found.flat()),
    idsProblem: isRoot || !isLinux ? null : (await findIdMappings()).problem,
    inotifyInstances: instances === "" ? null : Number(instances),
    openFiles: openFilesIn(limits),
    disk: { path: home, freeBytes: (await disk.space(home)).freeBytes },
    availableMemoryBytes: Deno.systemMemoryInfo().available,
    now: clock.now(),
    programWrittenAt: (await Deno.stat(new URL("../../../deno.json", import.meta.url))).mtime?.getTime() ?? 0,
    env: Deno.env.toObject(),
    takenPorts: isLinux ? reservedPorts.filter((port) => !isFree(nobodysAddress, port)) : [],
    strays: isLinux ? findStrays() : [],
    kubectl: await kubectlVersion(),
  };
}

/** A supervisor, and what it starts, are at home in their cluster's directory. */
function findStrays(): number[] {
  // The clusters of this home get a finding of their own, whose cure is `down`.
  const own = displacements().flatMap(({ name }) => runningClustersOf(name).own).flatMap(({ processes }) => processes);
  return [...Deno.readDirSync("/proc")].map(({ name }) => Number(name)).filter((pid) => {
    if (!Number.isSafeInteger(pid) || own.some((each) => each.pid === pid)) return false;
    try {
      return Deno.readLinkSync(`/proc/${pid}/cwd`).endsWith(" (deleted)") &&
        /\/(cluster\/|\.cache\/\w+\.)entry\//.test(Deno.readTextFileSync(`/proc/${pid}/cmdline`));
    } catch {
      return false; // Gone, or another user's.
    }
  });
}

/** @param text of /proc/PID/limits; the program raises itself to the hard limit */
export function openFilesIn(text: string): number | null {
  const hard = /^Max open files\s+\S+\s+(\S+)/m.exec(text)?.[1];
  return hard === undefined ? null : hard === "unlimited" ? Infinity : Number(hard);
}

/** As a cluster would have them: a rootless one in a scope of its own, where systemd gives one. */
async function tryLimits(
  isRootless: boolean,
  platform: Platform,
): Promise<Pick<MachineFacts, "limitProblems" | "endsAtLogout">> {
  const scopes = isRootless && await findDelegatedService() === null ? await tryScopes() : null;
  return {
    limitProblems: scopes === null ? await tryCgroup(platform) : await judgeDelegated(scopes.controllers),
    endsAtLogout: isRootless && await endsAtLogout({ hasScope: scopes !== null }),
  };
}

async function kubectlVersion(): Promise<string | null> {
  const program = await findOnPath("kubectl");
  if (program === null) return null;
  try {
    const { stdout } = await new Deno.Command(program, {
      args: ["version", "--client", "-o", "json"],
      stdin: "null",
      signal: AbortSignal.timeout(stretched(answerMs)),
    }).output();
    const answer: { clientVersion?: { gitVersion?: string } } = JSON.parse(new TextDecoder().decode(stdout));
    return answer.clientVersion?.gitVersion ?? null;
  } catch {
    return null; // No kubectl that would be of use.
  }
}
