/** The CustomResourceDefinitions of the Multi-Cluster Services API. */
import type { Manifest } from "../../addons/common/manifests.ts";
import { hasCondition } from "../../api/conditions.ts";
import type { CustomResourceDefinition } from "../../api/gen/types.ts";
import { multiclusterVersions, serviceExports, serviceImports } from "../../api/multicluster.ts";
import { customResourceDefinitions, type ResourceInfo } from "../../api/resources.ts";
import { backoffMs } from "../../base/backoff.ts";
import { isNotFound, type RestClient } from "../../client/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import {
  about,
  conditions,
  definer,
  integer,
  list,
  listOf,
  object,
  oneOf,
  string,
  stringMap,
} from "../definitions/schema.ts";
import { maxRetryMs } from "../limits.ts";
import * as limits from "./limits.ts";

const definition = definer();

const exportSchema = about(
  "Makes the Service of the same name available to the other clusters of the federation.",
  object({
    spec: object({
      exportedLabels: about("Labels for the ServiceImports.", stringMap),
      exportedAnnotations: about("Annotations for the ServiceImports.", stringMap),
    }),
    status: object({ conditions }),
  }),
);

const port = object({ name: string, protocol: string, appProtocol: string, "port!": integer(1, 65_535) });

const importSchema = about(
  "A Service that clusters of the federation export. Its name is NAME.NAMESPACE.svc.clusterset.local.",
  object({
    spec: object({
      "type!": oneOf("ClusterSetIP", "Headless"),
      "ports!": { type: "array", items: port },
      ips: about("Its addresses in this cluster.", list(string, 2)),
      ipFamilies: list(string, 2),
      sessionAffinity: string,
      sessionAffinityConfig: object({ clientIP: object({ timeoutSeconds: integer(0) }) }),
      internalTrafficPolicy: string,
      trafficDistribution: string,
    }),
    status: object({ clusters: listOf(object({ "cluster!": string }), "cluster"), conditions }),
  }),
);

function inAllVersions([, object]: Manifest): CustomResourceDefinition {
  const { spec, ...rest } = object as CustomResourceDefinition;
  const versions = spec.versions.flatMap((version) =>
    multiclusterVersions.map((name) => ({ ...version, name, storage: name === version.name }))
  );
  return { ...rest, spec: { ...spec, versions } };
}

function statusOf(type: string): string {
  return `.status.conditions[?(@.type=="${type}")].status`;
}

const exportDefinition = inAllVersions(
  definition(serviceExports, exportSchema, { Valid: statusOf("Valid"), Conflict: statusOf("Conflict") }),
);
const importDefinition = inAllVersions(
  definition(serviceImports, importSchema, { Type: ".spec.type", IP: ".spec.ips[0]" }),
);

/** The hub has them too, so that policies can propagate exports. */
export const multiclusterDefinitions: readonly Manifest[] = [exportDefinition, importDefinition]
  .map((each) => [customResourceDefinitions, each]);

/** The two resources, each in a version that one cluster serves. */
export interface ServedResources {
  readonly exports: ResourceInfo;
  readonly imports: ResourceInfo;
}

/**
 * Creates the CRDs that a cluster lacks, and waits until they are served. Those that it has are left alone.
 * @return null if the signal has aborted first
 */
export async function installDefinitions(
  rest: RestClient,
  cluster: string,
  signal: AbortSignal,
  { timers, log }: Pick<Platform, "timers" | "log">,
): Promise<ServedResources | null> {
  for (let failures = 0; !signal.aborted; failures++) {
    try {
      const [exports, imports] = await Promise.all([
        install(rest, serviceExports, exportDefinition),
        install(rest, serviceImports, importDefinition),
      ]);
      return signal.aborted ? null : { exports, imports };
    } catch (error) {
      if (failures === limits.failuresBeforeWarning) {
        log.warn("cannot install the Multi-Cluster Services API", { cluster, error: String(error) });
      }
    }
    const waitMs = backoffMs({ initialMs: limits.installRetryMs, maxMs: maxRetryMs }, failures);
    await timers.sleep(waitMs, signal).catch(() => {});
  }
  return null;
}

async function install(rest: RestClient, info: ResourceInfo, wanted: CustomResourceDefinition): Promise<ResourceInfo> {
  const name = wanted.metadata?.name ?? "";
  const found = await rest.get<CustomResourceDefinition>(customResourceDefinitions, name).catch((error) => {
    if (!isNotFound(error)) throw error;
    return rest.create(customResourceDefinitions, wanted);
  });
  if (!hasCondition(found, "Established")) throw new Error(`${name} is not established`);
  const version = multiclusterVersions.find((each) => found.spec.versions.some((v) => v.name === each && v.served));
  if (version === undefined) throw new Error(`${name} serves none of ${multiclusterVersions.join(", ")}`);
  return { ...info, version };
}
