import type { RestClient } from "../../client/types.ts";
import type { Platform } from "../../platform/mod.ts";
import { adminClient } from "../api_access.ts";
import { CliError, exitCode } from "../errors.ts";
import { dataDirectory, layout, withLock } from "../home.ts";
import { completeIdentities } from "../pki/identities.ts";
import { applySpec, componentsReady, markStale, requireRunning, toolPlatform } from "../lifecycle/lifecycle.ts";
import { processesOf } from "../model/topology.ts";
import { changeSpec, requireSpec } from "../spec_file.ts";
import type { ClusterSpec } from "../model/spec.ts";

/** A change to a running cluster, in the making. Each can be broken off at any point, and is finished by asking for it again. */
export interface Reshaping {
  /** As it was when the change began. */
  readonly spec: ClusterSpec;
  readonly client: RestClient;
  readonly platform: Platform;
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
  const platform = options.platform ?? toolPlatform();
  await requireRunning(name, platform);
  return await withLock(`${dataDirectory(name)}/${layout.reshapeLock}`, async () => {
    await applySpec(name, options.waitMs, platform); // of a change that was interrupted
    const spec = await requireSpec(name);
    return await change({ ...options, spec, platform, client: options.client ?? adminClient(spec, platform) });
  });
}

/** @throws CliError when the cluster's processes are of a version that knows one shape only */
export async function requireReshapable({ spec, platform }: Reshaping): Promise<void> {
  if ((await requireRunning(spec.name, platform)).versions !== undefined) return;
  throw new CliError(
    exitCode.failed,
    `Cluster "${spec.name}" runs an older version, which cannot be reconfigured while it runs`,
    {
      hint: `deno task cluster upgrade --name ${spec.name}`,
    },
  );
}

/** Writes fields into the spec and brings the processes to it; resolves when the new ones are ready. */
export async function applySpecChange(
  { spec: { name }, platform, waitMs }: Reshaping,
  fields: Partial<ClusterSpec>,
): Promise<void> {
  const before = await requireSpec(name);
  await completeIdentities({ ...before, ...fields });
  // Processes that hold several things read the spec when they start.
  const { hollowNodes = before.hollowNodes } = fields;
  const isResized = hollowNodes !== before.hollowNodes && Math.min(before.hollowNodes, hollowNodes) > 0;
  await markStale(name, before.allInOne === true ? ["all-in-one"] : isResized ? ["hollow-nodes"] : []);
  const after = await changeSpec(dataDirectory(name), (spec) => ({ ...spec, ...fields }));
  await applySpec(name, waitMs, platform);
  const known = new Set(processesOf(before).map((plan) => plan.name));
  const added = processesOf(after).map((plan) => plan.name).filter((each) => !known.has(each));
  await componentsReady(name, added, performance.now() + waitMs, platform);
}

/** Asks until nothing is missing. @param missing says what is, in a sentence @throws CliError with the last one */
export async function waitFor(
  { platform, waitMs }: Reshaping,
  missing: () => Promise<string | null>,
  hint = "more time: --wait 120s",
): Promise<void> {
  const deadline = platform.clock.monotonic() + waitMs;
  for (let what = await missing(); what !== null; what = await missing()) {
    if (platform.clock.monotonic() > deadline) throw new CliError(exitCode.notReady, what, { hint });
    await platform.timers.sleep(pollMs);
  }
}
