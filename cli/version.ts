import { featuresOf } from "../api/versions/mod.ts";
import { queryStatus } from "../cluster/operations/control/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { clusterNames, dataDirectory, listUnfinished, requireSpec } from "../cluster/directory/mod.ts";
import { ownVersions, type Versions } from "../cluster/host/supervisor/mod.ts";
import { print, table } from "./output.ts";

/** Implements `cluster version`: prints the versions of the CLI and of the running clusters, which may differ. */
export async function version(output: "text" | "json"): Promise<void> {
  const platform = cliPlatform();
  const clusters: ({ readonly name: string } & Partial<Versions> & { readonly isUpgrading?: true })[] = [];
  for (const name of await clusterNames()) {
    const status = await queryStatus(name, platform);
    if (status === null) continue;
    // The supervisor reports only its program's default version of Kubernetes.
    const spec = await requireSpec(name);
    const kubernetes = featuresOf(spec).gitVersion;
    const isUpgrading = spec.upgradingFrom !== undefined ||
      (await listUnfinished(dataDirectory(name), platform.disk)).some(({ verb }) => verb === "upgrade");
    clusters.push({ name, ...status.versions, kubernetes, ...isUpgrading && { isUpgrading } });
  }
  if (output === "json") return print(JSON.stringify({ client: ownVersions, clusters }, null, 2));
  const row = (name: string, { sauropod, kubernetes, deno }: Partial<Versions>) =>
    [name, sauropod, kubernetes, deno].map((each) => each ?? "older");
  print(table(["", "SAUROPOD", "KUBERNETES", "DENO"], [
    row("this program", ownVersions),
    ...clusters.map((each) => row(`cluster ${each.name}`, each)),
  ]));
  for (const { name } of clusters.filter(({ isUpgrading }) => isUpgrading)) {
    print(`\nThe upgrade of cluster "${name}" has not finished, so its components may be older than this says`);
  }
}
