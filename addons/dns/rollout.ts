/** Inspects the DNS's objects before a command restarts its pods. */
import type { ConfigMap, Deployment } from "../../api/gen/types.ts";
import { settingsFromCorefile } from "./core/configuration.ts";
import { CorefileError } from "./core/corefile.ts";
import { rollingUpdate, startupFailuresMax } from "./manifests.ts";

function serverOf({ spec }: Readonly<Deployment>) {
  return spec?.template.spec?.containers.find(({ image }) => image?.startsWith("sauropod.dev/dns:"));
}

/** Returns why new pods would refuse the Corefile, or undefined if they accept it or that cannot be told from here. */
export function corefileProblem(deployment: Readonly<Deployment>, { data }: Readonly<ConfigMap>): string | undefined {
  const server = serverOf(deployment);
  const text = data?.["Corefile"];
  if (server === undefined || text === undefined) return undefined;
  // Only a pod knows the values of the variables in a Corefile.
  if (/\{[$%]/.test(text)) return undefined;
  try {
    settingsFromCorefile(text);
    return undefined;
  } catch (error) {
    if (!(error instanceof CorefileError)) throw error;
    return error.message;
  }
}

/**
 * Returns a strategic merge patch of the spec, for the settings of earlier releases under which a stalled rollout would cost a working
 * pod, or restart the waiting ones. Values that a user has changed stay.
 */
export function stalledRolloutPatch(
  deployment: Readonly<Deployment>,
): { readonly strategy?: object; readonly template: object } | undefined {
  const server = serverOf(deployment);
  if (server?.startupProbe?.failureThreshold !== 300) return undefined;
  const containers = [{ name: server.name, startupProbe: { failureThreshold: startupFailuresMax } }];
  const hasOldStrategy = deployment.spec?.strategy?.rollingUpdate?.maxUnavailable === 1;
  return { ...hasOldStrategy && { strategy: { rollingUpdate } }, template: { spec: { containers } } };
}
