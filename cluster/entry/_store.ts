import { http2 } from "../../platform/deno/mod.ts";
import type { TlsIdentity } from "../../platform/mod.ts";
import type { Store } from "../../store/mod.ts";
import { externalStorePki } from "../host/store/external_store.ts";
import { type ExternalStore, isRootless } from "../model/spec.ts";
import { connectToStore } from "../wiring/store.ts";
import { type EntryContext, readPkiFile } from "./_entry.ts";

/** Connects to the cluster's own store members, nearest first, or to the configured external etcd. */
export async function openStore(entry: EntryContext): Promise<Store> {
  const { spec, instance, platform } = entry;
  if (spec.store === undefined) return connectToStore(entry);
  // Imported lazily, because loading gRPC slows down the apiserver's start.
  const { connectEtcd, startCompactor } = await import("../../store/etcd/mod.ts");
  const { etcdSocket } = await import("../host/rootless/etcd_egress.ts");
  // After `upgrade`, the port forwarder may still be an older version that does not forward etcd.
  const isForwarded = isRootless(spec) && await platform.disk.stat(etcdSocket(0)) !== null;
  const endpoints = spec.store.endpoints.map((each, i) => isForwarded ? `unix:${etcdSocket(i)}` : each);
  const first = instance.number % endpoints.length;
  const store = connectEtcd({
    endpoints: [...endpoints.slice(first), ...endpoints.slice(0, first)],
    ...(spec.store.tls && !isForwarded ? { tls: readExternalStoreTls(spec.store) } : {}),
  }, { ...platform, dialHttp2: http2.dial });
  startCompactor({ store, timers: platform.timers, log: platform.log }); // It runs until the process exits.
  return store;
}

export function readExternalStoreTls({ clientCertificate }: ExternalStore): Partial<TlsIdentity> {
  const ca = readPkiFile(externalStorePki.ca);
  if (!clientCertificate) return { ca };
  return { ca, cert: readPkiFile(externalStorePki.cert), key: readPkiFile(externalStorePki.key) };
}
