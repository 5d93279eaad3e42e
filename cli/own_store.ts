import type { Platform } from "../platform/mod.ts";
import { connectStore, type Store } from "../store/mod.ts";
import { dataDirectory } from "../cluster/home.ts";
import { storeClientAddresses } from "../cluster/model/addresses.ts";
import type { ClusterSpec } from "../cluster/model/spec.ts";

/** Hands `work` a client of the cluster's store. Its sockets are named relative to the cluster's directory: this process is there meanwhile. */
export async function withStore<T>(
  spec: ClusterSpec,
  platform: Platform,
  work: (store: Store) => Promise<T>,
): Promise<T> {
  const before = Deno.cwd();
  Deno.chdir(dataDirectory(spec.name));
  const store = connectStore({ endpoints: storeClientAddresses(spec) }, platform);
  try {
    return await work(store);
  } finally {
    store.close();
    Deno.chdir(before);
  }
}
