/** Describes a namespace, and the quotas and limit ranges that its description includes. */
import type { LimitRange, Namespace, ResourceQuota } from "../../../../../api/gen/types.ts";
import { formatQuantity, parseQuantity } from "../../../../../api/quantity.ts";
import { limitRanges, resourceQuotas } from "../../../../../api/resources.ts";
import { sortedEntries } from "../output/json.ts";
import { targetOf } from "../selection.ts";
import type { KubectlSession } from "../session.ts";
import { header, indented, labelsAndAnnotations, type Lines, names, notModelled } from "./layout.ts";

function quotaRows({ status }: ResourceQuota): string[] {
  return sortedEntries(status?.hard).map(([name, hard]) => {
    const used = { ...parseQuantity(status?.used?.[name] ?? "0"), format: parseQuantity(hard).format };
    return `${name}\t${formatQuantity(used)}\t${hard}`;
  });
}

function limitTable(ranges: readonly LimitRange[]): string[] {
  const rows = ranges.flatMap(({ spec }) => spec?.limits ?? []).flatMap((limit) => {
    const columns = [limit.min, limit.max, limit.defaultRequest, limit.default, limit.maxLimitRequestRatio];
    const resources = new Set(columns.flatMap((column) => Object.keys(column ?? {})).sort());
    return [...resources].map((name) =>
      [limit.type, name, ...columns.map((column) => column?.[name] ?? "-")].join("\t")
    );
  });
  return [
    ...header("Type", "Resource", "Min", "Max", "Default Request", "Default Limit", "Max Limit/Request Ratio"),
    ...rows,
  ];
}

export function describeQuota(quota: ResourceQuota): Lines {
  return [names(quota), notModelled(quota.spec, "scopes"), header("Resource", "Used", "Hard"), quotaRows(quota)];
}

export function describeLimitRange(range: LimitRange): Lines {
  return [names(range), limitTable([range])];
}

export async function describeNamespace(object: Namespace, { client }: KubectlSession): Promise<Lines> {
  const namespace = targetOf(object).name;
  const { items: quotas } = await client.list<ResourceQuota>(resourceQuotas, { namespace });
  const { items: ranges } = await client.list<LimitRange>(limitRanges, { namespace });
  return [
    names(object),
    labelsAndAnnotations(object),
    `Status:\t${object.status?.phase}`,
    notModelled(object.status, "conditions"),
    quotas.length === 0 ? "\nNo resource quota." : "\nResource Quotas",
    quotas.map((each) =>
      indented(
        `Name:\t${each.metadata?.name}`,
        notModelled(each.spec, "scopes"),
        "Resource\tUsed\tHard",
        "--------\t---\t---",
        quotaRows(each),
      )
    ),
    ranges.length === 0
      ? "\nNo LimitRange resource."
      : ["\nResource Limits", limitTable(ranges).map((row) => ` ${row}`)],
  ];
}
