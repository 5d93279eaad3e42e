import { http2, sha256 } from "../../platform/deno/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { type AdmitClient, createGateway, type Gateway, listenWhileUp, openOnDemand } from "../../store/etcd/mod.ts";
import { connectStore } from "../../store/mod.ts";
import { clusterPaths } from "../directory/paths.ts";
import { etcdServerIdentity } from "../model/addresses.ts";
import { storeIdOf } from "../host/store_client/store_data.ts";
import { etcdGatewayUrl, numberedInstance, tcpEndpoint } from "../model/topology.ts";
import { readOwnSpec } from "../directory/spec_file.ts";
import { connectToStore } from "../wiring/store.ts";
import { type EntryContext, readIdentity, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";

/** Returns a gateway with its own connections to the store, which it closes with itself. */
function connectGateway(entry: EntryContext): Gateway {
  const { spec, instance, platform } = entry;
  const member = numberedInstance(spec, "store", instance.number);
  const store = connectToStore({ ...entry, spec: entry.currentSpec() });
  const localStore = connectStore({ endpoints: [member.address], only: true }, platform);
  const gateway = createGateway(
    {
      clusterId: storeIdOf(spec),
      memberId: member.name,
      scratchDirectory: clusterPaths.run,
      // A member that has never started has no client address or gateway yet.
      clientUrl: ({ id, clientAddress }) => clientAddress === "" ? null : etcdGatewayUrl(readOwnSpec(), id),
    },
    { store, own: localStore },
    { ...platform, sha256 },
  );
  return {
    ...gateway,
    close() {
      gateway.close();
      store.close();
      localStore.close();
    },
  };
}

/** Serves clients until it is closed. Each time gets a new gateway, so that nothing of a lost member is remembered. */
async function serve(entry: EntryContext, admit: AdmitClient): Promise<{ close(): Promise<void> }> {
  const { spec, instance, platform } = entry;
  const gateway = openOnDemand(() => connectGateway(entry), platform.timers);
  const listener = await http2.serve({
    address: tcpEndpoint(instance).address,
    tls: readIdentity(etcdServerIdentity(spec, instance.number), "etcd-ca"),
    admit,
    freezer: entry.freezer,
    onStream: gateway.handler,
    onRequest: gateway.answer,
  });
  return {
    async close() {
      // GOAWAY comes first, so that a client opens its next stream at another gateway.
      const closed = listener.close();
      gateway.drain();
      await closed;
      gateway.close();
    },
  };
}

export async function etcd(entry: EntryContext): Promise<Component> {
  const { spec, instance, platform } = entry;
  const member = numberedInstance(spec, "store", instance.number);
  const listener = await listenWhileUp(member.address, (admit) => serve(entry, admit), platform);
  return await withMetrics(entry, { ready: Promise.resolve(), stop: () => listener.close() });
}

if (import.meta.main) await runEntry(etcd);
