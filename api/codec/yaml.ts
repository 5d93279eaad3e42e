/** Parses YAML as Kubernetes does: with YAML 1.1 scalars (`yes` is true), but timestamps stay strings. */
import {
  type AliasEvent,
  dump,
  DUMP_SCHEMA,
  type Event,
  EVENT_ID,
  floatCoreTag,
  floatYaml11Tag,
  getScalarValue,
  intCoreTag,
  intYaml11Tag,
  parseEvents,
  SCALAR_STYLE,
  type ScalarEvent,
  YAMLException,
} from "js-yaml";
import { quote } from "../go_text.ts";
import { isRecord, setOwnProperty } from "../json_value.ts";
import { codecLimits } from "./limits.ts";
import { indentFlowNodes } from "./yaml_indentation.ts";
import { plainScalar, taggedScalar } from "./yaml_scalars.ts";

export class YamlSyntaxError extends Error {
  override readonly name = "YamlSyntaxError";
}

export interface ParsedYaml {
  /** Integers beyond 2^53 - 1 are bigint. */
  readonly value: unknown;
  /** One message per duplicate key, such as `line 3: key "a" already set in map`. The last value wins. */
  readonly duplicates: readonly string[];
}

/** Parses a single document, in time that is linear in its size. @throws YamlSyntaxError */
export function parseYaml(text: string): ParsedYaml {
  const parse = (source: string) =>
    new ValueBuilder(source, parseEvents(source, { maxDepth: codecLimits.depthMax })).build();
  try {
    try {
      return parse(text);
    } catch (error) {
      if (!(error instanceof YAMLException) || error.reason !== "deficient indentation") throw error;
      return parse(indentFlowNodes(text.replace(/^\ufeff/, "").replace(/\r\n?/g, "\n")));
    }
  } catch (cause) {
    if (!(cause instanceof YAMLException)) throw cause;
    throw new YamlSyntaxError(`yaml: line ${(cause.mark?.line ?? 0) + 1}: ${cause.reason}`, { cause });
  }
}

/** Builds JSON values from the parser's events. An alias becomes a copy, so no two values share an object. */
class ValueBuilder {
  readonly #text: string;
  readonly #events: readonly Event[];
  readonly #duplicates: string[] = [];
  /** The index of the latest event that defined each anchor. */
  readonly #anchors = new Map<string, number>();
  /** An alias keeps its first target, even if the anchor is redefined before the alias is expanded again. */
  readonly #targets = new Map<AliasEvent, number>();
  #lineEnds: readonly number[] | undefined;
  #at = 1;
  #aliasDepth = 0;
  #nodes = 0;
  #aliasedNodes = 0;
  #aliasedCharacters = 0;
  #mergedKeys = 0;

  constructor(text: string, events: readonly Event[]) {
    this.#text = text;
    this.#events = events;
  }

