import type { Component } from "../../platform/mod.ts";
import { type BalancerConfig, startBalancer } from "../components/balancer.ts";
import { layout } from "../home.ts";
import { apiServerHost, apiServerPort, apiServerUrls, maxControlPlanes } from "../model/addresses.ts";
import { withMappings } from "../network/port_mappings.ts";
import { type Entry, readPkiFile, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";
import { isRootless } from "../model/spec.ts";

export async function balancer(entry: Entry): Promise<Component> {
  const { spec, currentSpec, timers, platform } = entry;
  const { port, listen, joined } = spec;
  const balancer = startBalancer({
    listen: [
      `tcp:127.0.0.1:${port}`,
      ...(isRootless(spec) ? [`unix:${layout.apiSocket}`] : listen === undefined ? [] : [`tcp:${listen}:${port}`]),
      // Whoever dials an apiserver on a machine that has none reaches the cluster's.
      ...(joined === undefined
        ? []
        : apiServersOf({ ...spec, controlPlanes: maxControlPlanes }).map(({ address }) => address)),
    ],
    ...(joined === undefined
      ? { backends: apiServersOf(spec), currentBackends: () => apiServersOf(currentSpec()) }
      : { backends: [{ url: `https://${joined.server}`, address: `tcp:${joined.server}` }] }),
    ca: readPkiFile("ca.crt"),
    timers: timers.balancer,
  }, platform);
  return await withMetrics(entry, withMappings(balancer, currentSpec, platform));
}

function apiServersOf(spec: Entry["spec"]): BalancerConfig["backends"] {
  return apiServerUrls(spec).map((url, i) => ({ url, address: `tcp:${apiServerHost(spec, i)}:${apiServerPort}` }));
}

if (import.meta.main) await runEntry(balancer);
