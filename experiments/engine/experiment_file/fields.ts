/** The fields of experiment files, defined as flags are, so that the reader and the JSON schema share them. */
import { object, parsed, type Shape } from "../../../base/validation/shapes.ts";
import {
  normalizeToAscii,
  parseBoolean,
  parseIntegerBetween,
  trimSpaceAndQuotes,
  ValueError,
} from "../../../base/values/mod.ts";
import type { ConfigReader, DocumentNode, FieldHandler } from "../../../cluster/compat/config/mod.ts";
import { parseFaultDuration } from "../../../cluster/host/faults/mod.ts";
import { type Flag, type Flags, injectableStoreBugs, type ParsedValue } from "../../../cluster/model/mod.ts";
import {
  duration,
  parseFlagValue,
  parseFraction,
  parseObjectName,
  parseWholeNumber,
} from "../../../cluster/options/portable.ts";
import { rateMax } from "../clients/limits.ts";
import { controlPlaneLoad, defaultContainerTimes, maxRetries } from "../limits.ts";

export const experimentFormat = { apiVersion: "sauropod.dev/v1alpha1", kind: "Experiment" } as const;

export type FieldValues<F extends Flags> = {
  readonly [Name in keyof F]: F[Name] extends { value: string }
    ? ParsedValue<F[Name]> | (F[Name] extends { default: string | number } | { required: true } ? never : undefined)
    : boolean;
};

/** Reads a mapping of flags. @param others the handlers of further fields @returns undefined after any problem */
export function readFields<const F extends Flags>(
  reader: ConfigReader,
  tree: DocumentNode,
  fields: F,
  others: Readonly<Record<string, FieldHandler>> = {},
): FieldValues<F> | undefined {
  const required: Record<string, Shape> = {};
  const optional: Record<string, Shape> = {};
  const defaults: Record<string, unknown> = {};
  for (const [name, flag] of Object.entries<Flag>(fields)) {
    (flag.required ? required : optional)[name] = parsed((text) => parseFlagValue(flag, text));
    defaults[name] = flag.value ? flag.default : false;
  }
  for (const [name, handler] of Object.entries(others)) optional[name] = (each) => void handler(each);
  const given = object(required, optional)(tree, reader);
  // The cast is safe, because each value came from its field's parser.
  return given && { ...defaults, ...given } as FieldValues<F>;
}

/** Parses `200`, `200rps` or `200/s`. */
export function parseRate(text: string): number {
  const rate = Number(/^(\d+(?:\.\d+)?)\s*(?:rps|\/s)?$/i.exec(normalizeToAscii(text))?.[1]);
  if (rate >= 1 && rate <= rateMax) return rate;
  throw new ValueError(`Not a rate such as 50rps, from 1 to ${rateMax}.`);
}

/** Parses a share, which unlike that of a fault may be 0. */
function parseLimitShare(text: string): number {
  const plain = normalizeToAscii(text);
  if (/^0+([.,]0*)? ?%?$/.test(plain)) return 0;
  // A bare 1 could mean one request, 1 % or all of them.
  if (plain === "1") throw new ValueError("Not a share such as 1% or 0.01.");
  return parseFraction(plain);
}

/** Parses a request's path or host, which must not be able to add a header. */
function parseHeaderText(pattern: RegExp, example: string): (text: string) => string {
  return (text) => {
    const value = trimSpaceAndQuotes(text).toWellFormed().replace(/[^\x21-\x7e]+/g, encodeURIComponent);
    if (pattern.test(value)) return value;
    throw new ValueError(`Not like ${example}.`);
  };
}

export const namespaceField = {
  value: "<name>",
  help: "namespace of the object",
  parse: parseObjectName,
  default: "default",
} as const satisfies Flag;

const paceFields = {
  name: { value: "<name>", help: "name in the report", parse: trimSpaceAndQuotes },
  rate: { value: "<rate>", help: "requests per second", parse: parseRate, default: 50 },
  timeout: { value: "<duration>", help: "a slower request fails", parse: parseFaultDuration, default: 1_000 },
} as const satisfies Flags;

function parseMethod(text: string): string {
  const method = trimSpaceAndQuotes(text).toUpperCase();
  if (/^[A-Z-]+$/.test(method) && method !== "CONNECT") return method;
  throw new ValueError("Not a method such as GET or POST.");
}

const fromField = {
  value: "<target>",
  help: "node or zone in which the client runs",
  parse: trimSpaceAndQuotes,
} as const satisfies Flag;

