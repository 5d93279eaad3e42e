import { featuresOf, type KubernetesVersion } from "../../../api/versions/mod.ts";
import {
  chooseRuntime,
  endsAtLogout,
  findDelegatedService,
  nearestExistingPath,
  probeScopes,
} from "../../host/runtime/mod.ts";
import {
  CliError,
  currentUid,
  delegationProblems,
  findOnPath,
  hostBuild,
  hostFacts,
  probeCgroup,
  readProcLink,
  runCommand,
  runningPids,
  scaledTimeout,
  tryRead,
} from "../../system/mod.ts";
import { findIdMappings } from "../../host/rootless/mod.ts";
import { findFuseProblem } from "../../host/volumes/mod.ts";
import { homeDirectory } from "../../directory/mod.ts";
import { reservedPorts, runtimeOf } from "../../model/mod.ts";
import { findCriAddress, type UpRequest } from "../lifecycle/mod.ts";
import { isFree, readLocalSpecs } from "../../host/network/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { MachineFacts } from "./machine_checks.ts";
import { packageManagerNames } from "./packages.ts";
import { listDirectoryProblems, runningClustersOf } from "../control/mod.ts";

/** No cluster uses this loopback address, so a port that is busy here is bound on all addresses. */
const unusedLoopbackAddress = "127.251.0.1";
const programsAskedFor = [...packageManagerNames, "pasta", "slirp4netns"];
const responseTimeoutMs = 5_000;
const noLimits = { limitProblems: [], endsAtLogout: false };

/** Gathers the facts about this machine. Its tests clean up after themselves. */
export async function readMachineFacts(asked: UpRequest["runtime"], platform: Platform): Promise<MachineFacts> {
  const { clock, disk } = platform;
  const isLinux = hostBuild.os === "linux";
  const home = await nearestExistingPath(homeDirectory());
  const found = await Promise.all(programsAskedFor.map(async (each) => await findOnPath(each) === null ? [] : [each]));
  const isRoot = isLinux && currentUid() === 0;
  const limits = tryRead("/proc/self/limits") ?? "";
  const instances = tryRead("/proc/sys/fs/inotify/max_user_instances") ?? "";
  const choice = await chooseRuntime(asked);
  return {
    ...hostFacts(),
    isRoot,
    choice,
    criProblem: await findCriAddress(undefined, disk).then(() => null, (error) => {
      if (!(error instanceof CliError)) throw error;
      return { says: error.message, way: error.hint ?? "" };
    }),
    ...runtimeOf(choice).managesContainers ? await probeLimits(choice.isRootless, platform) : noLimits,
    programs: new Set(found.flat()),
    idsProblem: isRoot || !isLinux ? null : (await findIdMappings()).problem,
    fuseProblem: isLinux ? await findFuseProblem() : null,
    inotifyInstances: instances === "" ? null : Number(instances),
    openFiles: parseOpenFilesLimit(limits),
    disk: { path: home, freeBytes: (await disk.space(home)).freeBytes },
    now: clock.now(),
    takenPorts: isLinux ? reservedPorts.filter((port) => !isFree(unusedLoopbackAddress, port)) : [],
    strays: isLinux ? findOrphanProcesses() : [],
    kubectl: await kubectlVersion(platform),
    kubernetesVersions: await readKubernetesVersions(),
  };
}

/** Finds cluster processes whose working directory, which is always the cluster's, has been deleted. */
function findOrphanProcesses(): number[] {
  // This home's clusters are reported separately, with `down` as the fix.
  const own = listDirectoryProblems().flatMap(({ name }) => runningClustersOf(name).own).flatMap(({ processes }) =>
    processes
  );
  return runningPids().filter((pid) =>
    !own.some((each) => each.pid === pid) && readProcLink(`${pid}/cwd`).endsWith(" (deleted)") &&
    /\/(cluster\/(entry|bundle)|\.cache\/\w+\.entry)\//.test(tryRead(`/proc/${pid}/cmdline`) ?? "")
  );
}

/** Parses the hard open-files limit from /proc/PID/limits. Processes raise their soft limit to it. */
export function parseOpenFilesLimit(text: string): number | null {
  const hard = /^Max open files\s+\S+\s+(\S+)/m.exec(text)?.[1];
  return hard === undefined ? null : hard === "unlimited" ? Infinity : Number(hard);
}

/** Tests the cgroup limits as a cluster would see them. A rootless one gets its own systemd scope if possible. */
async function probeLimits(
  isRootless: boolean,
  platform: Platform,
): Promise<Pick<MachineFacts, "limitProblems" | "endsAtLogout">> {
  const scopes = isRootless && await findDelegatedService() === null ? await probeScopes() : null;
  return {
    limitProblems: scopes === null ? await probeCgroup(platform) : await delegationProblems(scopes.controllers),
    endsAtLogout: isRootless && await endsAtLogout({ hasScope: scopes !== null }),
  };
}

async function kubectlVersion(platform: Platform): Promise<string | null> {
  const program = await findOnPath("kubectl");
  if (program === null) return null;
  try {
    const signal = AbortSignal.timeout(scaledTimeout(responseTimeoutMs));
    const { stdout } = await runCommand({ program, args: ["version", "--client", "-o", "json"] }, platform, signal);
    return JSON.parse(stdout).clientVersion?.gitVersion ?? null;
  } catch {
    return null; // This kubectl is unusable.
  }
}

/** Returns the versions of this user's clusters. An unreadable spec or home is left to the checks that report it. */
export async function readKubernetesVersions(): Promise<KubernetesVersion[]> {
  return (await readLocalSpecs().catch(() => [])).map((spec) => featuresOf(spec).version);
}
