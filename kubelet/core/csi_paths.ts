/**
 * Drivers' manifests take for granted that a kubelet's directory is /var/lib/kubelet. Here several workers share a machine,
 * so each has a directory for drivers, which pods see under that name.
 */
export const usualRoot = "/var/lib/kubelet";

export const driverDirectories = ["plugins", "plugins_registry", "pods"] as const;

/** Where a path that a driver's pod names lies on the machine. @param root the worker's directory for drivers */
export function hostPathOf(path: string, root: string): string {
  if (!`${path}/`.startsWith(`${usualRoot}/`)) return path;
  const rest = path.slice(usualRoot.length);
  const [, first = ""] = rest.split("/");
  return first === "" || driverDirectories.some((name) => name === first) ? root + rest : path;
}
