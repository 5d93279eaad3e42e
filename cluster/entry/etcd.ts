import { http2, sha256 } from "../../platform/deno/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { createGateway } from "../../store/etcd/mod.ts";
import { connectStore } from "../../store/mod.ts";
import { layout } from "../home.ts";
import {
  etcdHost,
  etcdPort,
  etcdServerIdentity,
  etcdUrl,
  numberInName,
  storeClientAddress,
  storeClientAddresses,
  storeName,
} from "../model/addresses.ts";
import { storeIdOf } from "../components/store_data.ts";
import { type Entry, readIdentity, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";
import { currentEndpoints } from "./_store.ts";

export async function etcd(entry: Entry): Promise<Component> {
  const { spec, instance: { number: index }, platform } = entry;
  const store = connectStore({ endpoints: storeClientAddresses(spec, index), currentEndpoints }, platform);
  const own = connectStore({ endpoints: [storeClientAddress(index)], only: true }, platform);
  const gateway = createGateway(
    {
      clusterId: storeIdOf(spec),
      memberId: storeName(index),
      scratchDirectory: layout.run,
      // A member that nobody has started has no client address yet, and no gateway.
      clientUrl: ({ id, clientAddress }) => clientAddress === "" ? null : etcdUrl(spec, numberInName(id)),
    },
    { store, own },
    { ...platform, sha256 },
  );
  const listener = await http2.serve({
    address: `tcp:${etcdHost(spec, index)}:${etcdPort}`,
    tls: readIdentity(etcdServerIdentity(spec, index), "etcd-ca"),
    onStream: gateway.handler,
  });
  return await withMetrics(entry, {
    ready: Promise.resolve(),
    async stop() {
      await listener.close();
      gateway.close();
      store.close();
      own.close();
    },
  });
}

if (import.meta.main) await runEntry(etcd);
