/** Adds and removes port mappings, in a running or a stopped cluster. */
import type { Platform } from "../../../platform/mod.ts";
import { changeSpec, dataDirectory, lockLifecycle, requireSpec } from "../../directory/mod.ts";
import { applyPortMappings, assignHostPorts, checkMappings } from "../../host/network/mod.ts";
import { type ClusterSpec, hostEndOf, isPortable, type PortMapping, workersOf } from "../../model/mod.ts";
import { failedError } from "../../system/mod.ts";
import { queryStatus } from "../control/mod.ts";

/** Adds all mappings or none. One that exists already is no error. @returns them with their host ports @throws CliError */
export async function addMappings(
  name: string,
  wanted: readonly PortMapping[],
  platform: Platform,
): Promise<PortMapping[]> {
  using _lock = await lockLifecycle(name, platform);
  const spec = await requireSpec(name, platform.disk);
  if (isPortable(spec)) throw failedError(`Cluster "${name}" has only simulated pods, which serve no traffic`);
  const { ports: before = [] } = spec;
  const keyOf = (mapping: PortMapping) => `${hostEndOf(mapping)} ${mapping.node} ${mapping.nodePort}`;
  const known = new Set(before.map(keyOf));
  const fresh = wanted.filter((mapping) => !known.has(keyOf(mapping)));
  // Existing mappings are checked only for port conflicts, because their nodes may have been removed.
  const earlier = before.map(({ node: _, ...mapping }) => mapping);
  const workerNumbers = workersOf(spec).map(({ number }) => number);
  checkMappings({ ...spec, workerNumbers, registry: spec.registryPort, ports: [...earlier, ...fresh] });
  const added = await assignHostPorts(fresh, platform.network);
  const all = [...wanted.filter((mapping) => known.has(keyOf(mapping))), ...added];
  try {
    const failures = await setMappings(spec, [...before, ...added], platform);
    const failed = all.map(hostEndOf).find((end) => end in failures);
    if (failed !== undefined) throw failedError(`Cannot listen on ${failed}: ${failures[failed]}`);
  } catch (error) {
    await setMappings(spec, before, platform).catch(() => {});
    throw error;
  }
  return all;
}

/** Removes the mappings that `choose` picks, and closes their connections. @returns them @throws CliError */
export async function removeMappings(
  name: string,
  choose: (ports: readonly PortMapping[]) => readonly PortMapping[],
  platform: Platform,
): Promise<readonly PortMapping[]> {
  using _lock = await lockLifecycle(name, platform);
  const spec = await requireSpec(name, platform.disk);
  const { ports = [] } = spec;
  // An interrupted removal may have changed only the spec, and its repetition is refused below.
  if (spec.ports !== undefined) await mappingFailures(spec, platform);
  const removed = new Set(choose(ports));
  await setMappings(spec, ports.filter((mapping) => !removed.has(mapping)), platform).catch(async (error) => {
    // The ports are still open, so restore their mappings in the spec.
    await setMappings(spec, ports, platform).catch(() => {});
    throw error;
  });
  return [...removed];
}

async function setMappings(
  { name }: ClusterSpec,
  ports: readonly PortMapping[],
  platform: Platform,
): Promise<Record<string, unknown>> {
  const spec = await changeSpec(dataDirectory(name), (current) => ({ ...current, ports }), platform);
  return await mappingFailures(spec, platform) ?? {};
}

/** Returns why each mapping that is not served has failed, after another try. Null if the cluster is stopped. */
export async function mappingFailures(spec: ClusterSpec, platform: Platform): Promise<Record<string, unknown> | null> {
  return await queryStatus(spec.name, platform) === null ? null : await applyPortMappings(spec, platform);
}