const requestFields = {
  ...paceFields,
  namespace: namespaceField,
  path: { value: "<path>", help: "path of the request", parse: parseHeaderText(/^\//, "/healthz") },
  host: { value: "<host>", help: "Host header", parse: parseHeaderText(/^[\w.:-]+$/, "shop.example") },
  keepAlive: { help: "reuse connections" },
  method: { value: "<method>", help: "by default GET, or POST with a body", parse: parseMethod },
  body: { value: "<text>", help: "body of the request", parse: (text: string) => text },
  ca: { value: "<file>", help: "verify the server's certificate against these", parse: (text: string) => text },
  retries: {
    value: "<n>",
    help: "times that a failed request is sent again",
    parse: (text: string) => parseIntegerBetween(text, 0, maxRetries),
    default: 0,
  },
  from: fromField,
} as const satisfies Flags;

function named(help: string) {
  return { value: "<name>", help, parse: parseObjectName, required: true } as const satisfies Flag;
}

function rated(help: string) {
  const parse = (text: string) => /^(true|yes)$/i.test(text.trim()) ? undefined : parseRate(text);
  return { value: "<rate>", help: `${help}: true, or the rate`, parse } as const satisfies Flag;
}

function parseWindow(text: string): number {
  const ms = duration(text);
  if (ms < 1_000 || ms > 60_000) throw new ValueError("Must be from 1s to 1m.");
  return ms;
}

export const subjectFields = {
  kind: {
    value: "<kind>",
    help: "a whole cluster, only its store, etcd in the store's place, or a cluster on three machines",
    choices: ["cluster", "store", "etcd", "machines"],
    default: "cluster",
  },
  losesPageCache: { help: "a killed member of the store loses what it had not synced, as in a power failure" },
  bug: { value: "<bug>", help: "disable one safety rule of the store", choices: injectableStoreBugs },
} as const satisfies Flags;

/** The fields of each kind of traffic. */
export const trafficFields = {
  service: {
    service: named("Service to send requests to"),
    port: { value: "<port>", help: "number or name of its port; by default the first", parse: trimSpaceAndQuotes },
    protocol: {
      value: "<protocol>",
      help: "tcp only opens a connection",
      choices: ["http", "https", "tcp"],
      default: "http",
    },
    via: {
      value: "<way>",
      help: "model clients on every node, or a load balancer, which follow traffic policies and topology hints",
      choices: ["nodes", "load-balancer"],
    },
    ...requestFields,
  },
  ingress: {
    ingress: named("Ingress to send requests to"),
    protocol: { value: "<protocol>", help: "https uses port 443", choices: ["http", "https"], default: "http" },
    ...requestFields,
  },
  pod: {
    name: paceFields.name,
    namespace: namespaceField,
    from: fromField,
    database: {
      value: "<object>",
      help: "workload, Service or pod that the client depends on, if its connections do not show that",
      parse: trimSpaceAndQuotes,
    },
    check: { value: "<check>", help: "check the reads and writes that the client prints", choices: ["registers"] },
  },
  lease: { lease: named("Lease whose holder must be renewing it"), namespace: namespaceField, ...paceFields },
  workload: {
    workload: {
      value: "<workload>",
      help: "workload whose pods must be ready",
      parse: trimSpaceAndQuotes,
      required: true,
    },
    ready: { value: "<n>", help: "ready pods that it needs; by default all", parse: parseWholeNumber },
    namespace: namespaceField,
    ...paceFields,
  },
  api: {
    api: rated("read, write and watch ConfigMaps, and check the history"),
    probe: {
      value: "<kind>",
      help: "also create pods or ReplicaSets, and time the scheduler or the controller manager",
      choices: ["bind", "reconcile"],
    },
    ...paceFields,
  },
  controlPlane: {
    controlPlane: rated("probe writes, reads, watches, scheduling and reconciling, beside a load as that of api"),
    ...paceFields,
    rate: { ...paceFields.rate, help: "requests per second of the load", default: controlPlaneLoad },
  },
  controller: {
    controller: {
      value: "<file>",
      help: "run the controller that this file describes, as a further probe beside those of controlPlane",
      parse: (text: string) => text,
      required: true,
    },
  },
  store: {
    store: rated("read, write and watch keys of the store, and check the history"),
    window: {
      value: "<duration>",
      help: "check the history in windows of this length, so that memory stays level",
      parse: parseWindow,
    },
    ...paceFields,
  },
} as const satisfies Record<string, Flags>;

/** Returns the limit on violations. */
function parseLinearizable(text: string): 0 {
  if (parseBoolean(text)) return 0;
  throw new ValueError("Must be true. Without check: registers, the reads are not judged.");
}

export const expectFields = {
  outage: { value: "<duration>", help: "longest time from the first failed request to the last", parse: duration },
  outageSum: { value: "<duration>", help: "largest sum of the lengths of all outages", parse: duration },
  gap: { value: "<duration>", help: "longest time without a successful request", parse: duration },
  failed: { value: "<share>", help: "largest share of failed requests", parse: parseLimitShare },
  p99: { value: "<duration>", help: "largest 99th percentile of the latency", parse: duration },
  lost: { value: "<n>", help: "most acknowledged writes that a client pod may miss", parse: parseWholeNumber },
  linearizable: {
    value: "<true>",
    help: "one order must explain what the clients with check: registers saw",
    parse: parseLinearizable,
  },
} as const satisfies Flags;

function parseContainerTime(text: string): number {
  const ms = duration(text);
  if (ms > 3_600_000) throw new ValueError("Must be at most 1h.");
  return ms;
}

export const containerFields = {
  start: {
    value: "<duration>",
    help: "time until a simulated container serves",
    parse: parseContainerTime,
    default: defaultContainerTimes.startMs,
  },
  stop: {
    value: "<duration>",
    help: "time that it serves after SIGTERM",
    parse: parseContainerTime,
    default: defaultContainerTimes.stopMs,
  },
} as const satisfies Flags;
