import type { Platform } from "../../../platform/mod.ts";
import { dataDirectory } from "../../../cluster/directory/home.ts";
import { storeClientAddresses } from "../../../cluster/model/topology.ts";
import type { ClusterSpec } from "../../../cluster/model/spec.ts";
import { connectAddresses, type StoreConnections } from "./store_users.ts";

/**
 * Connects to the members' own sockets. Their paths are relative, because a unix path holds 107 bytes: this process's
 * working directory becomes the cluster's until `close`.
 */
export function connectMembers(spec: ClusterSpec, platform: Platform): StoreConnections {
  const before = Deno.cwd();
  Deno.chdir(dataDirectory(spec.name));
  const connections = connectAddresses(storeClientAddresses(spec), platform);
  return {
    ...connections,
    close() {
      connections.close();
      Deno.chdir(before);
    },
  };
}
