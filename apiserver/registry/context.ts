import type { ResourceInfo } from "../../api/resources.ts";
import type { User } from "../authn/user.ts";
import type { StoreAccess } from "../store_access.ts";
import type { StoreFeed } from "../watchcache/feed.ts";
import type { ReadGate } from "../watchcache/read_gate.ts";
import type { EventLeases } from "./event_leases.ts";
import type { Strategy } from "./strategy.ts";
import type { Turns } from "./turns.ts";

/** Every kind's objects: what this server's caches have of them, and the store that they are in. */
export interface Objects {
  readonly store: StoreAccess;
  strategy(info: ResourceInfo): Strategy;
}

/** The dependencies for changing an existing object. */
export interface Modifying extends Objects {
  readonly eventLeases: EventLeases;
  readonly turns: Turns;
}

/** The dependencies for listing and watching. */
export interface Reading {
  readonly store: StoreAccess;
  readonly feed: StoreFeed;
  readonly gate: ReadGate;
}

/** The options of one write request, beside its object. */
export interface WriteContext {
  readonly user: User;
  readonly dryRun: boolean;
  /** Texts for Warning headers: admission adds to them. */
  readonly warnings: string[];
  /** Notes something for the audit log; absent: the request is not audited. */
  readonly annotate?: (key: string, value: string) => void;
  /** The manager that is to own the fields which this write sets. It is undefined for the server's own writes. */
  readonly manager?: string;
}

/** A written object: its bytes with resourceVersion, for the answer. */
export interface Written {
  readonly code: 200 | 201;
  readonly bytes: Uint8Array<ArrayBuffer>;
}

/** A place among the long-running requests. */
export interface WatchHold {
  /** Idempotent. */
  release(): void;
}
