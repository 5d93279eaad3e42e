import { http2 } from "../../platform/deno/mod.ts";
import type { Platform, TlsIdentity } from "../../platform/mod.ts";
import { connectStore, type Store } from "../../store/mod.ts";
import { externalStorePki } from "../components/external_store.ts";
import { storeClientAddresses } from "../model/addresses.ts";
import { type ClusterSpec, type ExternalStore, isRootless } from "../model/spec.ts";
import { readOwnSpec } from "../spec_file.ts";
import { readPkiFile } from "./_entry.ts";

/** The cluster's store: its own members, the nearest first, or the etcd that it was told to use. */
export async function openStore(spec: ClusterSpec, index: number, platform: Platform): Promise<Store> {
  if (spec.store === undefined) {
    return connectStore({ endpoints: storeClientAddresses(spec, index), currentEndpoints }, platform);
  }
  // Loaded only then: gRPC costs an apiserver's start some milliseconds.
  const { connectEtcd, startCompactor } = await import("../../store/etcd/mod.ts");
  const { etcdSocket } = await import("../rootless/etcd_egress.ts");
  // After `upgrade`, the port forwarder may still be an earlier version's, which forwards nothing.
  const isForwarded = isRootless(spec) && await platform.disk.stat(etcdSocket(0)) !== null;
  const endpoints = spec.store.endpoints.map((each, i) => isForwarded ? `unix:${etcdSocket(i)}` : each);
  const first = index % endpoints.length;
  const store = connectEtcd({
    endpoints: [...endpoints.slice(first), ...endpoints.slice(0, first)],
    ...(spec.store.tls && !isForwarded ? { tls: readTls(spec.store) } : {}),
  }, { ...platform, dialHttp2: http2.dial });
  startCompactor({ store, timers: platform.timers, log: platform.log }); // as long as this process runs
  return store;
}

export function currentEndpoints(): string[] {
  return storeClientAddresses(readOwnSpec());
}

export function readTls({ clientCertificate }: ExternalStore): Partial<TlsIdentity> {
  const ca = readPkiFile(externalStorePki.ca);
  if (!clientCertificate) return { ca };
  return { ca, cert: readPkiFile(externalStorePki.cert), key: readPkiFile(externalStorePki.key) };
}
