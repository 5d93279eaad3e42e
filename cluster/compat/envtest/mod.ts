/** The stand-ins for envtest's kube-apiserver and etcd. */
export { type Assets, writeAssets } from "./assets.ts";
export { createTestKeys } from "./standalone.ts";
