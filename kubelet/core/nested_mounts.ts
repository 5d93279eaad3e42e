import type { Pod } from "../../api/gen/types.ts";
import { allContainers } from "../../api/pods.ts";
import { pathInVolume } from "./volume_files.ts";

/**
 * Returns the directories that a read-only volume needs, because a container mounts other volumes below it. The paths are
 * relative to the volume. A directory also takes the place of one of the volume's own files, so that no file can be
 * mounted there: the volume's next update would detach that mount.
 * @see MakeNestedMountpoints of kubernetes/pkg/volume/util
 */
export function nestedMountPoints(pod: Readonly<Pod>, volume: string): string[] {
  const points = new Set<string>();
  for (const { volumeMounts = [] } of allContainers(pod.spec)) {
    const byPath = new Map(volumeMounts.map((mount) => [partsOf(mount.mountPath).join("/"), mount]));
    for (const mount of volumeMounts) {
      const parts = partsOf(mount.mountPath);
      // The mount point lies in the innermost of the volumes above it.
      const depth = parts.findLastIndex((_, length) => byPath.has(parts.slice(0, length).join("/")));
      if (depth < 0 || byPath.get(parts.slice(0, depth).join("/"))?.name !== volume) continue;
      const point = pathInVolume(parts.slice(depth).join("/"));
      if (point !== null) points.add(point);
    }
  }
  return [...points];
}

/** Returns a mount's path as an absolute one, without dots or a trailing slash. */
export function cleanMountPath(path: string): string {
  return `/${partsOf(path).join("/")}`;
}

function partsOf(path: string): string[] {
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  return parts;
}
