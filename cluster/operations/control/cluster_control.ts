import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { notReadyError } from "../../system/mod.ts";
import { layout } from "../../directory/mod.ts";
import type { ClusterSpec, Instance } from "../../model/mod.ts";
import type { ControlResponse } from "../../host/supervisor/mod.ts";

const readyPollMs = 50;

/** The interface to a running cluster, live or simulated, that scaling and upgrading use. */
export interface ClusterControl {
  readonly platform: Platform;
  /** The cluster's own directory on the platform's disk. */
  readonly directory: string;
  readSpec(): Promise<ClusterSpec>;
  /** @returns what was written */
  changeSpec(change: (spec: ClusterSpec) => ClusterSpec): Promise<ClusterSpec>;
  /** Issues the certificates that a cluster with this spec would lack. */
  issueCertificates(spec: ClusterSpec): Promise<void>;
  /** The processes that the supervisor runs for a spec. */
  processesOf(spec: ClusterSpec): readonly Instance[];
  /** This and the next two throw a CliError when no supervisor answers. */
  status(): Promise<Pick<ControlResponse & { op: "status" }, "components" | "versions" | "rosterFormat">>;
  /** Brings what runs to what the spec says now. */
  reload(): Promise<void>;
  /** Gives a component a new process, which may not be ready yet. */
  replace(component: string): Promise<void>;
  /** Runs `work` where the members' socket addresses, which are relative, can be dialled. */
  inDirectory<T>(work: () => Promise<T>): Promise<T>;
}

/** @throws CliError when they are not ready in time */
export async function componentsReady(
  control: ClusterControl,
  wanted: readonly string[],
  timeoutMs: number,
): Promise<void> {
  let missing = wanted;
  const isReady = await poll(control.platform, { timeoutMs, intervalMs: readyPollMs }, async () => {
    const { components } = await control.status();
    missing = wanted.filter((name) => !components.some((each) => each.name === name && each.ready));
    return missing.length === 0;
  });
  if (isReady) return;
  throw notReadyError(`Not ready in time: ${missing.join(", ")}`, {
    hint: `see deno task cluster logs ${missing[0]} --name ${(await control.readSpec()).name}; more time: --wait 120s`,
  });
}

/** Gives a component a new process, and resolves when that is ready. @throws CliError */
export async function replaceComponent(control: ClusterControl, component: string, waitMs: number): Promise<void> {
  await control.replace(component);
  await componentsReady(control, [component], waitMs);
}

/** Notes which components a change of the spec is about to make stale, so that {@linkcode applySpec} can be repeated. */
export async function markStale(control: ClusterControl, components: readonly string[]): Promise<void> {
  await writeRecord(control, layout.staleComponents, components);
}

/** Brings the running processes to the spec, if {@linkcode markStale} has announced a change. @throws CliError */
export async function applySpec(control: ClusterControl, waitMs: number): Promise<void> {
  const stale = await readRecord<string[]>(control, layout.staleComponents);
  if (stale === null) return;
  for (const component of stale) await replaceComponent(control, component, waitMs);
  await control.reload();
  await control.platform.disk.remove(`${control.directory}/${layout.staleComponents}`);
}

/** Records in a JSON file how far a change has come, so that an interrupted one can be finished. */
export async function writeRecord(
  { platform, directory }: ClusterControl,
  file: string,
  value: unknown,
): Promise<void> {
  await platform.disk.mkdir(`${directory}/${file.slice(0, file.lastIndexOf("/"))}`);
  await platform.disk.writeFileAtomic(`${directory}/${file}`, utf8(JSON.stringify(value) + "\n"));
}

/** Reads a record of {@linkcode writeRecord}, or returns null. */
export async function readRecord<T>(
  { platform: { disk }, directory }: ClusterControl,
  file: string,
): Promise<T | null> {
  const path = `${directory}/${file}`;
  return await disk.stat(path) === null ? null : JSON.parse(fromUtf8(await disk.readFile(path)));
}
