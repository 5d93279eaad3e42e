import type { Doubt } from "../../report/doubts.ts";

export function isEtcdBefore(version: string, other: string): boolean {
  return version.localeCompare(other, "en", { numeric: true }) < 0;
}

/** kube-apiserver serves consistent lists from its cache only with an etcd whose progress notifications are sound (KEP-2340). */
export function doubtsOnEtcd(version: string): Doubt[] {
  if (!isEtcdBefore(version, isEtcdBefore(version, "3.5") ? "3.4.31" : "3.5.13")) return [];
  const text = `etcd ${version} is too old for kube-apiserver's defaults, so consistent lists went to etcd and not ` +
    "to the watch cache. Put etcd 3.5.13 or later on the PATH.";
  return [{ code: "old-etcd", text }];
}
