/** JSON patch, RFC 6902. */
import { formatUnquotedValue, quote, stringifyWithBigints } from "../go_text.ts";
import { patchDecodeError, PatchError } from "./errors.ts";
import { patchLimits } from "./limits.ts";
import { clone, equalJson, isRecord, setOwnProperty } from "../json_value.ts";

type Operation =
  | { readonly op: "add" | "replace" | "test"; readonly path: string; readonly value: unknown }
  | { readonly op: "remove"; readonly path: string }
  | { readonly op: "move" | "copy"; readonly path: string; readonly from: string };

/** Checks the form of a patch. @throws PatchError */
export function readJsonPatch(patch: unknown): readonly Operation[] {
  if (patch === null) return [];
  if (!Array.isArray(patch)) throw patchDecodeError(patch, "value of type []handlers.jsonPatchOp");
  if (patch.length > patchLimits.operationsMax) {
    throw new PatchError(
      "too-large",
      `The allowed maximum operations in a JSON patch is ${patchLimits.operationsMax}, got ${patch.length}`,
    );
  }
  return patch.map(readOperation);
}

function readOperation(raw: unknown): Operation {
  if (raw === null) throw new PatchError("inapplicable", "an operation is null");
  if (!isRecord(raw)) throw patchDecodeError(raw, "value of type handlers.jsonPatchOp");
  for (const name of ["op", "path", "from"]) {
    if (typeof (raw[name] ?? "") !== "string") {
      throw patchDecodeError(raw[name], `struct field jsonPatchOp.${name} of type string`);
    }
  }
  const { op, path, from } = raw;
  if (typeof path !== "string") throw new PatchError("inapplicable", "operation is missing path");
  switch (op) {
    case "add":
    case "replace":
    case "test":
      // A missing value is treated as null, as in upstream's library.
      return { op, path, value: Object.hasOwn(raw, "value") ? raw.value : null };
    case "remove":
      return { op, path };
    case "move":
    case "copy":
      if (typeof from !== "string") {
        throw new PatchError("inapplicable", `${op} operation is missing from`);
      }
      return { op, path, from };
    default:
      throw new PatchError("inapplicable", `Unexpected kind: ${formatUnquotedValue(op)}`);
  }
}

/** Applies the patch to a copy of `document`. @throws PatchError */
export function applyJsonPatch(document: unknown, patch: unknown): unknown {
  const operations = readJsonPatch(patch);
  let root = clone(document);
  let copiedBytes = 0;
  for (const operation of operations) {
    switch (operation.op) {
      case "add":
        root = put(root, operation.path, clone(operation.value), "add");
        break;
      case "replace":
        // Like upstream's library, and unlike RFC 6902, add a missing member. CSI sidecars rely on this.
        root = put(root, operation.path, clone(operation.value), "replace");
        break;
      case "test":
        if (!equalJson(lookup(root, operation.path), operation.value)) {
          throw new PatchError("inapplicable", `testing value ${operation.path} failed: test failed`);
        }
        break;
      case "remove":
        root = remove(root, operation.path, "remove");
        break;
      case "copy": {
        // Like upstream's library, and unlike RFC 6902, copy a missing member as null.
        const isMember = operation.from !== "" && isRecord(parentOf(root, operation.from, "copy").parent);
        const value = isMember ? lookup(root, operation.from) : find(root, operation.from, "copy");
        copiedBytes += stringifyWithBigints(value)?.length ?? 0;
        if (copiedBytes > patchLimits.copiedBytesMax) {
          throw new PatchError("too-large", `The copies of a JSON patch may add ${patchLimits.copiedBytesMax} bytes`);
        }
        root = put(root, operation.path, clone(value), "copy");
        break;
      }
      case "move": {
        const value = find(root, operation.from, "move");
        if (operation.path.startsWith(`${operation.from}/`)) throw missing("move", operation.path);
        root = remove(root, operation.from, "move");
        root = put(root, operation.path, value, "move");
        break;
      }
    }
  }
  return root;
}

function missing(op: string, path: string): PatchError {
  const reason = `doc is missing path: ${quote(path)}: missing value`;
  return new PatchError("inapplicable", `${op} operation does not apply: ${reason}`);
}

function tokens(path: string): string[] | undefined {
  if (path === "") return [];
  if (!path.startsWith("/")) return undefined;
  return path.slice(1).split("/").map((part) => part.replaceAll("~1", "/").replaceAll("~0", "~"));
}

/** Returns the list index for a token, where `-` is the end. The result is negative if the token is invalid. */
function position(list: readonly unknown[], token: string, inserts = false): number {
  if (token === "-") return list.length;
  // Upstream's library extends RFC 6902 with negative indexes: -1 is the last item.
  if (/^-[1-9][0-9]{0,8}$/.test(token)) return list.length + (inserts ? 1 : 0) + Number(token);
  return /^[0-9]{1,9}$/.test(token) ? Number(token) : -1;
}

function child(parent: unknown, token: string): { readonly value: unknown } | undefined {
  if (Array.isArray(parent)) {
    const at = position(parent, token);
    return at >= 0 && at < parent.length ? { value: parent[at] } : undefined;
  }
  if (isRecord(parent) && Object.hasOwn(parent, token)) return { value: parent[token] };
  return undefined;
}

/** Returns the value that a `test` compares, or null if its parent lacks it. @throws PatchError without a parent */
function lookup(root: unknown, path: string): unknown {
  let value = root;
  for (const token of tokens(path) ?? ["\0"]) {
    if (typeof value !== "object" || value === null) {
      throw new PatchError("inapplicable", `test operation does not apply: is missing path: ${path}: missing value`);
    }
    value = child(value, token)?.value ?? null;
  }
  return value;
}

function find(root: unknown, path: string, op: string): unknown {
  let at: { readonly value: unknown } | undefined = { value: root };
  const parts = tokens(path);
  if (parts === undefined) throw missing(op, path);
  for (const token of parts) {
    at = child(at.value, token);
    if (at === undefined) throw missing(op, path);
  }
  return at.value;
}

function parentOf(root: unknown, path: string, op: string): { readonly parent: unknown; readonly last: string } {
  const parts = tokens(path);
  if (parts === undefined) throw missing(op, path);
  const last = parts.pop() as string;
  let parent = root;
  for (const token of parts) {
    const next = child(parent, token);
    if (next === undefined) throw missing(op, path);
    parent = next.value;
  }
  return { parent, last };
}

function put(root: unknown, path: string, value: unknown, op: "add" | "replace" | "copy" | "move"): unknown {
  if (path === "" && op === "replace") return value;
  if (path === "") throw missing(op, path);
  const { parent, last } = parentOf(root, path, op);
  if (Array.isArray(parent)) {
    const at = position(parent, last, op !== "replace");
    if (at < 0 || at > parent.length - (op === "replace" ? 1 : 0)) throw missing(op, path);
    parent.splice(at, op === "replace" ? 1 : 0, value);
  } else if (isRecord(parent)) {
    setOwnProperty(parent, last, value);
  } else {
    throw missing(op, path);
  }
  return root;
}

function remove(root: unknown, path: string, op: "remove" | "move"): unknown {
  if (path === "") throw missing(op, path);
  const { parent, last } = parentOf(root, path, op);
  if (child(parent, last) === undefined) throw missing(op, path);
  if (Array.isArray(parent)) parent.splice(position(parent, last), 1);
  else if (isRecord(parent)) delete parent[last];
  return root;
}
