/** This module defines a namespace's limits: LimitRanges for each object, and ResourceQuotas for all together. */
import { invalid } from "../field_errors.ts";
import type { LimitRange, ResourceQuota } from "../gen/types.ts";
import { asRecord, getPath } from "../json_value.ts";
import { parseQuantity } from "../quantity.ts";
import { limitRanges, resourceQuotas } from "../resources.ts";
import { immutableText } from "../rules/common.ts";
import { setLimitRangeDefaults, validateLimitRange } from "../rules/limit_range.ts";
import { validateQuota, validateQuotaStatus } from "../rules/quota.ts";
import { roundToMilli } from "../rules/resource_lists.ts";
import { age, nameOf, textOrPlaceholder } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

/** @see kubernetes pkg/apis/core/v1/defaults.go SetDefaults_LimitRangeItem, validation.ValidateLimitRange */
export const limitRange = defineKind<LimitRange>(limitRanges, {
  createsOnUpdate: true,
  example: { spec: { limits: [{ type: "Container", default: { cpu: "1" } }] } },
  rules: {
    setDefaults: setLimitRangeDefaults,
    // Unlike all other kinds, a LimitRange may omit its name, which then defaults to its UID.
    prepareForCreate: ({ metadata = {} }) => void (metadata.name ||= metadata.uid ?? ""),
    check: validateLimitRange,
  },
});

export const resourceQuota = defineKind<ResourceQuota>(resourceQuotas, {
  returnsDeleted: true,
  example: { spec: { hard: { pods: "10" } } },
  warnings: ({ spec }, old) => old === null ? requestsAboveLimits(spec?.hard ?? {}) : [],
  rules: {
    setDefaults({ spec, status }) {
      for (const list of [spec?.hard, status?.hard, status?.used]) roundToMilli(list);
    },
    anyGenerateName: true,
    check: validateQuota,
    checkUpdate({ spec }, old) {
      const now = new Set(spec?.scopes);
      const before = new Set(old.spec?.scopes);
      return now.symmetricDifference(before).size === 0 ? [] : [invalid("spec.scopes", spec?.scopes, immutableText)];
    },
    checkStatus: validateQuotaStatus,
  },
  printer: {
    columns: columns("Name", "Request", "Limit", "Age"),
    cells: (it, now) => {
      const hard = asRecord(getPath(it, "status", "hard"));
      const used = asRecord(getPath(it, "status", "used"));
      const share = (isLimit: boolean) =>
        Object.keys(hard).sort().filter((name) => name.startsWith("limits.") === isLimit)
          .map((name) => `${name}: ${textOrPlaceholder(used[name], "0")}/${textOrPlaceholder(hard[name], "0")}`).join(
            ", ",
          );
      return [nameOf(it), share(false), share(true), age(it, now)];
    },
  },
});

function requestsAboveLimits(hard: Readonly<Record<string, string>>): string[] {
  return ["cpu", "memory", "storage", "ephemeral-storage"].flatMap((resource) => {
    const isShort = (resource === "cpu" || resource === "memory") && hard[`requests.${resource}`] === undefined;
    const name = isShort ? resource : `requests.${resource}`;
    const request = hard[name];
    const limit = hard[`limits.${resource}`];
    if (request === undefined || limit === undefined || parseQuantity(request).nanos <= parseQuantity(limit).nanos) {
      return [];
    }
    return [`ResourceQuota ${name} (${request}) should be less than limits.${resource} (${limit})`];
  });
}
