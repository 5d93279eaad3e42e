/** Finds out who uses the APIs that an upgrade of the Kubernetes version removes. */
import type { KubeObject } from "../../../api/meta.ts";
import { apiVersionOf, type ResourceInfo } from "../../../api/resources.ts";
import { type RemovedApi, removedApis } from "../../../api/versions/apis.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { keyOf, nullIfNotFound, type RestClient } from "../../../client/mod.ts";
import { adminTls } from "../../host/access/mod.ts";
import { instancesOfKind, isRootless } from "../../model/mod.ts";
import { directClient } from "../machines/mod.ts";
import type { ReconfigureContext } from "./reshaping.ts";

export interface RemovedApiUse extends RemovedApi {
  /** The stored objects, as `namespace/name`. */
  readonly objects: readonly string[];
  /** The field managers that wrote those objects through the removed version. */
  readonly writers: readonly string[];
  /** The verbs that this machine's apiservers have served for it since they started. */
  readonly verbs: readonly string[];
}

const pageSize = 500;

/** Lists the APIs that `before` has and `after` lacks, each with its stored objects and its recent clients. */
export async function findRemovedApiUses(
  context: ReconfigureContext,
  before: Features,
  after: Features,
): Promise<RemovedApiUse[]> {
  const removed = removedApis(before, after);
  if (removed.length === 0) return [];
  const metrics = await readApiServerMetrics(context);
  return await Promise.all(removed.map(async (api) => ({
    ...api,
    ...await readObjects(context.client, api.info),
    verbs: requestedVerbs(metrics, api.info),
  })));
}

async function readObjects(client: RestClient, info: ResourceInfo): Promise<{ objects: string[]; writers: string[] }> {
  const objects = [] as string[];
  const writers = new Set<string>();
  let next: string | undefined;
  do {
    const page = await client.list<KubeObject>(info, { limit: pageSize, ...next && { continue: next } })
      .catch(nullIfNotFound);
    for (const object of page?.items ?? []) {
      objects.push(keyOf(object));
      for (const { manager, apiVersion } of object.metadata?.managedFields ?? []) {
        if (manager !== undefined && apiVersion === apiVersionOf(info)) writers.add(manager);
      }
    }
    next = page?.metadata.continue;
  } while (next);
  return { objects, writers: [...writers].sort() };
}

/** Returns the metrics of this machine's apiservers, concatenated. One that is down has no recent clients. */
async function readApiServerMetrics({ spec, platform }: ReconfigureContext): Promise<string> {
  const texts = await Promise.all(
    instancesOfKind(spec, "apiserver").map(async ({ address }) => {
      // Only the balancer of a rootless cluster can be reached. It gives each new connection to the next apiserver.
      const server = isRootless(spec) ? `127.0.0.1:${spec.port}` : new URL(address).host;
      using client = directClient([server], { tls: adminTls(spec) }, platform);
      return await client.raw("/metrics").then((response) => response.text()).catch(() => "");
    }),
  );
  return texts.join("\n");
}

/** Returns the verbs for which `apiserver_request_total` counts requests to one version of a resource. */
export function requestedVerbs(metrics: string, { group, version, resource }: ResourceInfo): string[] {
  const labels = [`group="${group}"`, `resource="${resource}"`, `version="${version}"`];
  const verbs = metrics.split("\n").flatMap((line) => {
    const own = /^apiserver_request_total\{(.*)\}/.exec(line)?.[1]?.split(",") ?? [];
    return labels.every((label) => own.includes(label)) ? /verb="(\w+)"/.exec(line)?.[1] ?? [] : [];
  });
  return [...new Set(verbs)].sort();
}
