import { SelectorError } from "../api/labels.ts";
import type { KubeObject } from "../api/meta.ts";
import { QuantityError } from "../api/quantity.ts";
import type { ResourceInfo } from "../api/resources.ts";
import { BugError } from "../base/assert.ts";
import type { Log } from "../platform/mod.ts";
import { keyOf } from "./cache.ts";
import { type EventRecorder, referenceTo } from "./events.ts";

const unexpected = [TypeError, RangeError, SyntaxError, URIError, BugError, SelectorError, QuantityError];

/**
 * Returns true for an error caused by an invalid object or a bug, and false for a failed request.
 * @example
 * ```ts
 * isUnexpected(new TypeError("spec is undefined")); // true
 * ```
 */
export function isUnexpected(error: unknown): boolean {
  return unexpected.some((type) => error instanceof type);
}

/**
 * Logs an exception thrown while processing an object, and records a Warning Event for that object.
 * @example
 * ```ts
 * import type { EventRecorder } from "sauropod/client";
 * import { createNodePlatform } from "sauropod/node";
 * import { pods } from "sauropod/resources";
 * declare const recorder: EventRecorder, error: unknown;
 * const { log } = createNodePlatform({ component: "mine" });
 * reportFailure({ log, recorder }, pods, { metadata: { namespace: "default", name: "web" } }, error);
 * ```
 */
export function reportFailure(
  { log, recorder }: { readonly log: Log; readonly recorder: EventRecorder },
  info: ResourceInfo,
  object: Readonly<KubeObject>,
  error: unknown,
): void {
  log.error("cannot process an object", { kind: info.kind, key: keyOf(object), error: stackOf(error) });
  // Recording an Event about an Event could fail in the same way and loop forever.
  if (info.kind === "Event") return;
  recorder.event(referenceTo(info, object), "Warning", "ProcessingFailed", `The object may be invalid: ${error}`);
}

/**
 * Returns an error with its stack as text, for a log.
 * @example
 * ```ts
 * stackOf(new Error("failed")); // "Error: failed\n    at ..."
 * ```
 */
export function stackOf(error: unknown): string {
  return error instanceof Error ? error.stack ?? String(error) : String(error);
}
