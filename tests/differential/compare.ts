import { stringifyWithBigints } from "../../api/codec/json.ts";
import { asRecord, getPath, isRecord, sortKeys } from "../../api/json_value.ts";
import type { Category } from "./categories.ts";
import type { ApiResponse } from "./servers.ts";

export interface Difference {
  readonly category: Category;
  readonly detail: string;
}

export function compareResponses(theirs: ApiResponse, ours: ApiResponse): Difference[] {
  if (theirs.code !== ours.code) {
    return [{ category: codeCategory(theirs.code, ours.code), detail: both(summary(theirs), summary(ours)) }];
  }
  const warnings = compareSets("warnings", theirs.warnings, ours.warnings);
  if (theirs.code < 400) return [...compareValues(theirs.body, ours.body), ...warnings];
  return [...compareErrors(theirs.body, ours.body), ...warnings];
}

function codeCategory(theirs: number, ours: number): Category {
  if (ours === 500) return "panic";
  if (theirs >= 400 && ours < 400) return "accepted";
  return theirs < 400 && ours >= 400 ? "refused" : "code";
}

export const separator = " <there | here> ";

function both(theirs: string, ours: string): string {
  return theirs + separator + ours;
}

function summary({ code, body }: ApiResponse): string {
  if (code < 400) return `${code}`;
  const causes = causesOf(body);
  if (causes.length > 0) return `${code} ${causes.map(({ field, message }) => `${field}: ${message}`).join("; ")}`;
  return `${code} ${mask(String(getPath(body, "message") ?? body))}`;
}

function causesOf(status: unknown): { field: string; reason: string; message: string }[] {
  const causes = getPath(status, "details", "causes");
  return (Array.isArray(causes) ? causes : []).map(({ field = "", reason = "", message = "" }) => (
    { field, reason, message: mask(message) }
  ));
}

/** The order of causes is not compared: Go's depends on the iteration of maps. */
function compareErrors(theirs: unknown, ours: unknown): Difference[] {
  const their = causesOf(theirs);
  const our = causesOf(ours);
  if (their.length === 0 && our.length === 0) {
    return compareValues(theirs, ours).map(({ detail }) => ({ category: "message", detail }));
  }
  const identity = ({ field, reason }: { field: string; reason: string }) => `${field} ${reason}`;
  const theirFields = new Set(their.map(identity));
  const ourFields = new Set(our.map(identity));
  // A cause is either missing on the other side, or there in other words.
  const texts = (causes: typeof their, shared: boolean) =>
    causes.filter((cause) => shared === (theirFields.has(identity(cause)) && ourFields.has(identity(cause))))
      .map(({ field, message }) => `${field}: ${message}`);
  const head = (status: unknown) => ({
    reason: getPath(status, "reason"),
    details: { ...asRecord(getPath(status, "details")), causes: [] },
  });
  return [
    ...compareSets("causes", texts(their, false), texts(our, false)),
    ...compareSets("message", texts(their, true), texts(our, true)),
    ...compareValues(head(theirs), head(ours)).map(({ detail }): Difference => ({ category: "message", detail })),
  ];
}

function compareSets(category: Category, theirs: readonly string[], ours: readonly string[]): Difference[] {
  const their = new Set(theirs.map(mask));
  const our = new Set(ours.map(mask));
  const missing = [...their.difference(our)];
  const extra = [...our.difference(their)];
  if (missing.length + extra.length === 0) return [];
  return [{ category, detail: both(missing.join("; ") || "nothing", extra.join("; ") || "nothing") }];
}

/** Replaces what differs between any two runs: UIDs, the present time, allocated addresses, generated names and Go pointers. */
export function mask(text: string): string {
  return text
    .replace(/[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}/g, "UID")
    .replace(
      /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g,
      (time) => Date.parse(time) > Date.UTC(2025, 0) && Date.parse(time) <= Date.now() ? "NOW" : time,
    )
    .replace(/\b10\.96\.(0\.0\b|[1-9]\d*\.\d+)/g, "CLUSTER-IP")
    .replace(/\bfd00:96::[0-9a-f]{3,4}\b/g, "CLUSTER-IPV6")
    .replace(/:3[0-2]\d{3}\//g, ":NODE-PORT/")
    .replace(/\(0x[0-9a-f]{8,}\)/g, "(POINTER)")
    .replace(/selfType\d+/g, "selfType")
    .replace(/X509SHA256=[0-9a-f]{64}/g, "FINGERPRINT")
    .replace(/(kube-api-access-|generated-)[a-z0-9]{5}/g, "$1RANDOM");
}

/** Every place at which two JSON values differ, after masking. */
export function compareValues(theirs: unknown, ours: unknown, path = ""): Difference[] {
  if (theirs === ours) return [];
  if (path.endsWith("managedFields") && Array.isArray(theirs) && Array.isArray(ours)) {
    return compareValues(byManager(theirs), byManager(ours), path);
  }
  if (/^status\.(nonR|r)esourceRules$/.test(path) && Array.isArray(theirs) && Array.isArray(ours)) {
    // The rules of a SelfSubjectRulesReview come in the order of a Go map.
    const [their, our] = [theirs, ours].map((rules) => rules.map((rule) => JSON.stringify(sortKeys(rule))).sort());
    return compareValues(their, our, `${path}.sorted`);
  }
  if (isRecord(theirs) && isRecord(ours)) {
    return [...new Set([...Object.keys(theirs), ...Object.keys(ours)])]
      .flatMap((key) => compareValues(theirs[key], ours[key], path === "" ? key : `${path}.${key}`));
  }
  if (Array.isArray(theirs) && Array.isArray(ours) && theirs.length === ours.length) {
    return theirs.flatMap((item, i) => compareValues(item, ours[i], `${path}[${i}]`));
  }
  const [their = "", our = ""] = [theirs, ours].map((value) =>
    value === undefined ? "absent" : mask(stringifyWithBigints(value))
  );
  if (their === our || (isAssigned(path, theirs) && isAssigned(path, ours))) return [];
  return [{ category: valueCategory(path, theirs, ours), detail: `${path}: ${both(their, our)}` }];
}

/** Values that each server picks for itself. In a dry run, kube-apiserver makes up node ports just above the range. */
function isAssigned(path: string, value: unknown): boolean {
  if (/(^|\.)(resourceVersion|continue|columnDefinitions\[\d+\]\.description)$/.test(path)) {
    return typeof value === "string" && value !== "";
  }
  if (/clusterIP(s\[\d\])?$/.test(path)) return typeof value === "string" && value.startsWith("10.96.");
  return /[nN]odePort$/.test(path) && typeof value === "number" && value >= 30_000 && value < 33_000;
}

/** Entries are sorted by time, which is not the same on both sides. */
function byManager(entries: readonly unknown[]): Record<string, unknown> {
  const groups = Map.groupBy(
    entries.map(asRecord),
    ({ manager, operation, subresource = "" }) => `${manager}/${operation}/${subresource}`,
  );
  // A manager has an entry for each API version in which it has updated the object.
  return Object.fromEntries(
    [...groups].flatMap(([key, group]) =>
      group.map((entry) => [group.length === 1 ? key : `${entry["apiVersion"]}/${key}`, entry])
    ),
  );
}

function valueCategory(path: string, theirs: unknown, ours: unknown): Category {
  if (path.includes("managedFields")) return "managedFields";
  if (/^(rows|columnDefinitions)/.test(path)) return "table";
  return isZero(theirs) && isZero(ours) ? "zeros" : "object";
}

function isZero(value: unknown): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return isRecord(value) ? Object.values(value).every(isZero) : !value || value === "0";
}
