import type { Pod } from "../../../api/gen/types.ts";
import { asRecord, type Json } from "../../../api/json_value.ts";
import { utf8 } from "../../../base/bytes.ts";
import { crc32c } from "../../../base/crc32c.ts";
import { lineFieldsMax, lineLengthMax } from "../limits.ts";
import type { Entry, SourceMetadata } from "../types.ts";
import { withoutTerminalCodes } from "./words.ts";

/** Returns a container's log metadata, with the field names of Fluent Bit and Fluentd that existing dashboards use. */
export function containerLogMetadata(
  { metadata, spec }: Readonly<Pod>,
  container: { name: string; image?: string },
): SourceMetadata {
  const { namespace = "", name = "", uid, labels = {} } = metadata ?? {};
  const node = spec?.nodeName ?? "";
  const kubernetes = {
    namespace_name: namespace,
    pod_name: name,
    pod_id: uid,
    container_name: container.name,
    container_image: container.image,
    host: node,
    labels: withoutDots(Object.entries(labels)),
  };
  return {
    prefix: "logstash",
    fields: { kubernetes },
    labels: { namespace, pod: name, container: container.name, node },
  };
}

const stamp = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d) /;

/**
 * Parses one `pods/log?timestamps=true` response. A line's ID derives from its container, timestamp, position among
 * lines with that timestamp, and text, so it does not depend on chunking or on `sinceTime`.
 */
export class ContainerLog {
  readonly #origin: SourceMetadata;
  readonly #idPrefix: string;
  #partialLine = "";
  /** Whether the buffered text continues a line that was too long. */
  #isContinuation = false;
  #stamp = "";
  #secondMs = NaN;
  #nanos = 0;

  /** @param key the pod's uid and the container's name */
  constructor(key: string, origin: SourceMetadata) {
    this.#origin = origin;
    this.#idPrefix = key.slice(0, 8) + checksum(key);
  }

  push(text: string): Entry[] {
    const entries: Entry[] = [];
    const all = this.#partialLine + text;
    for (let at = 0;;) {
      const newlineIndex = all.indexOf("\n", at);
      const isLong = (newlineIndex < 0 ? all.length : newlineIndex) - at > lineLengthMax;
      if (newlineIndex < 0 && !isLong) {
        this.#partialLine = all.slice(at);
        return entries;
      }
      // Do not split a surrogate pair.
      const end = isLong
        ? at + lineLengthMax - ((all.codePointAt(at + lineLengthMax - 1) ?? 0) > 0xffff ? 1 : 0)
        : newlineIndex;
      const entry = this.#entryOf(all.slice(at, end));
      if (entry !== null) entries.push(entry);
      this.#isContinuation = isLong;
      at = isLong ? end : end + 1;
    }
  }

  /** Flushes the last line, which may lack a newline. */
  end(): Entry[] {
    return this.#partialLine === "" ? [] : this.push("\n");
  }

  #entryOf(line: string): Entry | null {
    if (this.#isContinuation || (this.#stamp !== "" && line.startsWith(this.#stamp))) this.#nanos++;
    else {
      const [whole = "", second, fraction = "", zone] = stamp.exec(line) ?? [];
      this.#stamp = whole;
      this.#secondMs = Date.parse(`${second}${zone}`);
      this.#nanos = Number(fraction.padEnd(9, "0"));
    }
    // Skip lines without a timestamp: they are kubelet messages, such as an error about a missing file.
    if (Number.isNaN(this.#secondMs)) return null;
    const text = line.slice(this.#isContinuation ? 0 : this.#stamp.length, line.endsWith("\r") ? -1 : undefined);
    const timeMs = this.#secondMs + Math.floor(this.#nanos / 1e6);
    const nanos = this.#nanos % 1e6;
    // The time comes first, so that new IDs are adjacent in the store's index.
    const id = `${timeMs.toString(36)}${this.#idPrefix}-${nanos.toString(36)}-${checksum(text)}`;
    return { id, timeMs, nanos, text, fields: fieldsOf(text), origin: this.#origin };
  }
}

export function checksum(text: string): string {
  return crc32c(utf8(text)).toString(36);
}

/** Maps level names, klog letters, and pino and Bunyan numbers to a canonical level. */
const levels = new Map(
  [
    "trace 10",
    "debug 20",
    "info notice i 30",
    "warn warning w 40",
    "error err e 50",
    "fatal panic crit critical emerg f 60",
  ]
    .map((each) => each.split(" ")).flatMap((names) => names.map((name) => [name, names[0]])),
);
const levelInText =
  /^([IWEF])\d{4} |\b(?:level|lvl|severity)="?(\w+)|\b(TRACE|DEBUG|INFO|NOTICE|WARN(?:ING)?|ERROR|FATAL|PANIC|CRITICAL)\b|\[([a-z]{4,7})\]|^(\w{4,7}):/g;

function fieldsOf(message: string): Json {
  const shown = withoutTerminalCodes(message);
  const json = shown.startsWith("{") ? tryJson(shown) : {};
  // Convert values to strings, so that two programs cannot conflict over a field's type.
  const scalarEntries = Object.entries(json).filter(([key, value]) => key !== "" && typeof value !== "object")
    .map(([key, value]) => [key, String(value)] as const);
  if (scalarEntries.length > 0) {
    const level = scalarEntries.find(([key]) => /^((log\.)?level|lvl|severity)$/.test(key))?.[1] ?? "";
    return {
      message,
      level: levels.get(withoutTerminalCodes(level).toLowerCase()),
      json: withoutDots(scalarEntries.slice(0, lineFieldsMax)),
    };
  }
  const levelMatches = shown.slice(0, 120).matchAll(levelInText).map((found) =>
    levels.get(found.slice(1).join("").toLowerCase())
  );
  return { message, level: levelMatches.find((level) => level !== undefined) };
}

function tryJson(text: string): Json {
  try {
    return asRecord(JSON.parse(text));
  } catch {
    return {};
  }
}

/** Replaces dots in keys, or Elasticsearch would map `app` as a value and `app.kubernetes.io/name` as an object. */
function withoutDots(entries: readonly (readonly [string, string])[]): Json {
  return Object.fromEntries(entries.map(([key, value]) => [key.replaceAll(".", "_"), value]));
}
