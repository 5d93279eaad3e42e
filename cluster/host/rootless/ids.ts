import { findOnPath, forInstalledUser } from "../../system/mod.ts";

/**
 * The ID mappings of a rootless user namespace. The administrator assigns subordinate ID ranges in /etc/subuid and
 * /etc/subgid, and `newuidmap` and `newgidmap` (package uidmap) map them (ADR 36).
 */
export interface IdMappings {
  /** Triples of inside ID, outside ID and count, as both programs take them. */
  readonly uids: readonly number[];
  readonly gids: readonly number[];
}

export interface IdLookupHost {
  readonly uid: number;
  readonly gid: number;
  read(path: string): Promise<string | null>;
  has(program: string): Promise<boolean>;
}

export type IdMappingResult =
  | { readonly ids: IdMappings; readonly problem: null }
  /** `problem` explains why no mappings are available and how to fix that. */
  | { readonly ids: null; readonly problem: string };

/** The kernel's limit is 340 ranges. */
const maxRanges = 300;
/** The number of IDs that distributions give each user, which is enough for common images. */
export const defaultIdCount = 65_536;
/** The default SUB_UID_MIN of login.defs(5). */
const firstSubordinateId = 100_000;

export async function lookUpIdMappings({ uid, gid, read, has }: IdLookupHost): Promise<IdMappingResult> {
  const [passwd, subuid, subgid] = await Promise.all(
    ["/etc/passwd", "/etc/subuid", "/etc/subgid"].map(async (path) => await read(path) ?? ""),
  );
  const name = new RegExp(`^([^:]+):[^:]*:${uid}:`, "m").exec(passwd ?? "")?.[1] ?? String(uid);
  const [uids, gids] = [subuid, subgid].map((text) => parseSubIdRanges(text ?? "", [name, String(uid)]));
  const hasPrograms = await has("newuidmap") && await has("newgidmap");
  if (!hasPrograms || !uids?.length || !gids?.length) {
    const missing = [
      ...hasPrograms ? [] : ["the package uidmap"],
      ...uids?.length ? [] : ["a range in /etc/subuid"],
      ...gids?.length ? [] : ["a range in /etc/subgid"],
    ];
    return { ids: null, problem: explain(missing) };
  }
  return { ids: { uids: buildIdMapping(uid, uids), gids: buildIdMapping(gid, gids) }, problem: null };
}

function explain(lacking: readonly string[]): string {
  return "Containers have one user here, so images that step down from root (postgres, redis) need runAsUser. " +
    forInstalledUser(
      `More users: deno task cluster doctor --fix adds ${lacking.join(" and ")}; then stop and start the cluster`,
    );
}

type Range = readonly [first: number, count: number];

/** Parses `NAME:FIRST:COUNT` lines, where NAME may be a UID. Malformed lines are skipped, as newuidmap does. */
export function parseSubIdRanges(text: string, owners: readonly string[]): Range[] {
  return text.split("\n").flatMap((line): Range[] => {
    const [, owner = "", first, count] = /^([^:#]+):(\d{1,10}):(\d{1,10})\s*$/.exec(line) ?? [];
    return owners.includes(owner) && Number(count) > 0 ? [[Number(first), Number(count)]] : [];
  }).slice(0, maxRanges);
}

/** The first id above every range in the text of /etc/subuid or /etc/subgid. */
export function firstFreeSubId(text: string): number {
  const ends = text.matchAll(/^[^:#\n]+:(\d{1,10}):(\d{1,10})/gm).map(([, first, count]) =>
    Number(first) + Number(count)
  );
  return ends.reduce((a, b) => Math.max(a, b), firstSubordinateId);
}

/** Maps the user's own ID to root, and the subordinate ranges to consecutive IDs starting at 1. */
export function buildIdMapping(own: number, ranges: readonly Range[]): number[] {
  const mapping = [0, own, 1];
  let next = 1;
  for (const [first, count] of ranges) {
    mapping.push(next, first, count);
    next += count;
  }
  return mapping;
}

export function findIdMappings(): Promise<IdMappingResult> {
  return lookUpIdMappings({
    uid: Deno.uid() ?? 0,
    gid: Deno.gid() ?? 0,
    read: (path) => Deno.readTextFile(path).catch(() => null),
    has: async (program) => await findOnPath(program) !== null,
  });
}

/** Returns why the rootless cluster containing process `pid` has only one user ID, or null if it has more. */
export async function findIdMappingProblem(pid: number): Promise<string | null> {
  if (mapsMultipleIds(await Deno.readTextFile(`/proc/${pid}/uid_map`).catch(() => ""))) return null;
  const { problem } = await findIdMappings();
  return problem ?? "Containers have one user, as newuidmap gave the cluster no others when it started: " +
      "stop and start it; logs/supervisor.log in its directory says what was refused";
}

export function mapsMultipleIds(map: string): boolean {
  return map.trim().split("\n").length > 1 || Number(map.trim().split(/\s+/)[2] ?? 0) > 1;
}
