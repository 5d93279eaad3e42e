/** One thing that happened in a cluster, for its time line. */
export interface TimelineEvent {
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly kind: TimelineEventKind;
  /** The component that logged it, or the source of the Event. */
  readonly source: string;
  readonly says: string;
}

/** From what is worth a look to what is most: where a picture has room for one, it is the last. */
export const timelineEventKinds = ["change", "event", "election", "warning", "fault", "restart"] as const;
export type TimelineEventKind = typeof timelineEventKinds[number];

type Fields = Readonly<Record<string, unknown>>;

interface Story {
  readonly kind: TimelineEventKind;
  /** Null: this one is not worth telling. */
  readonly tell: (fields: Fields) => string | null;
}

/** Lines of the logs that tell of more than a warning, or would not be told otherwise, by their message. */
const stories: Readonly<Record<string, Story>> = {
  "component ended, restarting": {
    kind: "restart",
    tell: ({ signal, code, ranMs }) => `ended by ${signal ?? `exit code ${code}`} after ${Number(ranMs) / 1000} s`,
  },
  "component is ready": { kind: "change", tell: () => "is ready" },
  "faults changed": {
    kind: "fault",
    tell: ({ faults }) =>
      Array.isArray(faults) && faults.length > 0 ? `broken on purpose: ${faults.join("; ")}` : "all faults healed",
  },
  // Every member tells who leads, and every client: the leader's own word is enough.
  "role changed": {
    kind: "election",
    tell: ({ role, term }) => role === "leader" ? `leads the store in term ${term}` : null,
  },
  "became leader": { kind: "election", tell: ({ lease }) => `leads by the Lease ${lease}` },
  "stopped leading": { kind: "election", tell: ({ lease }) => `no longer leads by the Lease ${lease}` },
  "members changed": { kind: "change", tell: ({ voters }) => `the store's members are ${voters}` },
  "apiserver is healthy": { kind: "change", tell: ({ address }) => `the apiserver at ${address} is healthy` },
  "apiserver is not healthy": { kind: "warning", tell: ({ address }) => `the apiserver at ${address} is not healthy` },
  "certificates renewed": { kind: "change", tell: ({ count }) => `${count} certificates renewed` },
};

/** @param line of a component's log; null: nothing worth telling, or no line of JSON at all */
export function readLogLine(line: string): TimelineEvent | null {
  // Most lines are neither; reading their JSON would take most of the time.
  const message = /"msg":"([^"\\]*)"/.exec(line)?.[1] ?? "";
  const story = Object.hasOwn(stories, message) ? stories[message] : undefined;
  if (story === undefined && !/"level":"(warn|error)"/.test(line)) return null;
  const fields = parseRecord(line);
  if (fields === null) return null;
  const { time, level: _, component, msg, repeats, ...rest } = fields;
  const at = Date.parse(String(time));
  if (Number.isNaN(at)) return null;
  const says = story === undefined ? `${msg}${wordsOf(rest)}` : story.tell(fields);
  if (says === null) return null;
  const times = repeats === undefined ? "" : ` (repeats: ${repeats})`;
  return { at, kind: story?.kind ?? "warning", source: String(component), says: says + times };
}

function wordsOf(fields: Fields): string {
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
