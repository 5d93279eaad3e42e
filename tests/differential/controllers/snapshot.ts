/** A scenario's objects and Events, without what differs between any two runs of Kubernetes itself. */
import { X509Certificate } from "node:crypto";
import { compareStrings } from "../../../api/go_text.ts";
import { getPath, isRecord, text } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { compareValues, type Difference, mask } from "../compare.ts";
import type { Scope } from "./observer.ts";

export interface Snapshot {
  /** The objects by `Kind/name`. A generated name ends in `*`, and objects that share it are sorted by content. */
  readonly objects: ReadonlyMap<string, readonly unknown[]>;
  /** `Event Kind/name Type Reason (source): message` */
  readonly events: ReadonlySet<string>;
  /** Names of the `rewordings` that were applied. */
  readonly reworded: ReadonlySet<string>;
}

/** Lists whose order depends on timing or on hashes. */
const unordered = new Set([
  "conditions",
  "subsets",
  "addresses",
  "notReadyAddresses",
  "endpoints",
  "ports",
  "reservedFor",
  "taints",
]);
/** Keys whose base64 values each cluster makes for itself. */
const credentials = new Set(["ca.crt", "token"]);

/**
 * Parts of kube-controller-manager's and kube-scheduler's messages that we knowingly word otherwise. Each is reported as
 * a difference of its own, so that the rest of the message is still compared.
 */
const rewordings: Readonly<Record<string, (text: string) => string>> = {
  "remark about claims": (text) =>
    text.replace(/(no new claims to deallocate|still not schedulable), /, "").replace(
      /(0\/(\d+) nodes are available: .*)\. not found$/,
      "$1. preemption: 0/$2 nodes are available: $2 Preemption is not helpful for scheduling.",
    ),
};

interface Context {
  readonly hashes: Scope["hashes"];
  /** Null on our side, whose words stay as they are. */
  readonly reworded: Set<string> | null;
}

export function snapshotOf(scope: Scope, side: "kubernetes" | "sauropod"): Snapshot {
  const context = { hashes: scope.hashes, reworded: side === "kubernetes" ? new Set<string>() : null };
  const objects = new Map<string, unknown[]>();
  for (const [key, { apiVersion: _, ...object }] of scope.objects) {
    const masked = maskText(key, context);
    objects.set(masked, sorted([...objects.get(masked) ?? [], maskValue(object, "", context)]));
  }
  const events = new Set(scope.events.values().map((event) => maskText(describe(event), context)));
  return { objects, events, reworded: context.reworded ?? new Set() };
}

function describe(event: KubeObject): string {
  const field = (...path: string[]) => text(getPath(event, ...path));
  const source = field("source", "component") || field("reportingComponent");
  return `Event ${field("involvedObject", "kind")}/${field("involvedObject", "name")} ${field("type")} ` +
    `${field("reason")} (${source}): ${field("message").replace("(combined from similar events): ", "")}`;
}

function maskText(value: string, { hashes, reworded }: Context): string {
  let masked = mask(value);
  for (const [hash, placeholder] of hashes) masked = masked.replaceAll(hash, placeholder);
  for (const [name, reword] of reworded === null ? [] : Object.entries(rewordings)) {
    if (reword(masked) !== masked) reworded?.add(name);
    masked = reword(masked);
  }
  return masked
    .replace(/a{200,}/g, "LONG")
    .replace(/(?<="(web|LONG)-)[bcdf4-9]{6,10}(?=")/g, "HASH")
    .replace(/^X509SHA256=.*/, "FINGERPRINT")
    .replace(/-[bcdfghjklmnpqrstvwxz2456789]{5}\b/g, "-*")
    .replace(/\bs\d+\b/g, "ns")
    .replace(/^\d{4}-\d\d-\d\dT[\d:.]+Z$|^NOW$/, "TIME")
    .replace(/\b198\.18\.\d+\.\d+/g, "POD-IP")
    .replace(/^10\.96\.\d+\.\d+$/, "CLUSTER-IP");
}

function maskValue(value: unknown, key: string, context: Context): unknown {
  if (typeof value === "string") {
    if (key === "certificate") return describeCertificate(value);
    if (key === "ca.crt" && value.length < 100) return value;
    return key === "resourceVersion" || credentials.has(key) ? "PRESENT" : maskText(value, context);
  }
  if (Array.isArray(value)) {
    const items = value.map((item) => maskValue(item, "", context));
    return unordered.has(key) ? sorted(items) : items;
  }
  if (!isRecord(value)) return value;
  const names = Object.keys(value).sort(byTypeFirst);
  return Object.fromEntries(names.map((name) => [maskText(name, context), maskValue(value[name], name, context)]));
}

/** So that conditions sort by their type. */
function byTypeFirst(a: string, b: string): number {
  return Number(b === "type") - Number(a === "type") || compareStrings(a, b);
}

/** Zeros do not count, since one side may write what the other omits. */
function sorted(items: unknown[]): unknown[] {
  const textOf = (item: unknown) => JSON.stringify(item, (_, value) => value || undefined) ?? "";
  return items.sort((a, b) => compareStrings(textOf(a), textOf(b)));
}

function describeCertificate(base64: string): unknown {
  const { subject, subjectAltName, keyUsage, ca, validFrom, validTo } = new X509Certificate(atob(base64));
  const minutes = Math.round((Date.parse(validTo) - Date.parse(validFrom)) / 60_000);
  return { subject, subjectAltName, keyUsage, ca, minutes };
}

export function compareSnapshots(theirs: Snapshot, ours: Snapshot): Difference[] {
  const both = (subject: string, their: unknown, our: unknown): Difference => (
    { category: "object", detail: `${subject}: ${their} <there | here> ${our}` }
  );
  return [
    ...[...theirs.reworded].map((name) => both("wording", name, "none")),
    ...[...new Set([...theirs.objects.keys(), ...ours.objects.keys()])].flatMap((key) => {
      const their = theirs.objects.get(key) ?? [];
      const our = ours.objects.get(key) ?? [];
      if (their.length !== our.length) return [both(`${key} count`, their.length, our.length)];
      return their.flatMap((object, i) => compareValues(object, our[i], key));
    }),
    ...[...theirs.events.difference(ours.events)].map((event) => both(event, "recorded", "absent")),
    ...[...ours.events.difference(theirs.events)].map((event) => both(event, "absent", "recorded")),
  ];
}
