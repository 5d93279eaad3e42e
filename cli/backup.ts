import {
  restoreCluster,
  type RestoreOptions,
  saveCluster,
  verifyBackup,
  waitForPods,
} from "../cluster/operations/backup/mod.ts";
import { mayExist, notReadyError, requireLinux, toAbsolutePath, usageError } from "../cluster/system/mod.ts";
import { contextName } from "../cluster/host/kubeconfig/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import { getsKubeconfigContext } from "../cluster/operations/lifecycle/mod.ts";
import { formatFileSize, ok, printNote } from "./output.ts";
import { withCliErrors } from "./snapshot.ts";
import { fetchImages, onInterrupt, StartPrinter } from "./up.ts";

/** Implements `cluster backup`, which saves a whole cluster to one file and restores it. */

export async function save({ name }: ClusterSpec, file: string, withImages: boolean): Promise<void> {
  requireLinux("A backup");
  const path = toAbsolutePath(file);
  let drafts: readonly string[] = [];
  const removeInterruptHandler = onInterrupt(async () => {
    await Promise.allSettled(drafts.map((each) => Deno.remove(each)));
  });
  const onDrafts = (paths: readonly string[]) => drafts = paths;
  const request = { name, path, withImages, onWarning: printNote, onDrafts };
  const { images } = await withCliErrors(() => saveCluster(request, cliPlatform())).finally(removeInterruptHandler);
  const { size } = await Deno.stat(path);
  const imagesNote = images.length === 0 ? "" : `, ${withImages ? "with" : "without"} its ${images.length} images`;
  ok(
    `Saved cluster "${name}" to ${path} (${formatFileSize(size)}${imagesNote})`,
  );
}

export async function restore(
  file: string,
  { name, replace, listen, waitMs }: Pick<RestoreOptions, "replace" | "listen" | "waitMs"> & {
    name: string | undefined;
  },
): Promise<void> {
  requireLinux("A backup");
  const platform = cliPlatform();
  if (!await mayExist(file)) throw usageError(`There is no file ${file}`);
  const backup = await verifyBackup(platform.disk, toAbsolutePath(file));
  const printer = new StartPrinter();
  const restored = await withCliErrors(() =>
    restoreCluster(backup, {
      name: name ?? backup.spec.name,
      replace,
      listen,
      waitMs,
      onProgress: printer.onProgress,
      loadImages: (path) => fetchImages([{ path }]),
    }, platform)
  );
  printer.requireUnblocked(restored.spec.name);
  const unreadyPods = await waitForPods(restored, waitMs, platform);
  const done = `Restored cluster "${restored.spec.name}" as of ${backup.manifest.savedAt}`;
  if (unreadyPods.length > 0) {
    throw notReadyError(
      `${done}, but ${unreadyPods.length} of its pods are not Ready again: ${unreadyPods.slice(0, 5).join(", ")}`,
      {
        hint: "the cluster runs: kubectl describe pod says why",
      },
    );
  }
  const seconds = (performance.now() / 1000).toFixed(2);
  const context = getsKubeconfigContext(restored.spec) ? ` kubectl context: ${contextName(restored.spec)}` : "";
  ok(`${done} in ${seconds} s.${context}`);
}
