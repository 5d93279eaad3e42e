/** Implements `kind export logs`: copies the component, kubelet and pod logs into kind's directory layout. */
import { loadArchives } from "../../../platform/deno/mod.ts";
import { DiskError } from "../../../platform/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { exists, requireLinux, writeAll } from "../../system/mod.ts";
import { type ClusterSpec, workersOf } from "../../model/mod.ts";

const maxRetries = 10;

export async function exportLogs(spec: ClusterSpec, target: string): Promise<void> {
  requireLinux("Exporting logs");
  const root = dataDirectory(spec.name);
  await copyFiles(`${root}/${clusterPaths.logs}`, `${target}/components`);
  for (const { node } of workersOf(spec)) {
    await copyFiles(`${root}/data/kubelet-${node}/var-log/pods`, `${target}/${node}/pods`);
    const log = [`kubelet-${node}`, "all-in-one"].map((name) => `${target}/components/${name}.log`).find(exists);
    if (log !== undefined) await Deno.copyFile(log, `${target}/${node}/kubelet.log`);
  }
}

/** Copies only regular files, because a pod that mounts /var/log may have planted symlinks to host files. */
async function copyFiles(from: string, to: string): Promise<void> {
  await Deno.mkdir(to, { recursive: true });
  if ((await Deno.lstat(from).catch(() => null))?.isDirectory !== true) return;
  // Imported lazily, to keep the other kind commands fast to start.
  const { decodeTarName } = await import("../../../containers/mod.ts");
  const { readFileContent, walkTree } = await import("../../operations/backup/mod.ts");
  const tree = (await loadArchives()).openTree(from);
  // A pod's logs may be deleted during the walk, so it is retried, skipping the files already copied.
  const done = new Set<string>();
  try {
    for (let isComplete = false, tries = 0; !isComplete; tries++) {
      try {
        for (const found of walkTree(tree, (path) => !done.has(path))) {
          const path = `${to}/${decodeTarName(found.path)}`;
          if (found.info.kind === "directory") Deno.mkdirSync(path, { recursive: true });
          if (found.info.kind !== "file") continue;
          using file = Deno.createSync(path);
          for (const chunk of readFileContent(found)) writeAll(file, chunk);
          done.add(found.path);
        }
        isComplete = true;
      } catch (error) {
        if (!(error instanceof DiskError && error.kind === "notFound") || tries === maxRetries) throw error;
      }
    }
  } finally {
    tree.close();
  }
}
