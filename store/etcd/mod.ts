/** etcd v3 compatibility: a gateway that serves the API, and a store that is backed by a real etcd. */
export { compactRevKey, startCompactor } from "./compactor.ts";
export { connectEtcd, type EtcdStoreConfig, type EtcdStoreDeps } from "./etcd_store.ts";
export { createGateway, type Gateway, type GatewayConfig } from "./gateway.ts";
export { type AdmitClient, listenWhileUp } from "./listen_while_up.ts";
export { openOnDemand } from "./on_demand.ts";
