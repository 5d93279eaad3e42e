import { ApiError, forbidden, unauthorized } from "../../api/status.ts";
import type { Clock, Platform } from "../../platform/mod.ts";
import * as limits from "./limits.ts";
import { controlPlanePermissions, type Identity } from "./types.ts";
import type { UserApiClient } from "./upstream.ts";

type Permission = keyof typeof controlPlanePermissions;

export interface Session {
  readonly id: string;
  readonly identity: Identity;
  readonly upstream: UserApiClient;
  readonly sockets: Set<() => void>;
  /** When the API last granted each permission. */
  readonly granted: Map<Permission, number>;
  /** When the permissions were last checked. */
  reviewedAt: number;
  usedAt: number;
}

/** Users' tokens stay on the server. The browser gets only an ID, which a restart invalidates. */
export class SessionStore {
  /** Sessions by ID, least recently used first. */
  readonly #sessions = new Map<string, Session>();
  readonly #deps: Pick<Platform, "clock" | "random">;

  constructor(deps: Pick<Platform, "clock" | "random">) {
    this.#deps = deps;
  }

  open(identity: Identity, upstream: UserApiClient): Session {
    const all = [...this.#sessions.values()];
    const userSessions = all.filter((each) => each.identity.user === identity.user);
    const [oldest] = userSessions.length >= limits.sessionsPerUserMax
      ? userSessions
      : all.length >= limits.sessionsMax
      ? all
      : [];
    if (oldest !== undefined) this.close(oldest);
    const session: Session = {
      id: this.#deps.random.bytes(24).toHex(),
      identity,
      upstream,
      sockets: new Set(),
      granted: new Map(),
      reviewedAt: -Infinity,
      usedAt: this.#deps.clock.monotonic(),
    };
    this.#sessions.set(session.id, session);
    return session;
  }

  /** Returns the session and marks it as used. @throws {ApiError} 401 if it is unknown or expired */
  use(id: string): Session {
    const session = this.#sessions.get(id);
    const now = this.#deps.clock.monotonic();
    if (session !== undefined && now - session.usedAt > limits.sessionIdleMs) this.close(session);
    if (session === undefined || !this.#sessions.delete(id)) throw unauthorized("Not signed in");
    session.usedAt = now;
    this.#sessions.set(id, session);
    return session;
  }

  close(session: Session): void {
    this.#sessions.delete(session.id);
    for (const end of session.sockets) end();
  }

  closeAll(): void {
    for (const session of this.#sessions.values()) this.close(session);
  }
}

/**
 * Checks the user's permission. Injecting a fault needs a fresh access review. Viewing and healing matter most while
 * the API is down, so they fall back to the cached result.
 * @throws {ApiError}
 */
export async function requirePermission(session: Session, to: "look" | "break" | "heal", clock: Clock): Promise<void> {
  const permission = to === "look" ? "view" : "inject";
  const isGranted = () =>
    clock.monotonic() - (session.granted.get(permission) ?? -Infinity) < limits.permissionMaxStaleMs;
  const ageMs = clock.monotonic() - session.reviewedAt;
  // Refresh in the background for a polling page, so that the map does not hang when the apiserver does.
  if (to === "look" && isGranted() && ageMs < 2 * limits.permissionRecheckMs) {
    if (ageMs > limits.permissionRecheckMs) review(session, clock).catch(() => {});
    return;
  }
  await review(session, clock).catch((error) => {
    if (to === "break" || !isGranted()) throw error;
  });
  if (isGranted()) return;
  const { verb, group, resource } = controlPlanePermissions[permission];
  const why = `User "${session.identity.user}" cannot ${verb} resource "${resource}" in API group "${group}"`;
  throw forbidden({ group, resource }, "", why);
}

async function review(session: Session, clock: Clock): Promise<void> {
  session.reviewedAt = clock.monotonic();
  await Promise.all((["view", "inject", "listPods"] as const).map(async (right) => {
    try {
      if (await session.upstream.may(controlPlanePermissions[right])) session.granted.set(right, clock.monotonic());
      else session.granted.delete(right);
    } catch (error) {
      if (error instanceof ApiError && (error.code === 401 || error.code === 403)) session.granted.clear();
      throw error;
    }
  }));
}
