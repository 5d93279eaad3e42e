/** Runs the backup steps that access pods' files. For a rootless cluster they need a user namespace. */
import { errorMessage } from "../../../base/errors.ts";
import { mountsBelow } from "../../../base/mountinfo.ts";
import { loadArchives } from "../../../platform/deno/mod.ts";
import { readText } from "../../../platform/files.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { currentUid, failedError, hostPlatform, runCommand } from "../../system/mod.ts";
import { type ClusterSpec, isRootless } from "../../model/mod.ts";
import { denoRunCommand, ownProgram } from "../../directory/mod.ts";
import { findIdMappings, inUserNamespace } from "../../host/rootless/mod.ts";
import { readArchive, withFileAppender } from "./archive.ts";
import { fingerprintTree, packTree } from "./pack.ts";
import { TreeWriter } from "./unpack.ts";

export interface FileJob {
  /** `pack` appends to the file. */
  readonly action: "fingerprint" | "pack" | "unpack";
  readonly directory: string;
  readonly file: string;
}

/** @returns the directory's fingerprint or, for `unpack`, a warning about skipped files or null */
export async function runFileJob(spec: ClusterSpec, job: FileJob, platform: Platform): Promise<string | null> {
  // A scheduled backup runs in the cluster's own user namespace.
  if (!isRootless(spec) || currentUid() === 0) return await runInProcess(job, platform.disk);
  const command = denoRunCommand(ownProgram, [], ownProgram.file("cluster/entry/backup_files.ts"), JSON.stringify(job));
  const { code, stdout, stderr } = await runCommand(inUserNamespace(command, (await findIdMappings()).ids), platform);
  if (code !== 0) throw failedError(stderr.trim() || `The process that copies ${job.directory} was killed`);
  return JSON.parse(stdout);
}

/** The main function of the subprocess that {@linkcode runFileJob} starts. @returns the exit code */
export async function fileJobMain(job: FileJob): Promise<number> {
  try {
    console.log(JSON.stringify(await runInProcess(job, hostPlatform.disk)));
    return 0;
  } catch (error) {
    console.error(errorMessage(error));
    return 1;
  }
}

async function runInProcess({ action, directory, file }: FileJob, disk: Disk): Promise<string | null> {
  using resources = new DisposableStack();
  const tree = resources.adopt((await loadArchives()).openTree(directory), (each) => each.close());
  const root = await disk.realPath(directory);
  const mountPoints = mountsBelow(await readText(disk, "/proc/self/mountinfo").catch(() => ""), root)
    .map((path) => path.slice(root.length + 1));
  if (action === "fingerprint") return await fingerprintTree(tree, mountPoints);
  if (action === "pack") return await withFileAppender(disk, file, (append) => packTree(tree, append, mountPoints));
  const writer = resources.adopt(new TreeWriter(tree), (each) => each.abandon());
  await readArchive(disk, file, writer);
  return writer.finish();
}
