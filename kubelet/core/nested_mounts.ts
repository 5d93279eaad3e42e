import type { Pod, VolumeMount } from "../../api/gen/types.ts";
import { allContainers } from "../../api/pods.ts";
import { pathInVolume } from "./volume_files.ts";

/**
 * Returns the directories that a read-only volume needs, because a container mounts other volumes below it. The paths are
 * relative to the volume. @see MakeNestedMountpoints of kubernetes/pkg/volume/util
 * @param files the volume's own files, over which a container may mount a file
 */
export function nestedMountPoints(pod: Readonly<Pod>, volume: string, files: ReadonlyMap<string, unknown>): string[] {
  const hostPaths = new Set(pod.spec?.volumes?.filter(({ hostPath }) => hostPath).map(({ name }) => name));
  const mayBeFile = ({ name, subPath, subPathExpr }: VolumeMount) =>
    Boolean(subPath || subPathExpr) || hostPaths.has(name);
  const points = new Set<string>();
  for (const { volumeMounts = [] } of allContainers(pod.spec)) {
    const byPath = new Map(volumeMounts.map((mount) => [partsOf(mount.mountPath).join("/"), mount]));
    for (const mount of volumeMounts) {
      const parts = partsOf(mount.mountPath);
      // The mount point lies in the innermost of the volumes above it.
      const depth = parts.findLastIndex((_, length) => byPath.has(parts.slice(0, length).join("/")));
      if (depth < 0 || byPath.get(parts.slice(0, depth).join("/"))?.name !== volume) continue;
      const point = pathInVolume(parts.slice(depth).join("/"));
      if (point !== null && !(files.has(point) && mayBeFile(mount))) points.add(point);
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
