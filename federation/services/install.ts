/** Installs the Multi-Cluster Services API in a member. */
import { hasCondition } from "../../api/conditions.ts";
import type { CustomResourceDefinition } from "../../api/gen/types.ts";
import { multiclusterVersions, serviceExports, serviceImports } from "../../api/multicluster.ts";
import { customResourceDefinitions, type ResourceInfo } from "../../api/resources.ts";
import { backoffMs } from "../../base/backoff.ts";
import { isNotFound, type RestClient } from "../../client/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { exportDefinition, importDefinition } from "../definitions/multicluster.ts";
import { maxRetryMs } from "../limits.ts";
import * as limits from "./limits.ts";

export interface ServedResources {
  readonly exports: ResourceInfo;
  readonly imports: ResourceInfo;
}

/** Creates only missing CRDs, and waits until they are served. @return null if the signal aborts first */
export async function installCrds(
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
