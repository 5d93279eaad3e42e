/** This module has the worst-case cost of each call, with the figures of cel-go 0.26 and Kubernetes's library. */
import type { Overload } from "./signatures.ts";
import type { Type } from "./types.ts";

/** The size assumed for a value without a size limit: the largest uint64. */
export const unboundedSize = 2 ** 64;

export interface Argument {
  readonly type: Type;
  readonly size: number;
  /** The size of a list's items, where a schema gives it. */
  readonly itemSize: number;
  /** The argument's value, if it is a literal. */
  readonly constant: unknown;
}

export interface CallCost {
  readonly cost: number;
  /** The result's size, if it follows from the arguments. */
  readonly size?: number;
}

export function saturatingMultiply(a: number, b: number): number {
  return Math.min(a * b, unboundedSize);
}

/** Returns the cost of scanning text, by default 0.1 per byte. */
function scanCost(size: number, factor = 0.1): number {
  return Math.ceil(size * factor);
}

/** Returns the cost of searching a text for a substring or, with any other function than `contains`, for a regex. */
export function searchCost(name: string, textSize: number, patternSize: number): number {
  return name.endsWith("contains")
    ? saturatingMultiply(scanCost(textSize), scanCost(patternSize))
    : saturatingMultiply(scanCost(textSize + 1), scanCost(patternSize, 0.25));
}

function newListCost(size: number, factor = 1): CallCost {
  return { cost: Math.ceil(size * factor) + 11, size };
}

export function sortCost(size: number, keys: Type | undefined): CallCost {
  return newListCost(saturatingMultiply(size, size), isText(keys) ? 2.1 : 2);
}

function isText(type: Type | undefined): boolean {
  return type?.name === "string" || type?.name === "bytes";
}

function countOr({ constant }: Argument, otherwise: number): number {
  return typeof constant === "bigint" ? Math.max(0, Number(constant)) : otherwise;
}

const absent: Argument = { type: { name: "", params: [] }, size: 0, itemSize: 0, constant: undefined };