  build(): ParsedYaml {
    const value = this.#events.length === 0 ? null : this.#value(0);
    if (this.#events[this.#at + 1] !== undefined) throw new YamlSyntaxError("yaml: found more than one document");
    return { value, duplicates: this.#duplicates };
  }

  #value(depth: number): unknown {
    const event = this.#events[this.#at++];
    if (event === undefined || !("anchorStart" in event)) return null;
    if (depth > codecLimits.depthMax) throw new YamlSyntaxError("yaml: exceeded max depth");
    this.#count(event);
    if (event.type === EVENT_ID.ALIAS) return this.#expand(event, depth);
    if (event.anchorStart >= 0 && this.#aliasDepth === 0) {
      this.#anchors.set(this.#text.slice(event.anchorStart, event.anchorEnd), this.#at - 1);
    }
    if (event.type === EVENT_ID.SCALAR) return this.#scalar(event);
    if (event.type === EVENT_ID.MAPPING) return this.#mapping(depth + 1);
    const list: unknown[] = [];
    while (!this.#endOfCollection()) list.push(this.#value(depth + 1));
    return list;
  }

  #endOfCollection(): boolean {
    if (this.#events[this.#at]?.type !== EVENT_ID.POP) return false;
    this.#at++;
    return true;
  }

  /** Applies go-yaml's limit on the share of nodes from aliases: 99% up to 400,000 nodes, falling to 10% at 4,000,000. */
  #count(event: Event): void {
    this.#nodes++;
    if (this.#aliasDepth === 0) return;
    this.#aliasedNodes++;
    if (event.type === EVENT_ID.SCALAR) {
      this.#aliasedCharacters += event.valueEnd - event.valueStart + event.tagEnd - event.tagStart;
    }
    const shareMax = 0.99 - 0.89 * Math.min(1, Math.max(0, (this.#nodes - 400_000) / 3_600_000));
    const hasTooManyNodes = this.#nodes > 1000 && this.#aliasedNodes > this.#nodes * shareMax;
    if (hasTooManyNodes || this.#aliasedCharacters > codecLimits.yamlAddedCharactersMax) {
      throw new YamlSyntaxError("yaml: document contains excessive aliasing");
    }
  }

  #expand(alias: AliasEvent, depth: number): unknown {
    const name = this.#text.slice(alias.anchorStart, alias.anchorEnd);
    const target = this.#targets.get(alias) ?? this.#anchors.get(name);
    if (target === undefined) this.#fail(this.#at - 1, `unknown anchor ${quote(name)} referenced`);
    this.#targets.set(alias, target);
    const next = this.#at;
    this.#at = target;
    this.#aliasDepth++;
    const value = this.#value(depth + 1);
    this.#aliasDepth--;
    this.#at = next;
    return value;
  }

  #scalar(event: ScalarEvent): unknown {
    const source = getScalarValue(this.#text, event);
    const tag = event.tagStart < 0 ? undefined : this.#text.slice(event.tagStart, event.tagEnd);
    if (tag === undefined && event.style !== SCALAR_STYLE.PLAIN) return source;
    const value = tag === undefined ? plainScalar(source) : taggedScalar(source, tag);
    if (value === undefined) this.#fail(this.#at - 1, `cannot decode ${quote(source)} as a ${tag}`);
    if (typeof value === "number" && !Number.isFinite(value)) this.#fail(this.#at - 1, `JSON has no value ${source}`);
    return value;
  }

  #mapping(depth: number): Record<string, unknown> {
    const object: Record<string, unknown> = {};
    while (!this.#endOfCollection()) {
      const keyAt = this.#at;
      const keyEvent = this.#events[keyAt];
      const key = this.#value(depth);
      if (typeof key === "object") this.#fail(keyAt, "a key must be a string, a number or a boolean");
      const valueAt = this.#at;
      const value = this.#value(depth);
      if (key !== "<<" || keyEvent?.type !== EVENT_ID.SCALAR || keyEvent.style !== SCALAR_STYLE.PLAIN) {
        this.#set(object, String(key), value, valueAt);
        continue;
      }
      // As in go-yaml, a merge replaces the keys before it, and the first map of a list wins.
      for (const merged of [value].flat().reverse()) {
        if (!isRecord(merged)) this.#fail(keyAt, "map merge requires map or sequence of maps as the value");
        const entries = Object.entries(merged);
        this.#mergedKeys += entries.length;
        if (this.#mergedKeys > this.#nodes * 2 + codecLimits.yamlMergedKeysSlack) {
          this.#fail(keyAt, "document contains excessive merging");
        }
        for (const [name, item] of entries) setOwnProperty(object, name, item);
      }
    }
    return object;
  }

  #set(object: Record<string, unknown>, key: string, value: unknown, index: number): void {
    if (Object.hasOwn(object, key) && this.#duplicates.length < codecLimits.strictErrorsMax) {
      this.#duplicates.push(`line ${this.#lineOf(index)}: key ${quote(key)} already set in map`);
    }
    setOwnProperty(object, key, value);
  }

  #fail(index: number, reason: string): never {
    throw new YamlSyntaxError(`yaml: line ${this.#lineOf(index)}: ${reason}`);
  }

  /** An empty scalar has no position, so it gets the line of the nearest event before it. */
  #lineOf(index: number): number {
    let offset = -1;
    for (let i = index; i >= 0 && offset < 0; i--) offset = offsetOf(this.#events[i]);
    this.#lineEnds ??= Array.from(this.#text.matchAll(/\r\n?|\n/g), (match) => match.index);
    return this.#lineEnds.findLastIndex((end) => end < offset) + 2;
  }
}

function offsetOf(event: Event | undefined): number {
  if (event === undefined) return -1;
  if (event.type === EVENT_ID.SCALAR) return event.valueStart;
  return "start" in event ? event.start : "anchorStart" in event ? event.anchorStart : -1;
}

/** The writer also takes bigints. It quotes every string that YAML 1.1, YAML 1.2 or Kubernetes reads as another type. */
const writerSchema = DUMP_SCHEMA.withTags({
  ...intCoreTag,
  implicitFirstChars: null,
  identify: (value: unknown) => typeof value === "bigint" || intCoreTag.identify(value),
  represent: String,
  checkPattern: (source: string) =>
    intCoreTag.checkPattern(source) || intYaml11Tag.checkPattern(source) || isNumberOnlyInGo(source),
});

/** Go reads more spellings as numbers than either version of YAML does, such as `0X1f` and `1_0e3`. */
function isNumberOnlyInGo(source: string): boolean {
  return ["number", "bigint"].includes(typeof plainScalar(source)) &&
    !floatCoreTag.checkPattern(source) && !floatYaml11Tag.checkPattern(source);
}

export function encodeYaml(value: unknown, { indentsLists = true } = {}): string {
  return dump(value, {
    schema: writerSchema,
    lineWidth: -1,
    noRefs: true,
    quoteStyle: "double",
    seqNoIndent: !indentsLists,
  });
}
