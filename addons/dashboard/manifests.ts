import { encodeBase64 } from "../../base/base64.ts";
import { configMaps, serviceAccounts, services } from "../../api/resources.ts";
import { addOnDeployment, addOnLabels, healthProbes, type Manifest, manifest } from "../common/manifests.ts";
import type { PageFiles } from "./types.ts";

const name = "dashboard";

export const dashboardPod = { port: 9090, pageDirectory: "/etc/dashboard" };

/** The ServiceAccount has no role. The page is in a ConfigMap, because built-in images have no npm packages. */
export function dashboardObjects(files: PageFiles): Manifest[] {
  const labels = addOnLabels(name);
  const { port, pageDirectory } = dashboardPod;
  const page = JSON.stringify([...files].map(([file, bytes]) => [file, encodeBase64(bytes)]));
  return [
    manifest(serviceAccounts, { name }),
    manifest(configMaps, { name, labels }, { immutable: true, data: { "page.json": page } }),
    manifest(services, { name, labels }, { spec: { selector: labels, ports: [{ name: "http", port }] } }),
    addOnDeployment({
      name,
      image: "sauropod.dev/dashboard:1",
      resources: { requests: { cpu: "10m", memory: "64Mi" } },
      ports: [{ name: "http", containerPort: port }],
      volumeMounts: [{ name: "page", mountPath: pageDirectory, readOnly: true }],
      ...healthProbes("http", "HTTP"),
    }, [{ name: "page", configMap: { name } }]),
  ];
}

/** @param read reads a file in the pod */
export function readMountedPageFiles(read: (path: string) => string): PageFiles {
  const entries: [string, string][] = JSON.parse(read(`${dashboardPod.pageDirectory}/page.json`));
  return new Map(entries.map(([file, text]) => [file, Uint8Array.fromBase64(text)]));
}
