import type { PersistentVolumeClaimSpec, Volume, VolumeProjection } from "../gen/types.ts";
import { quote } from "../go_text.ts";
import { fractionalByteWarnings } from "./common.ts";

/** Deprecated or non-functional volume types that are still accepted, and upstream's warning for each. */
const oldVolumeKinds = {
  photonPersistentDisk: "deprecated in v1.11, non-functional in v1.16+",
  gitRepo: "deprecated in v1.11, and disabled by default in v1.33+",
  scaleIO: "deprecated in v1.16, non-functional in v1.22+",
  flocker: "deprecated in v1.22, non-functional in v1.25+",
  storageos: "deprecated in v1.22, non-functional in v1.25+",
  quobyte: "deprecated in v1.22, non-functional in v1.25+",
  glusterfs: "deprecated in v1.25, non-functional in v1.26+",
  cephfs: "deprecated in v1.28, non-functional in v1.31+",
  rbd: "deprecated in v1.28, non-functional in v1.31+",
} as const;
const deprecatedKinds = Object.entries(oldVolumeKinds);

/** Upstream's warning paths use the Go spelling for these fields. */
const pathNames: Readonly<Record<string, string>> = { storageos: "storageOS" };

/** Warns about deprecated volume types. @param source a pod volume or a PersistentVolume spec */
export function deprecatedVolumeWarnings(source: object, path: string): string[] {
  return deprecatedKinds.filter(([kind]) => Object.hasOwn(source, kind))
    .map(([kind, said]) => `${path}.${pathNames[kind] ?? kind}: ${said}`);
}

export function volumeWarnings(volumes: readonly Volume[], path: string): string[] {
  return [
    ...volumes.flatMap((volume, i) => [
      ...deprecatedVolumeWarnings(volume, `${path}[${i}]`),
      ...claimSpecWarnings(
        volume.ephemeral?.volumeClaimTemplate?.spec,
        `${path}[${i}].ephemeral.volumeClaimTemplate.spec`,
      ),
    ]),
    ...volumes.flatMap(overlappingPaths),
  ];
}

export function claimSpecWarnings(spec: PersistentVolumeClaimSpec | undefined, path: string): string[] {
  return [
    ...fractionalByteWarnings(spec?.resources?.requests, ["storage"], `${path}.resources.requests`),
    ...fractionalByteWarnings(spec?.resources?.limits, ["storage"], `${path}.resources.limits`),
  ];
}

interface VolumeFile {
  readonly path: string;
  /** The file's source, in a volume that has several. */
  readonly source?: Source;
}

/** A file's source. It is formatted only for a warning, because every pod has a projected volume. */
type Source = readonly [kind: string, name?: string];

/** Warns about paths in one volume that are duplicates, or are used as both a file and a directory. */
function overlappingPaths({ name, configMap, secret, downwardAPI, projected }: Volume): string[] {
  const warnings: string[] = [];
  function check(of: Source, placed: readonly VolumeFile[] = []): void {
    for (const text of overlaps(placed)) {
      warnings.push(`volume ${quote(name)} (${sourceText(of)}): overlapping paths: ${text}`);
    }
  }
  if (configMap !== undefined) check(["ConfigMap", configMap.name ?? ""], configMap.items);
  if (secret !== undefined) check(["Secret", secret.secretName ?? ""], secret.items);
  if (downwardAPI !== undefined) check(["DownwardAPI"], downwardAPI.items);
  const files: VolumeFile[] = [];
  for (const source of projected?.sources ?? []) {
    if (Object.keys(source).length === 0) warnings.push(`volume ${quote(name)} (Projected) has no sources provided`);
    addFiles(files, source);
  }
  check(["Projected"], files);
  return warnings;
}

function addFiles(files: VolumeFile[], projection: VolumeProjection): void {
  const { configMap, secret, downwardAPI, serviceAccountToken: token, clusterTrustBundle: bundle } = projection;
  for (const { path } of configMap?.items ?? []) files.push({ path, source: ["ConfigMap", configMap?.name ?? ""] });
  for (const { path } of secret?.items ?? []) files.push({ path, source: ["Secret", secret?.name ?? ""] });
  for (const { path } of downwardAPI?.items ?? []) files.push({ path, source: ["DownwardAPI"] });
  if (token !== undefined) files.push({ path: token.path, source: ["ServiceAccountToken"] });
  if (bundle === undefined) return;
  files.push({ path: bundle.path, source: ["ClusterTrustBundle", bundle.name ?? bundle.signerName ?? ""] });
}

function overlaps(placed: readonly VolumeFile[]): string[] {
  const texts: string[] = [];
  const seen: VolumeFile[] = [];
  for (const given of placed) {
    const one = given.path.endsWith("/") ? { ...given, path: given.path.replace(/\/+$/, "") } : given;
    if (one.path === "") continue;
    for (const other of seen) {
      const clash = isWithin(one.path, other.path) || isWithin(other.path, one.path);
      if (clash) texts.push(`${textOf(one)} with ${textOf(other)}`);
    }
    seen.push(one);
  }
  return texts;
}

function isWithin(path: string, other: string): boolean {
  return path.startsWith(other) && (path.length === other.length || path[other.length] === "/");
}

function textOf({ path, source }: VolumeFile): string {
  return source === undefined ? quote(path) : `${quote(path)} (${sourceText(source)})`;
}

function sourceText([kind, name]: Source): string {
  return name === undefined ? kind : `${kind} ${quote(name)}`;
}
