import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { isRecord, tryParseJson } from "../../../base/json.ts";
import type { Disk } from "../../../platform/mod.ts";
import { listIfPresent, readIfPresent, replaceFile } from "../../files.ts";
import type { ContainerConfig, RuntimeContainer } from "../types.ts";
import type { ContainerProcess, SandboxRecord } from "./driver.ts";

/**
 * The records from which a restarted kubelet recovers its containers. `pods/UID/sandbox-ATTEMPT.json` holds a
 * SandboxRecord, and `pods/UID/containers/NAME/ATTEMPT/` holds:
 * - `container.json`: a RuntimeContainer and its config
 * - `process.json`: the PID and start time of the process whose exit ends the container
 * - `stdout`, `stderr`: the raw output; `log.state` records how much is in the CRI log (../pod_logs.ts)
 * - `log`, `log.N`: the CRI log of containers started by release 9da5d0b or earlier
 *
 * All other files there belong to the driver.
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

/** Reads a JSON record. Returns null if it is missing or was truncated by a crash; the pod then restarts. */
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
  const { pid, startTime, first, firstStartTime, boundsOutput } = value as Record<string, unknown>;
  if (typeof pid !== "number" || typeof startTime !== "string") return null;
  return {
    pid,
    startTime,
    ...(typeof first === "number" ? { first } : {}),
    ...(typeof firstStartTime === "string" ? { firstStartTime } : {}),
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

/**
 * Records that a node's pods were ended while it had no kubelet. The next one cannot tell that from the sandboxes of
 * plain processes, which have no process of their own.
 */
export async function markSandboxesLost(disk: Disk, root: string): Promise<void> {
  for (const sandbox of (await readPods(disk, root)).sandboxes) {
    if (sandbox.state !== "ready" || sandbox.holder !== undefined) continue;
    await saveSandbox(disk, root, { ...sandbox, state: "notReady" });
  }
}
