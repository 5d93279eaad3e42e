export interface Sample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The value, which is always finite. */
  readonly value: number;
  /** Milliseconds since the epoch. */
  readonly atMs: number;
  /** The value only increases until its process restarts. */
  readonly isCounter: boolean;
}

/** Parses text format 0.0.4, skipping malformed lines and non-finite values. @param nowMs the default timestamp */
export function readExposition(text: string, nowMs: number): Sample[] {
  const types = new Map<string, string>();
  const samples: Sample[] = [];
  for (const raw of text.split("\n")) {
    const line = raw.trim();
    const [, family, type = ""] = /^#\s*TYPE\s+(\S+)\s+(\S+)/.exec(line) ?? [];
    if (family !== undefined) types.set(family, type);
    const name = /^[a-zA-Z_:][\w:]*/.exec(line)?.[0];
    if (name === undefined) continue;
    const read = readLabels(line.slice(name.length).trimStart());
    if (read === null) continue;
    const [number = "", time, more] = read.rest.trim().split(/\s+/, 3);
    const value = Number(number);
    const atMs = time === undefined ? nowMs : Number(time);
    if (number === "" || more !== undefined || !Number.isFinite(value) || !(Math.abs(atMs) < 1e14)) continue;
    samples.push({ name, labels: read.labels, value, atMs, isCounter: isCounter(name, types) });
  }
  return samples;
}

function isCounter(name: string, types: ReadonlyMap<string, string>): boolean {
  const type = types.get(name);
  if (type !== undefined && type !== "untyped") return type === "counter";
  const family = types.get(name.replace(/_(sum|count|bucket)$/, ""));
  return name.endsWith("_total") || family === "histogram" || family === "summary";
}

function readLabels(text: string): { labels: Record<string, string>; rest: string } | null {
  if (!text.startsWith("{")) return { labels: {}, rest: text };
  const pairs: [string, string][] = [];
  const pair = /\s*([a-zA-Z_]\w*)\s*=\s*"([^"\\]*(?:\\[^][^"\\]*)*)"\s*,?/y;
  let at = pair.lastIndex = 1;
  for (let found = pair.exec(text); found !== null; found = pair.exec(text)) {
    const [, key = "", value = ""] = found;
    pairs.push([key, value.replace(/\\([^])/g, (_, letter: string) => letter === "n" ? "\n" : letter)]);
    at = pair.lastIndex;
  }
  const rest = text.slice(at).trimStart();
  return rest.startsWith("}") ? { labels: Object.fromEntries(pairs), rest: rest.slice(1) } : null;
}