/** Returns the worst-case cost of a call, excluding the cost of evaluating its arguments. */
export function callCost(name: string, { params }: Overload, args: readonly Argument[]): CallCost {
  const [a = absent, b = absent, c = absent] = args;
  const [first, second] = params;
  switch (name.replace(/^_\.(?!matches|ip)/, "")) {
    case "_==_":
      if (a.type.name === b.type.name && /^(net|kubernetes)\./.test(a.type.name) && a.type.field === undefined) {
        if (a.type.name === "kubernetes.NamedFormat") return { cost: scanCost(64) };
        return { cost: a.type.name === "kubernetes.URL" && b.size < unboundedSize ? scanCost(b.size) : 1 };
      }
      return { cost: scanCost(Math.min(a.size, b.size)) };
    case "_!=_":
      return { cost: scanCost(Math.min(a.size, b.size)) };
    case "_<_":
    case "_<=_":
    case "_>_":
    case "_>=_":
      return { cost: isText(first) ? scanCost(Math.min(a.size, b.size)) : 1 };
    case "_+_":
      if (isText(first)) return { cost: scanCost(a.size + b.size), size: a.size + b.size };
      return first?.name === "list" ? { cost: 1, size: a.size + b.size } : { cost: 1 };
    case "@in":
      return { cost: second?.name === "list" ? b.size : 1 };
    case "bytes":
      return first?.name === "string" ? { cost: scanCost(a.size), size: saturatingMultiply(a.size, 4) } : { cost: 1 };
    case "string":
      return first?.name === "bytes" ? { cost: scanCost(a.size), size: a.size } : { cost: 1 };
    case "strings.quote":
      return { cost: scanCost(a.size), size: 2 * a.size + 2 };
    case "startsWith":
    case "endsWith":
      return { cost: scanCost(b.size) };
    case "contains":
    case "_.matches":
      return { cost: searchCost(name, a.size, b.size) };
    case "find":
    case "findAll":
      return { cost: searchCost(name, a.size, b.size), size: a.size };
    case "lowerAscii":
    case "upperAscii":
    case "substring":
    case "trim":
    case "url":
    case "jsonpatch.escapeKey":
      return { cost: scanCost(a.size), size: a.size };
    case "format":
    case "ip":
    case "cidr":
    case "quantity":
    case "semver":
    case "isIP":
    case "isCIDR":
    case "isQuantity":
    case "isSemver":
      return { cost: scanCost(a.size) };
    case "ip.isCanonical":
      return { cost: scanCost(a.size, 0.2) };
    case "replace":
      return {
        cost: scanCost(a.size, 0.2),
        size: replacedSize(a.size, typeof b.constant === "string" ? b.size : 0, c.size),
      };
    case "split":
      return { cost: scanCost(a.size, 0.2), size: Number(c.constant) < 0 ? unboundedSize : countOr(c, a.size) };
    case "join": {
      const size = saturatingMultiply(a.size, a.type.name === "list" ? a.itemSize : 0) +
        saturatingMultiply(Math.max(0, a.size - 1), b.size);
      return { cost: scanCost(size), size };
    }
    case "isSorted":
    case "sum":
    case "min":
    case "max":
    case "indexOf":
    case "lastIndexOf":
      if (a.type.name !== "list") return { cost: scanCost(a.size) };
      return { cost: saturatingMultiply(a.size, 1 + (isText(a.type.params[0]) ? scanCost(a.itemSize) : 0)) };
    case "sets.contains":
    case "sets.intersects":
      return { cost: saturatingMultiply(a.size, b.size) + 1 };
    case "sets.equivalent":
      return { cost: 2 * saturatingMultiply(a.size, b.size) + 1 };
    case "slice":
      return newListCost(Math.max(0, countOr(c, a.size) - countOr(b, 0)));
    case "lists.range":
      return newListCost(countOr(a, unboundedSize));
    case "reverse":
      return newListCost(a.size);
    case "flatten":
      return newListCost(a.size, b === absent ? 1 : countOr(b, unboundedSize));
    case "distinct":
      return sortCost(a.size, undefined);
    case "sort":
      return sortCost(a.size, first?.params[0]);
    case "containsIP":
      return { cost: 4 + (isText(second) ? scanCost(b.size) : 0) };
    case "containsCIDR":
      return { cost: 7 + (isText(second) ? scanCost(b.size) : 0) };
    case "validate":
      return { cost: saturatingMultiply(scanCost(b.size), 32) };
    case "fieldSelector":
    case "labelSelector":
      return { cost: scanCost(b.size) + 10 + saturatingMultiply(scanCost(b.size, 0.5), 50) };
    case "check":
      return { cost: 350_000 };
    default:
      return { cost: 1 };
  }
}

/** Returns the maximum result size of a string replace. @param shortest the search string's minimum size */
function replacedSize(size: number, shortest: number, replacement: number): number {
  if (shortest === 0) return saturatingMultiply(size + 1, replacement) + size;
  return replacement <= shortest ? size : saturatingMultiply(Math.ceil(size / shortest), replacement);
}

export const mapCost = 30;
export const listCost = 10;

/** The cost of each macro's expansion: a fixed part, and a per-item part that excludes the body. */
export const loopCosts: Readonly<Record<string, readonly [once: number, each: number]>> = {
  all: [1, 3],
  exists: [1, 4],
  exists_one: [2, 2],
  existsOne: [2, 2],
  filter: [listCost + 1, listCost + 3],
  map: [listCost + 1, listCost + 2],
  transformList: [listCost + 1, listCost + 2],
  sortBy: [2 * listCost + 3, listCost + 2],
  transformMap: [mapCost + 1, 3],
  transformMapEntry: [mapCost + 1, 2],
};
