/** Parses the query options of create, update and patch requests. */
import type { FieldValidation } from "../api/codec/mod.ts";
import {
  type FieldError,
  forbidden,
  invalid as invalidField,
  notSupported,
  required,
  tooLong,
} from "../api/field_errors.ts";
import { invalid } from "../api/status.ts";
import { utf8 } from "../base/bytes.ts";
import type { Exchange } from "./exchange.ts";
import { parseBooleanParameter } from "./query.ts";

export const applyPatchType = "application/apply-patch+yaml";

/** Longest name of a field manager, in bytes; upstream's FieldManagerMaxLength. */
const managerBytesMax = 128;

const optionsKinds: Readonly<Record<string, string>> = { PUT: "UpdateOptions", PATCH: "PatchOptions" };

export interface WriteOptions {
  readonly dryRun: boolean;
  /** The fieldManager parameter, or else the User-Agent up to its first slash. */
  readonly manager: string;
  readonly fieldValidation: FieldValidation;
  readonly force: boolean;
}

/** @throws ApiError 422 listing every invalid option */
export function writeOptions({ request, url: { searchParams: query } }: Exchange): WriteOptions {
  const manager = query.get("fieldManager") ?? "";
  const dryRun = query.getAll("dryRun");
  const validation = query.get("fieldValidation") || "Warn";
  const isKnown = validation === "Warn" || validation === "Ignore" || validation === "Strict";
  const problems = [
    ...(request.method === "PATCH" ? patchProblems(request.headers.get("content-type") ?? "", query) : []),
    ...managerProblems(manager),
    ...dryRunProblems(dryRun),
    ...(isKnown ? [] : [notSupported("fieldValidation", validation, ["", "Ignore", "Strict", "Warn"])]),
  ];
  if (!isKnown || problems.length > 0) {
    throw invalid({ group: "meta.k8s.io", kind: optionsKinds[request.method] ?? "CreateOptions" }, "", problems);
  }
  return {
    dryRun: dryRun.length > 0,
    manager: manager || agentName(request.headers.get("user-agent") ?? ""),
    fieldValidation: validation,
    force: parseBooleanParameter(query.get("force")),
  };
}

export function dryRunProblems(values: readonly string[]): FieldError[] {
  return values.every((value) => value === "All") ? [] : [notSupported("dryRun", values, ["All"])];
}

export function isApply(contentType: string): boolean {
  return contentType.split(";")[0]?.trim() === applyPatchType;
}

function agentName(userAgent: string): string {
  const [name = ""] = userAgent.split("/");
  return name.replace(/[^\x20-\x7e]/g, "").slice(0, managerBytesMax) || "unknown";
}

function managerProblems(name: string): FieldError[] {
  if (name === "") return [];
  if (utf8(name).length > managerBytesMax) return [tooLong("fieldManager", managerBytesMax)];
  return [...name.matchAll(/(?! )[\p{C}\p{Z}]/gu)].map(({ 0: char, index }) => {
    const code = (char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
    const position = utf8(name.slice(0, index)).length;
    return invalidField("fieldManager", name, `invalid character U+${code} (at position ${position})`);
  });
}

/** Checks that an apply has a `fieldManager` and that other patches do not set `force`. */
function patchProblems(contentType: string, query: URLSearchParams): FieldError[] {
  if (isApply(contentType)) {
    return query.get("fieldManager") ? [] : [required("fieldManager", "is required for apply patch")];
  }
  return query.has("force") ? [forbidden("force", "may not be specified for non-apply patch")] : [];
}
