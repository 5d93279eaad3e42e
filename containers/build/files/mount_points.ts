import type { FileTree } from "../../../platform/archives.ts";
import { decodeTarName } from "../../images/tar/writer.ts";
import type { MountSpec } from "../../launch/types.ts";
import { LayeredFiles } from "./layers.ts";
import { resolvedPathOf } from "./source.ts";

/**
 * Resolves mount targets through the image's symlinks. The launcher creates a missing mount point, but not the missing
 * target of a link, such as /etc/resolv.conf -> ../run/systemd/resolve/stub-resolv.conf.
 * @param layers the layers, uppermost first
 */
export function resolveMountPoints(mounts: readonly MountSpec[], layers: readonly FileTree[]): MountSpec[] {
  const files = new LayeredFiles(layers);
  const covered = ["/proc", "/sys", "/dev", ...mounts.map(({ target }) => target)].sort((a, b) => a.length - b.length);
  return mounts.map((mount) => {
    // Resolve only the outermost mount's target, because that mount hides the image's symlinks below it.
    const outermost = covered.find((path) => `${mount.target}/`.startsWith(`${path}/`)) ?? mount.target;
    return {
      ...mount,
      target: `/${decodeTarName(resolvedPathOf(files, outermost))}${mount.target.slice(outermost.length)}`,
    };
  });
}
