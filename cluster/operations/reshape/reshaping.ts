import type { RestClient } from "../../../client/types.ts";
import { poll } from "../../../platform/async/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import { failedError, notReadyError, withLock } from "../../system/mod.ts";
import { layout } from "../../directory/mod.ts";
import { applySpec, type ClusterControl, componentsReady, liveControl, markStale } from "../control/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";

/** A change to a running cluster, in the making. Each can be broken off at any point, and is finished by asking for it again. */
export interface Reshaping extends ClusterControl {
  /** As it was when the change began. */
  readonly spec: ClusterSpec;
  readonly client: RestClient;
  /** For each step. */
  readonly waitMs: number;
  /** A step is done. */
  readonly tell: (line: string) => void;
}

const pollMs = 100;

/** Runs `change` when no other one is under way. @throws CliError when the cluster does not run */
export async function reshape<T>(
  name: string,
  options: Pick<Reshaping, "waitMs" | "tell"> & Partial<Pick<Reshaping, "client" | "platform">>,
  change: (reshaping: Reshaping) => Promise<T>,
): Promise<T> {
  const control = liveControl(name, options.platform);
  await control.status();
  return await withLock(`${control.directory}/${layout.reshapeLock}`, async () => {
    await applySpec(control, options.waitMs); // of a change that was interrupted
    const spec = await control.readSpec();
    const client = options.client ?? adminClient(spec, control.platform);
    return await change({ ...options, ...control, spec, client });
  });
}

/** @throws CliError when the cluster's processes are of a version that knows one shape only */
export async function requireReshapable({ spec, status }: Reshaping): Promise<void> {
  if ((await status()).versions !== undefined) return;
  throw failedError(`Cluster "${spec.name}" runs an older version, which cannot be reconfigured while it runs`, {
    hint: `deno task cluster upgrade --name ${spec.name}`,
  });
}

/** @throws CliError on a machine that has joined, which has exactly one worker */
export function requireFirstMachine({ spec }: Reshaping): void {
  if (spec.joined === undefined) return;
  throw failedError(`This machine has joined cluster "${spec.name}" with one node, ${spec.joined.node}`, {
    hint: "other machines join to add nodes, and leave to remove theirs",
  });
}

/** Writes fields into the spec and brings the processes to it; resolves when the new ones are ready. */
export async function applySpecChange(reshaping: Reshaping, fields: Partial<ClusterSpec>): Promise<void> {
  const { processesOf, waitMs } = reshaping;
  const before = await reshaping.readSpec();
  await reshaping.issueCertificates({ ...before, ...fields });
  // Processes that hold several things read the spec when they start.
  const { hollowNodes = before.hollowNodes } = fields;
  const isResized = hollowNodes !== before.hollowNodes && Math.min(before.hollowNodes, hollowNodes) > 0;
  await markStale(reshaping, before.allInOne === true ? ["all-in-one"] : isResized ? ["hollow-nodes"] : []);
  const after = await reshaping.changeSpec((spec) => ({ ...spec, ...fields }));
  await applySpec(reshaping, waitMs);
  const known = new Set(processesOf(before).map(({ name }) => name));
  const added = processesOf(after).map(({ name }) => name).filter((name) => !known.has(name));
  await componentsReady(reshaping, added, waitMs);
}

/** Asks until nothing is missing. @param missing says what is, in a sentence @throws CliError with the last one */
export async function waitFor(
  { platform, waitMs }: Reshaping,
  missing: () => Promise<string | null>,
  hint = "more time: --wait 120s",
): Promise<void> {
  let what: string | null = null;
  await poll(platform, { timeoutMs: waitMs, intervalMs: pollMs }, async () => (what = await missing()) === null);
  if (what !== null) throw notReadyError(what, { hint });
}
