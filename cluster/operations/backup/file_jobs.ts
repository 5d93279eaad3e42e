/** Runs the backup steps that access pods' files. For a rootless cluster they need a user namespace. */
import { errorMessage } from "../../../base/errors.ts";
import { loadArchives } from "../../../platform/deno/mod.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { failedError, writeAll } from "../../system/mod.ts";
import { type ClusterSpec, isRootless } from "../../model/mod.ts";
import { denoRun, ownProgram } from "../../directory/mod.ts";
import { findIdMappings, inUserNamespace } from "../../host/rootless/mod.ts";
import { readArchive } from "./archive.ts";
import { fingerprint, pack } from "./pack.ts";
import { TreeWriter } from "./unpack.ts";

export interface FileJob {
  /** `pack` appends to the file. */
  readonly action: "fingerprint" | "pack" | "unpack";
  readonly directory: string;
  readonly file: string;
}

/** @returns the directory's fingerprint or, for `unpack`, a warning about skipped files or null */
export async function runFileJob(spec: ClusterSpec, job: FileJob): Promise<string | null> {
  // A scheduled backup runs in the cluster's own user namespace.
  if (!isRootless(spec) || Deno.uid() === 0) return await runInProcess(job);
  const command = denoRun(ownProgram, [], ownProgram.file("cluster/entry/backup_files.ts"), JSON.stringify(job));
  const { program, args } = inUserNamespace(command, (await findIdMappings()).ids);
  const { success, stdout, stderr } = await new Deno.Command(program, { args: [...args] }).output();
  if (!success) throw failedError(fromUtf8(stderr).trim() || `The process that copies ${job.directory} was killed`);
  return JSON.parse(fromUtf8(stdout));
}

/** The main function of the subprocess that {@linkcode runFileJob} starts. @returns the exit code */
export async function fileJobMain(job: FileJob): Promise<number> {
  try {
    console.log(JSON.stringify(await runInProcess(job)));
    return 0;
  } catch (error) {
    console.error(errorMessage(error));
    return 1;
  }
}

async function runInProcess({ action, directory, file }: FileJob): Promise<string | null> {
  using resources = new DisposableStack();
  const tree = resources.adopt((await loadArchives()).openTree(directory), (each) => each.close());
  if (action === "fingerprint") return fingerprint(tree);
  if (action === "pack") {
    const archive = resources.use(Deno.openSync(file, { append: true }));
    return pack(tree, (bytes) => writeAll(archive, bytes));
  }
  const writer = resources.adopt(new TreeWriter(tree), (each) => each.abandon());
  readArchive(file, writer);
  return writer.finish();
}
