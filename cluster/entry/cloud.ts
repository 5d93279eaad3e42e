import { must } from "../../base/assert.ts";
import { createBatchingTransport, createRestClient } from "../../client/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { localCloud } from "../operations/reshape/local_cloud.ts";
import { addWorkers, reconfigureCluster, removeWorkers } from "../operations/reshape/mod.ts";
import { readOwnSpec } from "../directory/spec_file.ts";
import { apiTransport } from "../wiring/clients.ts";
import { startCloudInstance } from "../wiring/cloud.ts";
import { type EntryContext, readIdentity, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";

/** The timeout for each step of adding or removing a worker. */
const waitMs = 120_000;

export async function cloud(entry: EntryContext): Promise<Component> {
  const { spec, platform, faults } = entry;
  const tls = readIdentity("controller-manager");
  const transport = createBatchingTransport(apiTransport(entry, { tls }));
  const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-cloud" });
  const options = { waitMs, client, platform, report: (line: string) => platform.log.info(line) };
  // The pool scales by the same steps, and under the same lock, as `cluster node add` and `remove`.
  const provider = localCloud(must(spec.cloud, "it is planned for a cloud"), {
    readSpec: readOwnSpec,
    faults,
    addWorkers: (numbers) => reconfigureCluster(spec.name, options, (reshaping) => addWorkers(reshaping, numbers)),
    removeWorkers: (names) =>
      reconfigureCluster(spec.name, options, (reshaping) => removeWorkers(reshaping, names, { force: false })),
  });
  return await withMetrics(entry, startCloudInstance(entry, provider, client), { tls, client });
}

if (import.meta.main) await runEntry(cloud);
