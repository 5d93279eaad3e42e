import { X509Certificate } from "node:crypto";
import { readText } from "../../../platform/files.ts";
import type { Platform } from "../../../platform/mod.ts";
import { DeadlineError, isAlive } from "../../system/mod.ts";
import { clusterDirectories, clusterPaths, dataDirectory, directoryState, readSpec } from "../../directory/mod.ts";
import { queryStatusAfterStandbys, recordedProcesses } from "../control/mod.ts";
import { findDamagedPkiFiles, readRotationStep } from "../../host/pki/mod.ts";
import type { ClusterFacts } from "./cluster_checks.ts";
import { hostProblems } from "./host_problems.ts";

/** Reads the facts about all of this user's clusters, including incomplete ones. */
export async function readClusterFacts(platform: Platform): Promise<ClusterFacts[]> {
  const facts: ClusterFacts[] = [];
  // Clusters are read one at a time, because each check holds a store in memory and may change the working directory.
  for (const name of await clusterDirectories(platform.disk)) facts.push(await readCluster(name, platform));
  return facts;
}

async function readCluster(name: string, platform: Platform): Promise<ClusterFacts> {
  const spec = await readSpec(name, platform.disk).catch(() => null);
  const facts = { name, notReady: [], certificate: null, now: platform.clock.now() };
  if (await directoryState(name, platform.disk) === "discardable") return { ...facts, state: "incomplete" };
  if (spec === null) return { ...facts, state: "broken" };
  const damaged = await findDamagedPkiFiles(name, platform.disk);
  if (damaged.length > 0) return { ...facts, state: "broken", damaged };
  const status = await queryStatusAfterStandbys(name, platform).catch((error) => {
    if (error instanceof DeadlineError) return "unresponsive" as const;
    throw error;
  });
  if (status === "unresponsive") return { ...facts, state: status };
  // Imported lazily, because it loads the store and the apiserver, which `status` does not need.
  const { startProblems } = await import("./start_problems.ts");
  const unusable = await startProblems(spec, status !== null, platform);
  // The other checks call the API with the administrator's certificate, which may be among the unusable files.
  const others = await hostProblems(spec, status, platform, { probes: true }).catch((error) => {
    if (unusable.length === 0) throw error;
    return [];
  });
  const problems = [...others, ...unusable];
  if (status === null) {
    const isOrphaned = problems.some(({ check }) => check === "supervisor") ||
      (await recordedProcesses(dataDirectory(name))).some(isAlive);
    return { ...facts, problems, state: isOrphaned ? "orphaned" : "stopped" };
  }
  return {
    ...facts,
    problems,
    state: "running",
    trustsFormerKeys: await readRotationStep(dataDirectory(name), platform.disk).catch(() => null) === "overlap",
    notReady: status.components.filter((each) => !each.ready).map((each) => each.name),
    certificate: await firstToExpire(`${dataDirectory(name)}/${clusterPaths.pki}`, platform),
  };
}

async function firstToExpire(directory: string, { disk }: Platform): Promise<ClusterFacts["certificate"]> {
  let first: ClusterFacts["certificate"] = null;
  for (const name of await disk.list(directory)) {
    if (!name.endsWith(".crt")) continue;
    const { validToDate } = new X509Certificate(await readText(disk, `${directory}/${name}`));
    const endsAt = validToDate.getTime();
    if (first === null || endsAt < first.endsAt) first = { file: `${clusterPaths.pki}/${name}`, endsAt };
  }
  return first;
}
