import type { Component } from "../../platform/mod.ts";
import { withHubNetwork } from "../host/network/hub_network.ts";
import { startFederationInstance } from "../wiring/federation.ts";
import { type EntryContext, readIdentity, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";

export async function federation(entry: EntryContext): Promise<Component> {
  const instance = startFederationInstance(entry);
  const component = withHubNetwork(instance, entry.spec, instance.client, entry.platform);
  return await withMetrics(entry, component, { tls: readIdentity("federation"), client: instance.client });
}

if (import.meta.main) await runEntry(federation);
