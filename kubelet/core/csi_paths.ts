/**
 * The kubelet directory that CSI driver manifests assume. Several workers share one host, so each has its own directory
 * for drivers, which pods see at this path.
 */
export const defaultKubeletRoot = "/var/lib/kubelet";

export const driverDirectories = ["plugins", "plugins_registry", "pods"] as const;

/** Maps a hostPath of a driver's pod to its real location. @param root the worker's directory for drivers */
export function hostPathOf(path: string, root: string): string {
  if (!`${path}/`.startsWith(`${defaultKubeletRoot}/`)) return path;
  const rest = path.slice(defaultKubeletRoot.length);
  const [, first = ""] = rest.split("/");
  return first === "" || driverDirectories.some((name) => name === first) ? root + rest : path;
}
