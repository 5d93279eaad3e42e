import { errorMessage } from "../../../base/errors.ts";
import { isRecord } from "../../../base/json.ts";
import {
  type Comparison,
  epermAction,
  seccompActions,
  type SeccompCondition,
  SeccompError,
  type SeccompProfile,
  type SeccompRule,
  type SeccompScope,
} from "./profile.ts";
import type { Abi } from "../../syscalls/table.ts";

type Fields = Readonly<Record<string, unknown>>;

/**
 * Parses a seccomp profile in the JSON format of OCI runtimes and Docker. Unknown system calls are not an error,
 * because profiles are written for many kernels and architectures.
 * @throws {SeccompError} with the name of the invalid field
 */
export function readSeccompProfile(text: string): SeccompProfile {
  const root = fieldsOf(parse(text), "the profile");
  const defaultErrno = errnoOf(root.defaultErrnoRet, "defaultErrnoRet");
  return {
    defaultAction: actionOf(root.defaultAction, defaultErrno, "defaultAction"),
    abis: abisOf(root),
    rules: listOf(root.syscalls, "syscalls").flatMap((each, index) => rulesOf(each, `syscalls[${index}]`)),
  };
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text, exactInteger);
  } catch (error) {
    throw new SeccompError(`It is not JSON: ${errorMessage(error)}`, {
      cause: error,
    });
  }
}

/** Revives large integers as bigints, because arguments have 64 bits, which a JavaScript number cannot hold. */
function exactInteger(_key: string, value: unknown, context?: { source?: string }): unknown {
  const source = context?.source ?? "";
  return typeof value === "number" && !Number.isSafeInteger(value) && /^\d+$/.test(source) ? BigInt(source) : value;
}

function fieldsOf(value: unknown, where: string): Fields {
  if (isRecord(value)) return value;
  throw new SeccompError(`${where} must be an object`);
}

function listOf(value: unknown, where: string): readonly unknown[] {
  if (value === undefined || value === null) return [];
  if (Array.isArray(value)) return value;
  throw new SeccompError(`${where} must be a list`);
}

function namesOf(value: unknown, where: string): string[] {
  return listOf(value, where).map((each) => {
    if (typeof each === "string") return each;
    throw new SeccompError(`${where} must contain only strings`);
  });
}

function errnoOf(value: unknown, where: string): number | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= 0xffff) return value;
  throw new SeccompError(`${where} must be a number from 0 to 65535`);
}

const plainActions: Readonly<Record<string, number>> = {
  SCMP_ACT_ALLOW: seccompActions.allow,
  SCMP_ACT_LOG: seccompActions.log,
  SCMP_ACT_TRAP: seccompActions.trap,
  SCMP_ACT_KILL: seccompActions.killThread,
  SCMP_ACT_KILL_THREAD: seccompActions.killThread,
  SCMP_ACT_KILL_PROCESS: seccompActions.killProcess,
};

function actionOf(value: unknown, errno: number | undefined, where: string): number {
  if (value === "SCMP_ACT_ERRNO") return errno === undefined ? epermAction : seccompActions.errno | errno;
  if (value === "SCMP_ACT_TRACE") return seccompActions.trace + (errno ?? 1);
  if (value === "SCMP_ACT_NOTIFY") {
    throw new SeccompError(`${where} is SCMP_ACT_NOTIFY, which needs a seccomp agent: that is not supported`);
  }
  const action = typeof value === "string" && Object.hasOwn(plainActions, value) ? plainActions[value] : undefined;
  if (action !== undefined) return action;
  throw new SeccompError(`${where} must be an action like SCMP_ACT_ERRNO, not ${formatValue(value)}`);
}

