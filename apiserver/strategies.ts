import { familyOf } from "../api/service_addresses.ts";
import type { Kind } from "../api/kinds/kind.ts";
import {
  customResourceDefinitions,
  deviceClasses,
  flowSchemas,
  mutatingAdmissionPolicies,
  mutatingWebhookConfigurations,
  priorityLevelConfigurations,
  resourceClaims,
  resourceClaimTemplates,
  type ResourceInfo,
  validatingAdmissionPolicies,
  validatingWebhookConfigurations,
} from "../api/resources.ts";
import type { Clock } from "../platform/mod.ts";
import { deviceSelectorStrategy } from "./admission/device_selectors.ts";
import { mutatingPolicyStrategy, validatingPolicyStrategy, webhookStrategy } from "./admission/expressions.ts";
import type { ServerConfig } from "./config.ts";
import { definitionStrategy } from "./crd/definition_strategy.ts";
import { mandatoryFlowStrategy } from "./flowcontrol/mandatory.ts";
import { kindStrategy } from "./registry/kind_strategy.ts";
import { withValidationRatcheting } from "./registry/ratchet.ts";
import type { Strategy } from "./registry/strategy.ts";
import { storedResource } from "./watchcache/cached.ts";
import { ResourceCache } from "./watchcache/resource_cache.ts";
import type { Features } from "../api/versions/mod.ts";

/** Wrappers for kinds whose validation needs server-side code: CEL and mandatory flow control objects. */
const withServerRules: ReadonlyMap<ResourceInfo, (strategy: Strategy, clock: Clock) => Strategy> = new Map([
  [customResourceDefinitions, definitionStrategy],
  [flowSchemas, mandatoryFlowStrategy],
  [priorityLevelConfigurations, mandatoryFlowStrategy],
  [mutatingAdmissionPolicies, mutatingPolicyStrategy],
  [mutatingWebhookConfigurations, webhookStrategy],
  [validatingAdmissionPolicies, validatingPolicyStrategy],
  [validatingWebhookConfigurations, webhookStrategy],
  [deviceClasses, deviceSelectorStrategy],
  [resourceClaims, deviceSelectorStrategy],
  [resourceClaimTemplates, deviceSelectorStrategy],
]);

export function strategiesOf(
  kinds: readonly Kind[],
  { clock, config, features }: { readonly clock: Clock; readonly config: ServerConfig; readonly features: Features },
): Strategy[] {
  const ipFamilies = config.serviceCidr.split(",").map(familyOf);
  const { allowLoopbackEndpoints } = config;
  const context = () => ({ now: clock.now(), allowLoopbackEndpoints, ipFamilies, features });
  const isServed = (info: ResourceInfo) => kinds.some((kind) => kind.info === info);
  return kinds.map((kind) => {
    const { info, prefix, fields, storedAs } = kind;
    const form = storedAs && { info: storedAs.kind.info, read: storedAs.read, write: storedAs.write };
    const cache = new ResourceCache(storedResource(info, prefix, fields, form));
    const versions = kinds.filter((it) => it.info.group === info.group && it.info.resource === info.resource);
    const strategy = kindStrategy(kind, { cache, versions, context, features, isServed });
    return withValidationRatcheting(withServerRules.get(info)?.(strategy, clock) ?? strategy);
  });
}
