import type { Platform } from "../mod.ts";

/** Thrown when simulated code uses a nondeterministic global API. */
export class TripwireError extends Error {
  override readonly name = "TripwireError";
}

export interface Tripwires extends Disposable {
  /** Restores the original globals. Idempotent. */
  restore(): void;
}

// deno-lint-ignore sauropod/no-module-state -- The globals that this serves belong to the whole process too.
let ambient: Pick<Platform, "clock" | "random"> | undefined;

/**
 * Makes `Date` and `Math.random` answer from a simulated platform, wherever the tripwires would make them throw. This is
 * for a library that cannot be handed a platform. It holds until the next call.
 */
export function serveAmbientFrom(platform: typeof ambient): void {
  ambient = platform;
}

function ambientNow(what: string): number {
  return Math.floor(ambient?.clock.now() ?? trip(what));
}

function trip(what: string): never {
  throw new TripwireError(
    `${what} is ambient: the simulated world cannot repeat it; use the platform that was handed in`,
  );
}

function replaceProperty(target: object, key: string, replacement: unknown): () => void {
  const original = Object.getOwnPropertyDescriptor(target, key);
  Object.defineProperty(target, key, { value: replacement, configurable: true, writable: true });
  return () => {
    if (original === undefined) Reflect.deleteProperty(target, key);
    else Object.defineProperty(target, key, original);
  };
}

/** This Date throws when asked the time. It is no Proxy, because msgpack tests `instanceof Date` on every value. */
function guardedDate(RealDate: DateConstructor): DateConstructor {
  function Guarded(...args: unknown[]): Date {
    if (new.target === undefined) return trip("Date()");
    if (args.length === 0) args.push(ambientNow("new Date()"));
    return Reflect.construct(RealDate, args, new.target === Guarded ? RealDate : new.target) as Date;
  }
  Guarded.prototype = RealDate.prototype;
  return Object.assign(Guarded, {
    now: () => ambientNow("Date.now()"),
    parse: RealDate.parse,
    UTC: RealDate.UTC,
  }) as unknown as DateConstructor;
}

/**
 * Makes the global time, randomness, timer and fetch APIs throw until restored: `using tripwires = installTripwires()`.
 * It affects the whole process, so install only one at a time and run no real I/O meanwhile.
 */
export function installTripwires(): Tripwires {
  const restores = [
    replaceProperty(globalThis, "Date", guardedDate(Date)),
    replaceProperty(Math, "random", () => ambient?.random.next() ?? trip("Math.random()")),
    replaceProperty(performance, "now", () => trip("performance.now()")),
    replaceProperty(crypto, "randomUUID", () => trip("crypto.randomUUID()")),
    replaceProperty(crypto, "getRandomValues", () => trip("crypto.getRandomValues()")),
    replaceProperty(AbortSignal, "timeout", () => trip("AbortSignal.timeout()")),
    ...["setTimeout", "setInterval", "setImmediate", "fetch"].map((name) =>
      replaceProperty(globalThis, name, () => trip(`${name}()`))
    ),
  ];
  function restore(): void {
    for (const undo of restores.splice(0)) undo();
  }
  return { restore, [Symbol.dispose]: restore };
}
