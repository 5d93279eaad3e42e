import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import type { GroupVersionKind } from "../../api/schema.ts";
import type { Certificates, Histogram, Platform, PostHttps } from "../../platform/mod.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import type { Catalog } from "../catalog.ts";
import type { Expressions } from "../../api/cel/expressions.ts";
import type { ServerConfig } from "../config.ts";
import type { Modifying, WriteContext } from "../registry/context.ts";
import type { Strategy } from "../registry/strategy.ts";

export type Operation = "CONNECT" | "CREATE" | "DELETE" | "UPDATE";

/** One write, as admission sees it. */
export interface Admission {
  readonly operation: Operation;
  /** Under which the object is shown. */
  readonly info: ResourceInfo;
  /** Under which the client asked, where that is another version: the webhook asked for an equivalent one. */
  readonly requested?: ResourceInfo;
  /** The kind of `object` where it is not the resource's own: what a stream is opened with, a Scale. */
  readonly kind?: GroupVersionKind;
  /** Reads objects of that kind, where they may be changed. */
  readonly reader?: Strategy;
  readonly subresource: string;
  /** "" for what has none. */
  readonly namespace: string;
  readonly name: string;
  /** Null on DELETE. */
  readonly object: KubeObject | null;
  /** Null on CREATE and CONNECT; on DELETE too until someone reads it. */
  readonly old: KubeObject | null;
}

/** Someone with a say in writes. Both functions throw what the client is to hear: ApiError 403, 404, 422. */
export interface AdmissionPlugin {
  /** Changes `write.object` in place, or refuses the write. */
  mutate?(write: Admission, context: WriteContext): Promise<void> | void;
  /** Refuses the write, and changes nothing. Sees the object as it would be stored, after the kind's own validation. */
  validate?(write: Admission, context: WriteContext): Promise<void> | void;
}

export interface AdmissionPluginDefinition {
  /** Upstream's, which --enable-admission-plugins and --disable-admission-plugins name. */
  readonly name: string;
  /** `always`: no flag knows it. */
  readonly takesPart: "always" | "by default" | "when enabled";
  /** Asks for no more than it uses, and remembers nothing: a traced request has plug-ins made for itself. */
  make(needs: AdmissionNeeds): AdmissionPlugin;
}

/** All that plug-ins are given to work with. */
export interface AdmissionNeeds extends Modifying, Pick<Platform, "clock" | "log" | "random" | "timers"> {
  readonly authorizer: Authorizer;
  readonly catalog: Catalog;
  /** Reads certificate requests; absent: they are stored unread. */
  readonly certificates: Certificates | undefined;
  readonly config: Pick<ServerConfig, "simulatedCidr" | "isHub">;
  /** The cache of parsed expressions of policies and match conditions. */
  readonly expressions: Expressions;
  /** Reaches webhooks; absent: calling one fails. */
  readonly postHttps: PostHttps | undefined;
  readonly webhookSeconds: Histogram;
  /** For nodes that are not ready or unreachable; 0: pods get none. */
  readonly podTolerationSeconds: number;
}

/** Returns the object's name for an error message. Mutating plug-ins run before a name is generated. */
export function displayName({ metadata }: KubeObject): string {
  return metadata?.name || (metadata?.generateName ?? "");
}
