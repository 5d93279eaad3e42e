import { familyOf } from "../api/service_addresses.ts";
import { type Kind, toCurrentVersion } from "../api/kinds/kind.ts";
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
import type { Features } from "../api/versions/mod.ts";
import type { Clock } from "../platform/mod.ts";
import { deviceSelectorStrategy } from "./admission/device_selectors.ts";
import { mutatingPolicyStrategy, validatingPolicyStrategy, webhookStrategy } from "./admission/expressions.ts";
import type { ServerConfig } from "./config.ts";
import { definitionStrategy } from "./crd/definition_strategy.ts";
import { mandatoryFlowStrategy } from "./flowcontrol/mandatory.ts";
import { kindStrategy } from "./registry/kind_strategy.ts";
import { withValidationRatcheting } from "./registry/ratchet.ts";
import type { Strategy } from "./registry/strategy.ts";
import { type StorageMapping, storedResource } from "./watchcache/cached.ts";
import { ResourceCache } from "./watchcache/resource_cache.ts";

/** Wrappers for kinds whose validation needs server-side code: CEL and mandatory flow control objects. */
const withServerRules: ReadonlyMap<ResourceInfo, (strategy: Strategy, features: Features, clock: Clock) => Strategy> =
  new Map([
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

function storageMappingOf(kind: Kind): StorageMapping | undefined {
  const { info, storedAs, convertEarlier } = kind;
  if (storedAs !== undefined) return { info: storedAs.kind.info, read: storedAs.read, write: storedAs.write };
  return convertEarlier && { info, read: (stored) => toCurrentVersion(kind, stored) };
}

export function strategiesOf(
  kinds: readonly Kind[],
  { clock, config, features }: { readonly clock: Clock; readonly config: ServerConfig; readonly features: Features },
): Strategy[] {
  const ipFamilies = config.serviceCidr.split(",").map(familyOf);
  const { allowLoopbackEndpoints } = config;
  const context = () => ({ now: clock.now(), allowLoopbackEndpoints, ipFamilies, features });
  return kinds.map((kind) => {
    const { info, prefix } = kind;
    const fields = kind.fieldsOf?.(features) ?? kind.fields;
    const cache = new ResourceCache({ ...storedResource(info, prefix, fields, storageMappingOf(kind)), features });
    const versions = kinds.filter((it) => it.info.group === info.group && it.info.resource === info.resource);
    const strategy = { ...kindStrategy(kind, { versions, context, features }), cache };
    return withValidationRatcheting(withServerRules.get(info)?.(strategy, features, clock) ?? strategy);
  });
}
