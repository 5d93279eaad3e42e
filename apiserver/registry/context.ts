import type { ResourceInfo } from "../../api/resources.ts";
import type { User } from "../authn/user.ts";
import type { RequestInfo } from "../request_info.ts";
import type { StoreAccess } from "../store_access.ts";
import type { StoreFeed } from "../watchcache/feed.ts";
import type { RevisionReadBatcher } from "../watchcache/read_gate.ts";
import type { EventLeases } from "./event_leases.ts";
import type { Strategy } from "./strategy.ts";
import type { WriterQueue } from "./turns.ts";
import type { Features } from "../../api/versions/mod.ts";

/** Access to objects of any kind, through the watch caches or the store. */
export interface ObjectDeps {
  readonly store: StoreAccess;
  strategy(info: ResourceInfo): Strategy;
}

export interface ModifyDeps extends ObjectDeps {
  readonly features: Features;
  readonly eventLeases: EventLeases;
  readonly turns: WriterQueue;
}

export interface ReadDeps {
  readonly store: StoreAccess;
  readonly feed: StoreFeed;
  readonly gate: RevisionReadBatcher;
}

export interface WriteContext {
  readonly user: User;
  readonly dryRun: boolean;
  /** The request as it was authorized. Undefined for the server's internal writes. */
  readonly request?: RequestInfo;
  /** Texts for Warning headers: admission adds to them. */
  readonly warnings: string[];
  /** Adds an audit annotation. Undefined if the request is not audited. */
  readonly annotate?: (key: string, value: string) => void;
  /** The field manager of this write. Undefined for the server's internal writes. */
  readonly manager?: string;
  /** Admission adds the time that it waits for webhooks. */
  readonly timing?: { waitedMs?: number };
  /** Notes that the request has changed an object, after which it can no longer be refused as a whole. */
  readonly progress?: { hasWritten?: true };
}

/** The status code and response body of a write. The bytes include the new resourceVersion. */
export interface WriteResult {
  readonly code: 200 | 201;
  readonly bytes: Uint8Array<ArrayBuffer>;
}

export interface WatchSlot {
  /** Idempotent. */
  release(): void;
}