/** Returns the additional ABIs, from OCI's `architectures` and the sub-architectures in Docker's `archMap`. */
function abisOf(root: Fields): Abi[] {
  const names = namesOf(root.architectures, "architectures");
  for (const [index, value] of listOf(root.archMap, "archMap").entries()) {
    const entry = fieldsOf(value, `archMap[${index}]`);
    names.push(...namesOf(entry.subArchitectures, `archMap[${index}].subArchitectures`));
  }
  const abis: Abi[] = [];
  if (names.includes("SCMP_ARCH_X86")) abis.push("i386");
  if (names.includes("SCMP_ARCH_ARM")) abis.push("arm");
  return abis;
}

function rulesOf(value: unknown, where: string): SeccompRule[] {
  const fields = fieldsOf(value, where);
  const names = [...namesOf(fields.names, `${where}.names`), ...typeof fields.name === "string" ? [fields.name] : []];
  if (names.length === 0) throw new SeccompError(`${where} names no system call`);
  const conditions = listOf(fields.args, `${where}.args`).map((each, index) => {
    return conditionOf(each, `${where}.args[${index}]`);
  });
  const rule = {
    names,
    action: actionOf(fields.action, errnoOf(fields.errnoRet, `${where}.errnoRet`), `${where}.action`),
    ...isRecord(fields.includes) ? { includes: scopeOf(fields.includes, `${where}.includes`) } : {},
    ...isRecord(fields.excludes) ? { excludes: scopeOf(fields.excludes, `${where}.excludes`) } : {},
  };
  // Conditions are ANDed, but if two test the same argument, all are ORed. runc reads them so, and profiles rely on it.
  const isRepeated = new Set(conditions.map(({ index }) => index)).size < conditions.length;
  return isRepeated ? conditions.map((each) => ({ ...rule, conditions: [each] })) : [{ ...rule, conditions }];
}

function conditionOf(value: unknown, where: string): SeccompCondition {
  const { index, op, value: first, valueTwo } = fieldsOf(value, where);
  if (typeof index !== "number" || !Number.isInteger(index) || index < 0 || index > 5) {
    throw new SeccompError(`${where}.index must be a number from 0 to 5`);
  }
  return {
    index,
    op: comparisonOf(op, `${where}.op`),
    value: wordOf(first, `${where}.value`),
    valueTwo: wordOf(valueTwo, `${where}.valueTwo`),
  };
}

const comparisons: readonly Comparison[] = ["NE", "LT", "LE", "EQ", "GE", "GT", "MASKED_EQ"];

function comparisonOf(value: unknown, where: string): Comparison {
  const found = comparisons.find((each) => value === `SCMP_CMP_${each}`);
  if (found !== undefined) return found;
  throw new SeccompError(`${where} must be a comparison like SCMP_CMP_EQ, not ${formatValue(value)}`);
}

function wordOf(value: unknown, where: string): bigint {
  if (value === undefined || value === null) return 0n;
  const word = typeof value === "bigint" ? value : Number.isSafeInteger(value) ? BigInt(Number(value)) : -1n;
  if (word >= 0n && word < 1n << 64n) return word;
  throw new SeccompError(`${where} must be a whole number of at most 64 bits`);
}

function scopeOf(fields: Fields, where: string): SeccompScope {
  const { minKernel } = fields;
  return {
    capabilities: namesOf(fields.caps, `${where}.caps`).map((each) => each.replace(/^CAP_/, "")),
    architectures: namesOf(fields.arches, `${where}.arches`),
    ...minKernel === undefined || minKernel === null ? {} : { minKernel: versionOf(minKernel, `${where}.minKernel`) },
  };
}

function versionOf(value: unknown, where: string): [number, number] {
  const match = /^(\d{1,4})\.(\d{1,4})$/.exec(typeof value === "string" ? value : "");
  if (match === null) throw new SeccompError(`${where} must be a version like "4.8", not ${formatValue(value)}`);
  return [Number(match[1]), Number(match[2])];
}

function formatValue(value: unknown): string {
  return typeof value === "string" ? JSON.stringify(value.slice(0, 64)) : typeof value;
}
