/**
 * Records the client pods of a run on a shared cluster, so that they can be removed if the run is killed. The record is
 * a file that the run keeps locked, which tells an abandoned client from one of a run that goes on.
 */
import { configMaps, pods } from "../../../api/resources.ts";
import { ApiError, nullIfNotFound, type RestClient, TransportError } from "../../../client/mod.ts";
import { clusterPaths } from "../../../cluster/directory/portable.ts";
import type { Disk } from "../../../platform/mod.ts";

interface ClientName {
  readonly namespace: string;
  readonly name: string;
}

export interface ClientRecord {
  /** A client that could not be removed keeps its record, for a later attempt. */
  close(outcome: { readonly isRemoved: boolean }): Promise<void>;
}

/** It is called before the pod and its ConfigMap are created. Neither a namespace nor a client's name has a dot. */
export async function recordClient(
  clusterDirectory: string,
  { namespace, name }: ClientName,
  disk: Disk,
): Promise<ClientRecord> {
  const directory = `${clusterDirectory}/${clusterPaths.experimentUndo}`;
  const path = `${directory}/${namespace}.${name}.client`;
  await disk.mkdir(directory);
  const lock = await disk.tryLock(path, { shared: false });
  return {
    async close({ isRemoved }) {
      if (isRemoved) await disk.remove(path);
      lock?.release();
    },
  };
}

/** Deletes a client's pod and files. @returns false if the API did not take that */
export async function deleteClient({ namespace, name }: ClientName, client: RestClient): Promise<boolean> {
  try {
    await client.delete(pods, name, namespace, { gracePeriodSeconds: 0 }).catch(nullIfNotFound);
    await client.delete(configMaps, name, namespace).catch(nullIfNotFound);
    return true;
  } catch (error) {
    if (error instanceof ApiError || error instanceof TransportError) return false;
    throw error;
  }
}

/** Removes the clients of runs that have ended. @returns a description of each */
export async function removeAbandonedClients(
  clusterDirectory: string,
  client: RestClient,
  disk: Disk,
): Promise<string[]> {
  const directory = `${clusterDirectory}/${clusterPaths.experimentUndo}`;
  if (await disk.stat(directory) === null) return [];
  const lines: string[] = [];
  for (const file of await disk.list(directory)) {
    const [, namespace, name] = /^([a-z\d-]+)\.([a-z\d-]+)\.client$/.exec(file) ?? [];
    if (namespace === undefined || name === undefined) continue;
    const lock = await disk.tryLock(`${directory}/${file}`, { shared: false });
    if (lock === null) continue;
    try {
      if (!await deleteClient({ namespace, name }, client)) continue;
      await disk.remove(`${directory}/${file}`);
      lines.push(`an experiment's client pod ${namespace}/${name}`);
    } finally {
      lock.release();
    }
  }
  return lines;
}
