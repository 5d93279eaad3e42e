/** Checks the files that `start` needs, with the code that reads them at a start. It changes nothing. */
import { isObjectKey, UnreadableValueError } from "../../../apiserver/mod.ts";
import { errorMessage } from "../../../base/errors.ts";
import type { Platform } from "../../../platform/mod.ts";
import { inspectMember, readLogContent } from "../../../store/mod.ts";
import { clusterPaths, dataDirectory, readCreationProgress } from "../../directory/mod.ts";
import { configProblems, loadStoredCodec } from "../../host/apiserver/mod.ts";
import { requireMergeable } from "../../host/kubeconfig/mod.ts";
import { findUnusablePkiFiles } from "../../host/pki/mod.ts";
import { externalStorePki, repairHint } from "../../host/store/mod.ts";
import { memberLog, watermarkConfigOf } from "../../host/store_client/mod.ts";
import { type ClusterSpec, isWorkerOnly, storeMemberName, storeMembers } from "../../model/mod.ts";
import { CliError, listDirectory } from "../../system/mod.ts";
import { describeAlarms } from "../control/mod.ts";
import { getsKubeconfigContext, isRestoreUnfinished } from "../lifecycle/mod.ts";
import { readNewestStoreLog } from "../reshape/mod.ts";
import type { HostProblem } from "./host_problems.ts";

/** A running member appends and removes files while they are read, so only a problem that persists is reported. */
const readsWhileRunning = 3;

export async function startProblems(spec: ClusterSpec, isRunning: boolean, platform: Platform): Promise<HostProblem[]> {
  const { name } = spec;
  const root = dataDirectory(name);
  // `start` first finishes these commands, which replaces the files.
  const isRecovering = (await listDirectory(`${root}/data`, platform.disk).catch(() => null))
    ?.some((each) => each === `staged-${spec.storeId}`);
  if (isRecovering || await isRestoreUnfinished(name, platform.disk)) return [];
  const cure = `put a copy back, or deno task cluster backup restore --name ${name} FILE`;
  const { ca, cert, key } = externalStorePki;
  const external = [...spec.store?.tls ? [ca] : [], ...spec.store?.clientCertificate ? [cert, key] : []];
  const pki = await findUnusablePkiFiles(spec, external, platform.disk);
  const config = isWorkerOnly(spec) ? [] : configProblems(spec.apiServer ?? {}, root);
  const problems: HostProblem[] = [...pki, ...config].map((cause) => ({ check: "files", cause, cure }));
  const steps = [
    () => readCreationProgress(name, platform.disk),
    ...pki.length === 0 && getsKubeconfigContext(spec) ? [() => requireMergeable(name, spec)] : [],
  ];
  for (const step of steps) {
    await step().catch((error) => {
      if (!(error instanceof CliError)) throw error;
      problems.push({ check: "files", cause: error.message, cure: error.hint ?? "repair that file" });
    });
  }
  if (spec.store !== undefined) return problems;
  let found: HostProblem[] = [];
  for (let read = 0; read < (isRunning ? readsWhileRunning : 1); read++) {
    found = await logProblems(spec, platform);
    if (found.length === 0 && config.length === 0) found = await contentProblems(spec, isRunning, platform);
    if (found.length === 0) break;
  }
  return [...problems, ...found];
}

async function logProblems(spec: ClusterSpec, { disk }: Platform): Promise<HostProblem[]> {
  const root = dataDirectory(spec.name);
  const damaged: { member: string; problem: string }[] = [];
  for (const member of storeMembers(spec).map(storeMemberName)) {
    const watermark = await watermarkConfigOf(disk, root, spec, member);
    const { problem } = await inspectMember(memberLog(disk, root, spec, member), watermark);
    if (problem !== null) damaged.push({ member, problem });
  }
  return damaged.map(({ member, problem }) => (
    { check: "store", cause: `${member}: ${problem}`, cure: repairHint(spec, member, damaged.length) }
  ));
}

/** Replays the newest log, to find values that no key decrypts and a stopped store's alarms. */
async function contentProblems(spec: ClusterSpec, isRunning: boolean, platform: Platform): Promise<HostProblem[]> {
  const log = await readNewestStoreLog(spec, platform).catch(() => null); // It fails if no member has an entry yet.
  if (log === null) return [];
  const root = dataDirectory(spec.name);
  const problems: HostProblem[] = [];
  try {
    const { kvs, alarms } = await readLogContent(log);
    if (!isRunning) {
      problems.push(...describeAlarms(spec, alarms).map((each) => ({ check: "store", ...each } as const)));
    }
    const codec = await loadStoredCodec(spec, root, platform);
    for (const kv of kvs) if (isObjectKey(kv.key)) codec.decrypt(kv);
  } catch (error) {
    const cure = error instanceof UnreadableValueError
      ? `put the key back into ${root}/${clusterPaths.encryption}`
      : `deno task cluster backup restore --name ${spec.name} FILE`;
    problems.push({ check: "store", cause: `The stored data cannot be read: ${errorMessage(error)}`, cure });
  }
  return problems;
}
