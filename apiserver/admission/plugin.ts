import type { Json } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import type { GroupVersionKind } from "../../api/schema.ts";
import { type ApiError, forbidden, type StatusCause } from "../../api/status.ts";
import type { Certificates, Histogram, Platform, PostHttps } from "../../platform/mod.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import type { ResourceCatalog } from "../catalog.ts";
import type { ExpressionCache } from "../../api/cel/expressions.ts";
import type { ServerConfig } from "../config.ts";
import type { ModifyDeps, WriteContext } from "../registry/context.ts";
import type { Reinvocation } from "./reinvocation.ts";

export type Operation = "CONNECT" | "CREATE" | "DELETE" | "UPDATE";

export interface AdmissionAttributes {
  readonly operation: Operation;
  /** The resource and version in which `object` is represented. */
  readonly info: ResourceInfo;
  /** The resource in the client's request, if the object was converted to another version for a webhook. */
  readonly requested?: ResourceInfo;
  /** The kind of `object` if it differs from the resource's, such as PodExecOptions or Scale. */
  readonly kind?: GroupVersionKind;
  readonly subresource: string;
  /** Empty for cluster-scoped objects. */
  readonly namespace: string;
  /** Empty before a name is generated, and for each object of a deletecollection. */
  readonly name: string;
  /** Null on DELETE. */
  readonly object: KubeObject | null;
  /** Null on CREATE and CONNECT. */
  readonly old: KubeObject | null;
  /** The fields of a DELETE's options. Those of other operations are in the request's query. */
  readonly options?: Json;
}

/** A write as policies and webhooks are matched against it. */
export interface DynamicWrite extends AdmissionAttributes {
  /** Null for a cluster-scoped object. */
  readonly namespaceObject: Readonly<KubeObject> | null;
}

/** An admission plug-in. Its methods reject a write by throwing ApiError 403, 404 or 422. */
export interface AdmissionPlugin {
  /** Whether it is also called for Bindings, Evictions, TokenRequests and CONNECT requests. */
  readonly seesUnstored?: true;
  /** Changes `write.object` in place, or refuses the write. It runs again if a policy or webhook changes the object. */
  mutate?(write: AdmissionAttributes, context: WriteContext, reinvocation: Reinvocation): Promise<void> | void;
  /** Runs once after all mutation and before the kind's validation, as the code of upstream's registries does. */
  conclude?(write: AdmissionAttributes, context: WriteContext): Promise<void> | void;
  /** Refuses the write, and changes nothing. Sees the object as it would be stored, after the kind's own validation. */
  validate?(write: AdmissionAttributes, context: WriteContext): Promise<void> | void;
}

export interface AdmissionPluginDefinition {
  /** The upstream name, as used in --enable-admission-plugins and --disable-admission-plugins. */
  readonly name: string;
  /** When the plug-in is enabled. With `always`, the flags do not accept its name. */
  readonly takesPart: "always" | "by default" | "when enabled";
  /** Creates the plug-in, which must be stateless: each traced request gets new instances. */
  make(needs: AdmissionDeps): AdmissionPlugin;
}

export interface AdmissionDeps extends ModifyDeps, Pick<Platform, "clock" | "log" | "random" | "timers"> {
  readonly authorizer: Authorizer;
  readonly catalog: ResourceCatalog;
  /** Parses certificate requests. If undefined, they are stored without verification. */
  readonly certificates: Certificates | undefined;
  readonly config: Pick<ServerConfig, "admissionPlugins" | "simulatedCidr" | "isHub">;
  /** Creates a namespace as the apiserver itself, unless it exists. */
  createNamespace(name: string): Promise<void>;
  /** The cache of parsed expressions of policies and match conditions. */
  readonly expressions: ExpressionCache;
  /** The HTTPS client for webhooks. If undefined, webhook calls fail. */
  readonly postHttps: PostHttps | undefined;
  readonly webhookSeconds: Histogram;
  /** The default `tolerationSeconds` for not-ready and unreachable nodes; 0 adds no tolerations. */
  readonly podTolerationSeconds: number;
}

/** Returns the object's name for an error message. Mutating plug-ins run before a name is generated. */
export function displayName({ metadata }: KubeObject): string {
  return metadata?.name || (metadata?.generateName ?? "");
}

/** Builds the 403 of a plug-in, which names the object as upstream's `admission.NewForbidden` does. */
export function refusal(write: AdmissionAttributes, why: string, causes?: StatusCause[]): ApiError {
  return forbidden(write.info, write.name || displayName(write.object ?? {}) || "Unknown", why, causes);
}
