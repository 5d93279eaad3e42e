import type { TlsIdentity } from "../../../platform/mod.ts";
import type { RemoteStoreConfig } from "../../../store/mod.ts";
import { type ClusterSpec, localMemberAddresses, storeClientAddresses } from "../../model/mod.ts";
import { storeIdOf } from "./store_data.ts";

/** Returns the client configuration: Unix sockets for local members, and TLS for those on other machines. */
export function storeClientConfig(
  spec: ClusterSpec,
  identity: (name: string, authority: string) => TlsIdentity,
  nearest = 0,
): RemoteStoreConfig {
  const endpoints = storeClientAddresses(spec, nearest);
  if (spec.roster === undefined) return { endpoints };
  const tls = identity("etcd-client", "etcd-ca");
  return { endpoints, tls, localAddresses: localMemberAddresses(spec), clusterId: storeIdOf(spec) };
}
