import { hasCondition } from "../../api/conditions.ts";
import type { APIService, APIServiceSpec } from "../../api/gen/types.ts";
import type { Json } from "../../api/json_value.ts";

/** A group version served by an extension apiserver, with its last fetched discovery data. */
export interface RemoteVersion {
  readonly group: string;
  readonly version: string;
  readonly groupPriority: number;
  readonly versionPriority: number;
  /** Entries of aggregated discovery. */
  readonly resources: readonly Json[];
  /** False if the server currently fails discovery, so `resources` may be stale. */
  readonly fresh: boolean;
  /** The hash in the URL of the OpenAPI v3 document, or "" if there is no document. */
  readonly openApiHash: string;
  /** The version's part of an OpenAPI v2 document; null if it has none. */
  readonly openApiV2: { readonly paths: Json; readonly definitions: Json } | null;
}

/** The facts about a version that come from the remote server, and not from its APIService. */
export type RemoteDocuments = Pick<RemoteVersion, "resources" | "fresh" | "openApiHash" | "openApiV2">;

export const unknownDocuments: RemoteDocuments = { resources: [], fresh: false, openApiHash: "", openApiV2: null };

export type RemoteSpec = APIServiceSpec & { readonly service: NonNullable<APIServiceSpec["service"]> };

export function remoteSpec(service: APIService | undefined): RemoteSpec | null {
  const spec = service?.spec;
  return spec?.service === undefined ? null : { ...spec, service: spec.service };
}

export function isAvailable(service: APIService): boolean {
  return hasCondition(service, "Available");
}
