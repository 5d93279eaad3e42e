/** Asks the apiserver whether it accepts a CRD, and whether one CRD accepts a custom resource. */
import { versionInfo } from "../../../api/custom_resources.ts";
import type { CustomResourceDefinition as Definition } from "../../../api/gen/types.ts";
import { clone } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import type { Status } from "../../../api/status.ts";
import { decodeNestedSchemas } from "../../../apiserver/crd/nested_schemas.ts";
import type { InMemoryApiServer } from "./in_memory_apiserver.ts";
import { errorTypesOf, invalidFieldsOf } from "./refusal_text.ts";

export interface CustomCheck {
  /** The reason why the API refuses to create the resource for any client. */
  readonly error?: string | undefined;
  /** Whether the error comes from admission and not from the CRD, so that an update may pass. */
  readonly isDenial?: true;
  /** The paths of the fields that only some clients get past the API: unknown ones, and nulls that they leave out. */
  readonly doubtfulFields: readonly string[];
}

type Version = Definition["spec"]["versions"][number];

/** Returns the version in which a CRD serves a resource of its kind, if it does. */
export function servedVersionOf({ spec }: Definition, { apiVersion }: KubeObject): Version | undefined {
  return spec.versions.find(({ name, served }) => served && apiVersion === `${spec.group}/${name}`);
}

/** A manifest may have a status with empty names, which the API ignores. */
export function infoOfVersion({ spec }: Definition, version: Version): ResourceInfo {
  return versionInfo({ spec }, version);
}

/** Returns a copy whose nested schemas are as the API stores them. */
export function withDecodedSchemas(given: Definition): Definition {
  const definition = clone(given);
  for (const { schema } of definition.spec.versions) {
    if (schema?.openAPIV3Schema !== undefined) decodeNestedSchemas(schema.openAPIV3Schema);
  }
  return definition;
}

export class CustomChecks {
  readonly #server: InMemoryApiServer;
  readonly #serving = new Map<Version, Definition>();

  constructor(server: InMemoryApiServer) {
    this.#server = server;
  }

  /** Returns why the API refuses a CRD. @param old the cluster's CRD, which it updates */
  async definitionError(given: Definition, old: Definition | undefined): Promise<string | undefined> {
    const { refusal } = await (old === undefined ? this.#server.create(given) : this.#server.update(given, old));
    return refusal && (schemaErrorOf(refusal) ?? refusal.message);
  }

  async check(given: KubeObject, definition: Definition): Promise<CustomCheck> {
    const version = servedVersionOf(definition, given);
    if (version === undefined) return { error: `its CRD does not serve ${given.apiVersion}`, doubtfulFields: [] };
    await this.#server.hold([this.#serving.getOrInsertComputed(version, () => servingOnly(version, definition))]);
    const { refusal, unknownFields } = await this.#server.create(given);
    if (refusal?.reason === "BadRequest") return { error: "its metadata cannot be decoded", doubtfulFields: [] };
    if (refusal !== undefined) {
      const error = schemaErrorOf(refusal);
      return {
        error: error ?? refusal.message,
        ...error === undefined && { isDenial: true },
        doubtfulFields: unknownFields,
      };
    }
    // Server-side apply, which Helm 4 uses, keeps the nulls that other requests lose.
    const applied = await this.#server.create(given, { keepsNulls: true });
    const nulls = applied.refusal === undefined ? [] : checkedFieldsOf(applied.refusal);
    return { error: undefined, doubtfulFields: [...unknownFields, ...nulls.map(({ field = "" }) => field)] };
  }
}

/** Returns an established CRD that stores this version, so that no conversion is needed. */
function servingOnly(version: Version, { metadata, spec }: Definition): Definition {
  // With any other status, the server would first rewrite the CRD, which may be large.
  const conditions = [
    { type: "NamesAccepted", status: "True", reason: "NoConflicts", message: "no conflicts found" },
    { type: "Established", status: "True" },
  ];
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: metadata?.name ?? "" },
    spec: { ...spec, versions: [{ ...version, storage: true }], conversion: { strategy: "None" } },
    status: { acceptedNames: spec.names, conditions },
  };
}

/** An error without a field may only say that the CEL rules were skipped. */
function checkedFieldsOf(refusal: Status) {
  return invalidFieldsOf(refusal).filter(({ field, message = "" }) =>
    field !== "<nil>" || !/not checked/.test(message)
  );
}

function schemaErrorOf(refusal: Status): string | undefined {
  return errorTypesOf(checkedFieldsOf(refusal));
}
