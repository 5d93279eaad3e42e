import type { Json } from "../../../api/json_value.ts";
import type { ApiRequest, ApiResponse, Server } from "../servers.ts";

/** Leaves nothing behind on the server, but what `prepare` has made. */
export interface Case {
  readonly group: string;
  readonly name: string;
  /** Runs once on each server, however many cases share it. Its result is passed to `request`. */
  readonly prepare?: (server: Server) => Promise<Json>;
  request(prepared: Json): ApiRequest;
  /** Takes out of a response what is not compared. */
  readonly reduce?: (response: ApiResponse) => ApiResponse;
}

export const group = "definitions.example.com";
export const definitionsPath = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

/** @param kind its plural is the same in lower case, with an s */
export function definitionOf(kind: string, schema: unknown, version: Json = {}): Json {
  const plural = `${kind.toLowerCase()}s`;
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: "Cluster",
      names: { plural, kind },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: schema }, ...version }],
    },
  };
}

export function dryRun(caseGroup: string, name: string, path: string, body: unknown): Case {
  return { group: caseGroup, name, request: () => ({ method: "POST", path: `${path}?dryRun=All`, body }) };
}

export function schemaCase(caseGroup: string, name: string, schema: unknown, version?: Json): Case {
  return dryRun(caseGroup, name, definitionsPath, definitionOf("Trial", schema, version));
}

export function objectOf(properties: Json, more: Json = {}): Json {
  return { type: "object", properties, ...more };
}

export function listOf(items: Json, more: Json = {}): Json {
  return { type: "array", items, ...more };
}

/** The lines of a text, without empty ones. */
export function lines(text: string): string[] {
  return text.split("\n").map((line) => line.trim()).filter((line) => line !== "");
}
