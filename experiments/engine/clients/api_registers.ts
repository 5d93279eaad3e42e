import { errorMessage } from "../../../base/errors.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { configMaps } from "../../../api/resources.ts";
import { ApiError, TransportError } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import type { KnownValue, LiveRegisterAction, OperationResult, Registers } from "./registers.ts";

/** A ConfigMap used as a register. Its single value identifies the write that produced it. */
export interface Register extends KubeObject {
  data?: { value?: string };
}

/** Implements registers as ConfigMaps in one namespace, using resourceVersion for conditional writes. */
export function apiRegisters(client: RestClient, namespace: string): Registers {
  return {
    async perform(key, action, known) {
      try {
        const object = await perform(client, namespace, key, action, known);
        const version = object?.metadata?.resourceVersion ?? null;
        if (object === null || version === null) return { kind: "done", known: null, version };
        return { kind: "done", known: { value: object.data?.value ?? "", version }, version };
      } catch (cause) {
        return resultOfError(cause, action);
      }
    },
  };
}

/** Performs the action and returns the resulting object, or null if there is none. */
async function perform(
  client: RestClient,
  namespace: string,
  name: string,
  action: LiveRegisterAction,
  known: KnownValue | null,
): Promise<Register | null> {
  switch (action.kind) {
    case "get":
      return await client.get<Register>(configMaps, name, namespace).catch((error) => {
        if (error instanceof ApiError && error.code === 404) return null;
        throw error;
      });
    case "create":
      return await client.create<Register>(configMaps, {
        metadata: { name, namespace },
        data: { value: action.value },
      });
    case "put": // an update without a resourceVersion is unconditional
      return await client.update<Register>(configMaps, {
        metadata: { name, namespace },
        data: { value: action.value },
      });
    case "swap":
      return await client.update<Register>(configMaps, {
        metadata: { name, namespace, resourceVersion: known?.version ?? "" },
        data: { value: action.value },
      });
    case "delete":
      await client.delete(configMaps, name, namespace, { preconditions: { resourceVersion: known?.version ?? "" } });
      return null;
  }
}

/** Classifies an error. For a write, 404 and 409 mean that the condition failed; otherwise the outcome is unknown. */
function resultOfError(cause: unknown, action: LiveRegisterAction): OperationResult {
  if (cause instanceof ApiError && action.kind !== "get" && (cause.code === 404 || cause.code === 409)) {
    return { kind: "refused", missing: cause.code === 404 };
  }
  return { kind: "unknown", error: errorTextOf(cause) };
}

/** Returns a text that is the same for all requests that failed in the same way. */
export function errorTextOf(cause: unknown): string {
  if (cause instanceof ApiError) return `${cause.code} ${cause.reason}`;
  return cause instanceof TransportError ? `connection failed (${cause.outcome})` : errorMessage(cause);
}
