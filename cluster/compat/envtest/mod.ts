/** The stand-ins for envtest's kube-apiserver and etcd. */
import type { TestKeys } from "./standalone.ts";

export { type Assets, writeAssets } from "./assets.ts";

/** Generates a test server's keys. The X.509 library is loaded only now, because it would double `envtest`'s start-up. */
export async function createTestKeys(user: string): Promise<TestKeys> {
  return await (await import("./standalone.ts")).createTestKeys(user);
}
