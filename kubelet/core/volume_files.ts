import type { KeyToPath, Pod } from "../../api/gen/types.ts";

export interface VolumeFile {
  readonly bytes: Uint8Array;
  readonly mode: number;
  /** The file's owner; absent means root. */
  readonly uid?: number;
}

/** A volume's files by relative path, such as `conf.d/my.conf`. No path can escape the volume. */
export type VolumeFiles = Map<string, VolumeFile>;

export const defaultFileMode = 0o644;

/** Normalizes a path within a volume. Returns null if it escapes the volume or refers to its root. */
export function pathInVolume(path: string): string | null {
  const parts = path.split("/").filter((part) => part !== "" && part !== ".");
  if (parts.length === 0 || path.startsWith("/") || path.includes("\0")) return null;
  // Names that start with `..` are reserved for the volume's own entries, such as `..data`.
  return parts.some((part) => part === ".." || part.startsWith("..")) ? null : parts.join("/");
}

export interface KeySelection {
  readonly items?: readonly KeyToPath[] | undefined;
  readonly optional?: boolean | undefined;
}

export type SelectKeysResult =
  | { readonly ok: true; readonly files: readonly (readonly [path: string, file: VolumeFile])[] }
  | { readonly ok: false; readonly missingKey: string };

/** Selects the keys of a ConfigMap or Secret that become files: those in `items`, or else all. */
export function selectKeys(
  data: ReadonlyMap<string, Uint8Array>,
  selection: KeySelection,
  mode: number,
): SelectKeysResult {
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

/** Returns the UID that all containers run as, which may own secret files, or undefined if they differ. */
export function commonRunAsUser(pod: Readonly<Pod>): number | undefined {
  const podUser = pod.spec?.securityContext?.runAsUser;
  const users = new Set(
    [...pod.spec?.initContainers ?? [], ...pod.spec?.containers ?? []]
      .map((each) => each.securityContext?.runAsUser ?? podUser),
  );
  return users.size === 1 ? [...users][0] : undefined;
}
