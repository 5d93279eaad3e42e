import { isRecord, type Json } from "../../../api/json_value.ts";

/** An error with the HTTP status and error type that Elasticsearch clients expect. */
export class ElasticsearchError extends Error {
  override readonly name = "ElasticsearchError";
  readonly status: number;
  readonly type: string;

  constructor(status: number, type: string, reason: string) {
    super(reason.slice(0, 500));
    this.status = status;
    this.type = type;
  }

  get body() {
    const cause = { type: this.type, reason: this.message };
    return { error: { root_cause: [cause], ...cause }, status: this.status };
  }
}

export function illegalArgument(reason: string): ElasticsearchError {
  return new ElasticsearchError(400, "illegal_argument_exception", reason);
}

export function parsingError(reason: string): ElasticsearchError {
  return new ElasticsearchError(400, "parsing_exception", reason);
}

/** Returns a thrown ElasticsearchError as a value, for batch items that fail individually. */
export function resultOrError<T>(work: () => T): T | ElasticsearchError {
  try {
    return work();
  } catch (error) {
    if (error instanceof ElasticsearchError) return error;
    throw error;
  }
}

/** @param known the allowed keys, space-separated. Ignoring an unknown key would silently give wrong results. */
export function expectObject(value: unknown, what: string, known?: string): Json {
  if (!isRecord(value)) throw parsingError(`[${what}] must be an object`);
  const other = known && Object.keys(value).find((key) => !known.split(" ").includes(key));
  if (other !== undefined) throw parsingError(`[${what}] does not support [${other}]`);
  return value;
}

export function parseObject(text: string, what: string): Json {
  try {
    return expectObject(JSON.parse(text), what);
  } catch (error) {
    throw error instanceof SyntaxError ? parsingError(`[${what}] is not JSON: ${error.message}`) : error;
  }
}

export function expectSingleEntry(value: unknown, what: string): [string, unknown] {
  const [first, second] = Object.entries(expectObject(value, what));
  if (first === undefined || second !== undefined) throw parsingError(`[${what}] must have exactly one key`);
  return first;
}

export function expectString(value: unknown, what: string): string {
  if (["string", "number", "boolean"].includes(typeof value)) return String(value);
  throw parsingError(`[${what}] must be a string, a number or a boolean`);
}

export function expectCount(value: unknown, what: string): number {
  const text = expectString(value, what);
  if (!/^\d{1,15}$/.test(text)) throw illegalArgument(`[${what}] must be a whole number, not [${text}]`);
  return Number(text);
}

export function oneOf<const T extends string>(value: unknown, what: string, choices: readonly T[]): T {
  const text = expectString(value, what).toLowerCase();
  const found = choices.find((each) => each === text);
  if (found === undefined) throw illegalArgument(`[${what}] must be one of [${choices.join(", ")}], not [${text}]`);
  return found;
}

/** Wraps a single value in an array, since Elasticsearch accepts either. */
export function toArray(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : value === undefined ? [] : [value];
}
