import { featuresOf } from "../../api/versions/mod.ts";
import { must } from "../../base/assert.ts";
import { createBatchingTransport, createRestClient } from "../../client/mod.ts";
import { type ScalingTimers, startCloudManager } from "../../controllers/cloud/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { startSimulator } from "../../scheduler/mod.ts";
import { localCloud } from "../operations/reshape/local_cloud.ts";
import { readOwnSpec } from "../directory/spec_file.ts";
import type { TimerProfile } from "../model/timers.ts";
import { apiTransport } from "../wiring/clients.ts";
import { type EntryContext, readIdentity, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";

const scalingTimers: Readonly<Record<TimerProfile, ScalingTimers>> = {
  fast: { scanMs: 500, unneededMs: 15_000, patienceMs: 120_000 },
  network: { scanMs: 1_000, unneededMs: 30_000, patienceMs: 120_000 },
  upstream: { scanMs: 10_000, unneededMs: 600_000, patienceMs: 900_000 },
};

export async function cloud(entry: EntryContext): Promise<Component> {
  const { spec, currentSpec, platform } = entry;
  const tls = readIdentity("controller-manager");
  const transport = createBatchingTransport(apiTransport(entry, { tls }));
  const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-cloud" });
  const deps = { ...platform, client };
  const provider = localCloud(must(spec.cloud, "it is planned for a cloud"), {
    readSpec: readOwnSpec,
    client,
    platform,
  });
  const trials = provider.pool && startSimulator(deps, featuresOf(spec));
  const scaling = trials &&
    {
      timers: scalingTimers[spec.timers],
      ready: trials.ready,
      fit: () => trials.begin(currentSpec().schedulerProfiles),
    };
  const manager = startCloudManager({ provider, ...(scaling && { scaling }) }, deps);
  const stop = async () => void await Promise.all([manager.stop(), trials?.stop()]);
  return await withMetrics(entry, { ready: manager.ready, stop }, { tls, client });
}

if (import.meta.main) await runEntry(cloud);
