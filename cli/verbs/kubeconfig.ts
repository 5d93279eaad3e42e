import { usageError } from "../../cluster/system/mod.ts";
import { clusterPaths, dataDirectory } from "../../cluster/directory/mod.ts";
import type { ClusterSpec } from "../../cluster/model/mod.ts";
import { print } from "../output.ts";
import { defineClusterVerb } from "../verb.ts";

export const kubeconfig = defineClusterVerb({
  name: "kubeconfig",
  summary: "print the cluster's kubeconfig, or merge it into yours",
  flags: {
    path: { help: "print the path of the cluster's own kubeconfig file" },
    outside: {
      help:
        "print a kubeconfig for other machines; its server is up's --virtual-ip, else its first --tls-san, else its --listen",
    },
    merge: { help: "merge the cluster's context into $KUBECONFIG or ~/.kube/config" },
  },
  async run(cluster, { path, merge, outside }) {
    const { kubeconfigText, writeKubeconfig } = await import("../../cluster/host/kubeconfig/mod.ts");
    if (merge) await writeKubeconfig(cluster, { merge: true });
    else if (path) print(`${dataDirectory(cluster.name)}/${clusterPaths.kubeconfig}`);
    else print((await kubeconfigText(cluster, outside ? outsideUrl(cluster) : undefined)).trimEnd());
  },
});

function outsideUrl({ name, virtualIp, tlsSan = [], listen, port }: ClusterSpec): string {
  if (listen !== undefined) return `https://${virtualIp ?? tlsSan[0] ?? listen}:${port}`;
  throw usageError(`Cluster "${name}" does not listen for other machines`, {
    hint: "make one that does: deno task cluster up --listen ADDRESS",
  });
}
