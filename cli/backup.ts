import { verifyBackup } from "../cluster/backup/archive.ts";
import { restoreCluster, type RestoreOptions, waitForPods } from "../cluster/backup/restore.ts";
import { saveCluster } from "../cluster/backup/save.ts";
import { notReadyError, usageError } from "../cluster/errors.ts";
import { mayExist } from "../cluster/host/files.ts";
import { contextName } from "../cluster/kubeconfig/kubeconfig_file.ts";
import { toolPlatform } from "../cluster/lifecycle/lifecycle.ts";
import type { ClusterSpec } from "../cluster/model/spec.ts";
import { absolute } from "../cluster/user_file.ts";
import { megabytes, note, ok } from "./output.ts";
import { told } from "./snapshot.ts";
import { fetchImages, onInterrupt, show } from "./up.ts";

/** `cluster backup`: a whole cluster as one file. */

export async function save({ name }: ClusterSpec, file: string, withImages: boolean): Promise<void> {
  const path = absolute(file);
  let draft: string | undefined;
  const disarm = onInterrupt(async () => draft === undefined ? undefined : await Deno.remove(draft).catch(() => {}));
  const request = { name, path, withImages, onWarning: note, onDraft: (each: string) => draft = each };
  const { images } = await told(() => saveCluster(request, toolPlatform())).finally(disarm);
  const { size } = await Deno.stat(path);
  const about = images.length === 0 ? "" : `, ${withImages ? "with" : "without"} its ${images.length} images`;
  ok(`Saved cluster "${name}" to ${path} (${size < 1e6 ? `${Math.ceil(size / 1e3)} kB` : megabytes(size)}${about})`);
}

export async function restore(
  file: string,
  { name, replace, listen, waitMs }: Pick<RestoreOptions, "replace" | "listen" | "waitMs"> & {
    name: string | undefined;
  },
): Promise<void> {
  const platform = toolPlatform();
  if (!await mayExist(file)) throw usageError(`There is no file ${file}`);
  const backup = verifyBackup(absolute(file));
  const restored = await told(() =>
    restoreCluster(backup, {
      name: name ?? backup.spec.name,
      replace,
      listen,
      waitMs,
      onProgress: show,
      loadImages: (path) => fetchImages([{ path }]),
    }, platform)
  );
  const late = await waitForPods(restored, waitMs, platform);
  const done = `Restored cluster "${restored.spec.name}" as of ${backup.manifest.savedAt}`;
  if (late.length > 0) {
    throw notReadyError(`${done}, but ${late.length} of its pods are not Ready again: ${late.slice(0, 5).join(", ")}`, {
      hint: "the cluster runs: kubectl describe pod says why",
    });
  }
  const seconds = (performance.now() / 1000).toFixed(2);
  ok(`${done} in ${seconds} s. kubectl context: ${contextName(restored.spec)}`);
}
