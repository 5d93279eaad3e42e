export interface TimelineEvent {
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly kind: TimelineEventKind;
  /** The component that logged it, or the source of the Event. */
  readonly source: string;
  readonly says: string;
}

/** The event kinds in ascending severity. If several share a timeline cell, the most severe is drawn. */
export const timelineEventKinds = ["change", "event", "election", "warning", "fault", "restart"] as const;
export type TimelineEventKind = typeof timelineEventKinds[number];

type Fields = Readonly<Record<string, unknown>>;

interface EventFormat {
  readonly kind: TimelineEventKind;
  /** Returns the text to display, or null to omit the event. */
  readonly describe: (fields: Fields) => string | null;
}

/** The log messages that get their own kind and text. Other messages appear only if they are warnings or errors. */
const formatsByMessage: Readonly<Record<string, EventFormat>> = {
  "component ended, restarting": {
    kind: "restart",
    describe: ({ signal, code, ranMs }) => `ended by ${signal ?? `exit code ${code}`} after ${Number(ranMs) / 1000} s`,
  },
  "component is ready": { kind: "change", describe: () => "is ready" },
  "faults changed": {
    kind: "fault",
    describe: ({ faults }) =>
      Array.isArray(faults) && faults.length > 0 ? `broken on purpose: ${faults.join("; ")}` : "all faults healed",
  },
  // Every member logs a leader change, so only the leader's own line is shown.
  "role changed": {
    kind: "election",
    describe: ({ role, term }) => role === "leader" ? `leads the store in term ${term}` : null,
  },
  "became leader": { kind: "election", describe: ({ lease }) => `leads by the Lease ${lease}` },
  "stopped leading": { kind: "election", describe: ({ lease }) => `no longer leads by the Lease ${lease}` },
  "members changed": { kind: "change", describe: ({ voters }) => `the store's members are ${voters}` },
  "apiserver is healthy": { kind: "change", describe: ({ address }) => `the apiserver at ${address} is healthy` },
  "apiserver is not healthy": {
    kind: "warning",
    describe: ({ address }) => `the apiserver at ${address} is not healthy`,
  },
  "certificates renewed": { kind: "change", describe: ({ count }) => `${count} certificates renewed` },
};

/** Converts a component's log line to a timeline event. Returns null if it is irrelevant or not JSON. */
export function timelineEventOfLogLine(line: string): TimelineEvent | null {
  // Most lines are irrelevant, so they are filtered by regular expression before the costly JSON parsing.
  const message = /"msg":"([^"\\]*)"/.exec(line)?.[1] ?? "";
  const format = Object.hasOwn(formatsByMessage, message) ? formatsByMessage[message] : undefined;
  if (format === undefined && !/"level":"(warn|error)"/.test(line)) return null;
  const fields = parseRecord(line);
  if (fields === null) return null;
  const { time, level: _, component, msg, repeats, ...rest } = fields;
  const at = Date.parse(String(time));
  if (Number.isNaN(at)) return null;
  const description = format === undefined ? `${msg}${formatFields(rest)}` : format.describe(fields);
  if (description === null) return null;
  const times = repeats === undefined ? "" : ` (repeats: ${repeats})`;
  return { at, kind: format?.kind ?? "warning", source: String(component), says: description + times };
}

function formatFields(fields: Fields): string {
  const words = Object.entries(fields).map(([name, value]) =>
    `${name}=${typeof value === "string" ? value.split("\n")[0] : JSON.stringify(value)}`
  );
  return words.length === 0 ? "" : ` (${words.join(", ")})`;
}

function parseRecord(line: string): Fields | null {
  try {
    const value: unknown = JSON.parse(line);
    return typeof value === "object" && value !== null ? value as Fields : null;
  } catch {
    return null;
  }
}
