import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { notReadyError, scaleDeadlines, usageError } from "../../system/mod.ts";
import { changeSpec, dataDirectory, lockLifecycle, requireSpec } from "../../directory/mod.ts";
import {
  type BringUpOptions,
  containerGraceMs,
  finishDataSwap,
  requireMembership,
  resumeClusterLocked,
} from "../lifecycle/mod.ts";
import { stopProcesses } from "../control/mod.ts";
import { hasUnpublishedAddress, ownAddressOf, withAddresses } from "../machines/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { addressesForOthers } from "../../host/network/mod.ts";
import { issueMissingCertificates } from "../../host/pki/mod.ts";

/**
 * Records new addresses and restarts this machine with them. If interrupted after writing the spec, `start` finishes
 * it.
 * @param moves pairs of a machine name, or null for this machine, and an address
 * @throws CliError
 */
export async function changeAddresses(
  name: string,
  moves: readonly (readonly [string | null, string])[],
  options: BringUpOptions,
  platform: Platform,
): Promise<ClusterSpec> {
  scaleDeadlines(options.waitMs);
  using _lock = await lockLifecycle(name, platform);
  await finishDataSwap(name, platform);
  const before = await requireSpec(name, platform.disk);
  requireMembership(before);
  const after = withAddresses(before, moves);
  const address = ownAddressOf(after);
  const present = addressesForOthers().filter((each) => each !== before.virtualIp);
  if (address !== undefined && !present.includes(address)) {
    throw usageError(`This machine does not have the address ${address}`, {
      hint: present.length === 0 ? "connect it to a network first" : `name one of its own too: ${present.join(", ")}`,
    });
  }
  await issueMissingCertificates(after);
  await stopProcesses(name, platform, containerGraceMs);
  await changeSpec(dataDirectory(name), (spec) => withAddresses(spec, moves), platform);
  const spec = await resumeClusterLocked(name, options, platform);
  const isPublished = async () => !hasUnpublishedAddress(await requireSpec(name, platform.disk));
  if (await poll(platform, { timeoutMs: options.waitMs, intervalMs: 100 }, isPublished)) return spec;
  throw notReadyError("This machine runs at its new address, and could not tell the cluster yet", {
    hint: "it goes on trying; deno task cluster logs machines says what is in the way",
  });
}
