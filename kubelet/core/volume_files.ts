import type { KeyToPath, Pod } from "../../api/gen/types.ts";

export interface VolumeFile {
  readonly bytes: Uint8Array;
  readonly mode: number;
  /** The file's owner; absent means root. */
  readonly uid?: number;
}

/** Paths below the volume, `conf.d/my.conf`, without a way out of it. */
export type VolumeFiles = Map<string, VolumeFile>;

/** Files have this mode unless their volume sets another. */
export const defaultFileMode = 0o644;

/** Null when the path would leave the volume, or names it. */
export function pathInVolume(path: string): string | null {
  const parts = path.split("/").filter((part) => part !== "" && part !== ".");
  if (parts.length === 0 || path.startsWith("/") || path.includes("\0")) return null;
  // Names that begin so are the volume's own: `..data`.
  return parts.some((part) => part === ".." || part.startsWith("..")) ? null : parts.join("/");
}

export interface KeySelection {
  readonly items?: readonly KeyToPath[] | undefined;
  readonly optional?: boolean | undefined;
}

export type Selected =
  | { readonly ok: true; readonly files: readonly (readonly [path: string, file: VolumeFile])[] }
  | { readonly ok: false; readonly missingKey: string };

/** The keys of a ConfigMap or Secret that become files: all, or those that `items` names. */
export function selectKeys(data: ReadonlyMap<string, Uint8Array>, selection: KeySelection, mode: number): Selected {
  const { items = [], optional } = selection;
  if (items.length === 0) return { ok: true, files: [...data].map(([key, bytes]) => [key, { bytes, mode }]) };
  const files: [string, VolumeFile][] = [];
  for (const item of items) {
    const bytes = data.get(item.key);
    if (bytes !== undefined) files.push([item.path, { bytes, mode: item.mode ?? mode }]);
    else if (optional !== true) return { ok: false, missingKey: item.key };
  }
  return { ok: true, files };
}

/** The one user that all containers run as, who may own what is secret; undefined: there is no such one. */
export function soleUser(pod: Readonly<Pod>): number | undefined {
  const shared = pod.spec?.securityContext?.runAsUser;
  const users = new Set(
    [...pod.spec?.initContainers ?? [], ...pod.spec?.containers ?? []]
      .map((each) => each.securityContext?.runAsUser ?? shared),
  );
  return users.size === 1 ? [...users][0] : undefined;
}
