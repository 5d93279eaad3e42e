/** Asks the apiserver whether it accepts a CRD, and whether one CRD accepts a custom resource. */
import { versionInfo } from "../../../api/custom_resources.ts";
import type { CustomResourceDefinition as Definition } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import type { Status } from "../../../api/status.ts";
import type { InMemoryApiServer } from "./in_memory_apiserver.ts";
import { errorTypesOf, invalidFieldsOf } from "./refusal_text.ts";

type Version = Definition["spec"]["versions"][number];

/** Returns the version in which a CRD serves a resource of its kind, if it does. */
export function servedVersionOf({ spec }: Definition, { apiVersion }: KubeObject): Version | undefined {
  return spec.versions.find(({ name, served }) => served && apiVersion === `${spec.group}/${name}`);
}

/** A manifest may have a status with empty names, which the API ignores. */
export function infoOfVersion({ spec }: Definition, version: Version): ResourceInfo {
  return versionInfo({ spec }, version);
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

  /** Returns why the API refuses to create a custom resource. */
  async resourceError(given: KubeObject, definition: Definition): Promise<string | undefined> {
    const version = servedVersionOf(definition, given);
    if (version === undefined) return `its CRD does not serve ${given.apiVersion}`;
    await this.#server.hold([this.#serving.getOrInsertComputed(version, () => servingOnly(version, definition))]);
    const { refusal } = await this.#server.create(given);
    if (refusal?.reason === "BadRequest") return "its metadata cannot be decoded";
    return refusal && (schemaErrorOf(refusal) ?? refusal.message);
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
