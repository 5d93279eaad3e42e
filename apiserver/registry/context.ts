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

/** What it takes to change an object that is there. */
export interface Modifying extends Objects {
  readonly eventLeases: EventLeases;
  readonly turns: Turns;
}

/** What it takes to list and to watch. */
export interface Reading {
  readonly store: StoreAccess;
  readonly feed: StoreFeed;
  readonly gate: ReadGate;
}

/** What one write request says beside its object. */
export interface WriteContext {
  readonly user: User;
  readonly dryRun: boolean;
  /** Texts for Warning headers: admission adds to them. */
  readonly warnings: string[];
  /** Notes something for the audit log; absent: the request is not audited. */
  readonly annotate?: (key: string, value: string) => void;
  /** Who is to own the fields that this write sets. Undefined: no one, as for what the server does on its own. */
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
