/** Checks a write's UID and resourceVersion preconditions against the stored object. */
import { invalid as invalidField } from "../../api/field_errors.ts";
import { quote } from "../../api/go_text.ts";
import type { KubeObject } from "../../api/meta.ts";
import { type ApiError, badRequest, conflict, errorWithoutReason, invalid } from "../../api/status.ts";
import { uint64ParseError } from "../query.ts";
import type { WriteContext } from "./context.ts";
import type { Strategy } from "./strategy.ts";

export interface Preconditions {
  readonly uid?: string | undefined;
  readonly resourceVersion?: string | undefined;
}

interface Mismatch {
  readonly field: "UID" | "ResourceVersion";
  readonly wanted: string;
  readonly actual: string;
}

export function unmetPrecondition(wanted: Preconditions, object: KubeObject): Mismatch | undefined {
  const { uid = "", resourceVersion = "" } = object.metadata ?? {};
  if (wanted.uid !== undefined && wanted.uid !== uid) return { field: "UID", wanted: wanted.uid, actual: uid };
  if (wanted.resourceVersion === undefined || wanted.resourceVersion === resourceVersion) return undefined;
  return { field: "ResourceVersion", wanted: wanted.resourceVersion, actual: resourceVersion };
}

export function mismatchText({ field, wanted, actual }: Mismatch): string {
  return `Precondition failed: ${field} in precondition: ${wanted}, ${field} in object meta: ${actual}`;
}

/** Checks the preconditions of a PUT or binding. @throws ApiError 409 with upstream's storage error text */
export function checkWritePreconditions(
  strategy: Strategy,
  context: WriteContext,
  wanted: Preconditions,
  old: KubeObject,
): void {
  const mismatch = unmetPrecondition(wanted, old);
  if (mismatch === undefined) return;
  const { namespace = "", name = "" } = old.metadata ?? {};
  const key = strategy.cache.keyOf(namespace, name).slice(context.dryRun ? "/registry".length : 0);
  const head = `StorageError: invalid object, Code: 4, Key: ${key}, ResourceVersion: 0, AdditionalErrorMsg`;
  throw conflict(strategy.info, name, `${head}: ${mismatchText(mismatch)}`);
}

/** Parses the object's resourceVersion. @throws ApiError 500, as upstream does, if it is not a number */
export function revisionOf(object: KubeObject): number {
  const version = object.metadata?.resourceVersion ?? "";
  const problem = uint64ParseError(version);
  if (problem !== null) throw errorWithoutReason(problem);
  return Number(version);
}

/** Checks that the request's resourceVersion and UID, if given, match the stored object. */
export function checkVersionAndUid(
  { info, updatesUnconditionally }: Strategy,
  object: KubeObject,
  old: KubeObject,
): void {
  const { name = "", uid: oldUid, resourceVersion } = old.metadata ?? {};
  const revision = revisionOf(object);
  if (revision === 0 && !updatesUnconditionally) {
    const problem = invalidField("metadata.resourceVersion", 0, "must be specified for an update");
    throw invalid({ group: info.group, kind: info.resource }, name, [problem]);
  }
  if (revision !== 0 && revision !== Number(resourceVersion)) throw conflict(info, name);
  // Only a patch can reach this with a different UID; a PUT checks it earlier as a precondition.
  const uid = object.metadata?.uid ?? "";
  if (uid !== "" && uid !== oldUid) {
    throw invalid(info, name, [invalidField("metadata.uid", uid, "field is immutable")]);
  }
}

/** @throws ApiError 400 unless the object has the name of the URL */
export function checkName(object: KubeObject, name: string): void {
  const given = object.metadata?.name ?? "";
  if (given === "") {
    throw badRequest(`the name of the object (${name} based on URL) was undeterminable: name must be provided`);
  }
  if (given !== name) {
    throw badRequest(`the name of the object (${given}) does not match the name on the URL (${name})`);
  }
}

/** Returns a 400 error if the name in the URL can never be valid, or else null. */
export function invalidUrlNameError(name: string): ApiError | null {
  return name.includes("%") ? badRequest(`Name parameter invalid: ${quote(name)}: may not contain '%'`) : null;
}
