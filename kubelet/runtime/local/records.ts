import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { isRecord, tryParseJson } from "../../../base/json.ts";
import type { Disk } from "../../../platform/mod.ts";
import { listIfPresent, readIfPresent, replaceFile } from "../../files.ts";
import type { ContainerConfig, RuntimeContainer } from "../types.ts";
import type { ContainerProcess, SandboxRecord } from "./driver.ts";

/**
 * These records let the next kubelet find its containers:
 *
 *     pods/UID/sandbox-ATTEMPT.json                  a SandboxRecord
 *     pods/UID/containers/NAME/ATTEMPT/
 *       container.json                               a RuntimeContainer, and its config
 *       process.json                                 {pid, startTime}: the process whose end is the container's
 *       stdout, stderr                               raw output; log.state: how much of it is in the CRI log (../pod_logs.ts)
 *       log, log.N                                   that log, for containers started by 9da5d0b or earlier
 *
 * What else lies there is the driver's.
 */
export interface StoredContainer {
  readonly container: RuntimeContainer;
  readonly config: ContainerConfig;
}

export interface StoredPods {
  readonly sandboxes: SandboxRecord[];
  readonly containers: { stored: StoredContainer; process: ContainerProcess | null; directory: string }[];
}

export function podDirectory(root: string, uid: string): string {
  return `${root}/pods/${uid}`;
}

export function containerDirectory(root: string, uid: string, name: string, attempt: number): string {
  return `${podDirectory(root, uid)}/containers/${name}/${attempt}`;
}

function encode(value: unknown): Uint8Array {
  return utf8(JSON.stringify(value));
}

export async function saveSandbox(disk: Disk, root: string, sandbox: SandboxRecord): Promise<void> {
  await disk.mkdir(podDirectory(root, sandbox.podUid));
  await replaceFile(disk, `${podDirectory(root, sandbox.podUid)}/sandbox-${sandbox.attempt}.json`, encode(sandbox));
}

export async function saveContainer(disk: Disk, directory: string, stored: StoredContainer): Promise<void> {
  await replaceFile(disk, `${directory}/container.json`, encode(stored));
}

export async function saveProcess(disk: Disk, directory: string, process: ContainerProcess): Promise<void> {
  await replaceFile(disk, `${directory}/process.json`, encode(process));
}

/** Null for what is missing or cut short: a crash while it was written; the pod then starts anew. */
async function decode(disk: Disk, path: string): Promise<Record<string, unknown> | null> {
  const bytes = await readIfPresent(disk, path);
  const value = bytes === null ? null : tryParseJson(fromUtf8(bytes));
  return isRecord(value) ? value : null;
}

function isSandbox(value: Record<string, unknown> | null): value is Record<string, unknown> & SandboxRecord {
  return value !== null && typeof value.id === "string" && typeof value.podUid === "string" &&
    typeof value.ip === "string" && Number.isInteger(value.attempt) &&
    (value.holder === undefined || processOf(value.holder) !== null);
}

function processOf(value: unknown): ContainerProcess | null {
  if (typeof value !== "object" || value === null) return null;
  const { pid, startTime, first, boundsOutput } = value as Record<string, unknown>;
  if (typeof pid !== "number" || typeof startTime !== "string") return null;
  return {
    pid,
    startTime,
    ...(typeof first === "number" ? { first } : {}),
    ...(boundsOutput === true ? { boundsOutput } : {}),
  };
}

function isStoredContainer(
  value: Record<string, unknown> | null,
): value is Record<string, unknown> & StoredContainer {
  if (value === null || typeof value.config !== "object" || value.config === null) return false;
  const container = value.container;
  return typeof container === "object" && container !== null && "id" in container && "sandboxId" in container &&
    "state" in container && "attempt" in container;
}

export async function readPods(disk: Disk, root: string): Promise<StoredPods> {
  const found: StoredPods = { sandboxes: [], containers: [] };
  for (const uid of await listIfPresent(disk, `${root}/pods`)) {
    const directory = podDirectory(root, uid);
    for (const name of await listIfPresent(disk, directory)) {
      if (!/^sandbox-\d+\.json$/.test(name)) continue;
      const sandbox = await decode(disk, `${directory}/${name}`);
      if (isSandbox(sandbox)) found.sandboxes.push(sandbox);
    }
    for (const name of await listIfPresent(disk, `${directory}/containers`)) {
      for (const attempt of await listIfPresent(disk, `${directory}/containers/${name}`)) {
        const path = `${directory}/containers/${name}/${attempt}`;
        const stored = await decode(disk, `${path}/container.json`);
        if (!isStoredContainer(stored)) continue;
        found.containers.push({
          stored: { container: stored.container, config: stored.config },
          process: processOf(await decode(disk, `${path}/process.json`)),
          directory: path,
        });
      }
    }
  }
  return found;
}
