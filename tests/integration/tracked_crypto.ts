import { settle } from "../../apiserver/testing.ts";

export interface TrackedCrypto extends Disposable {
  /** Resolves when no call of Web Crypto is under way, and all that the last one set off has run. */
  idle(): Promise<void>;
}

/** Web Crypto takes real time. If virtual time ran on meanwhile, a busy machine would make signatures time out. */
export function trackCrypto(): TrackedCrypto {
  const underWay = new Set<Promise<unknown>>();
  const methods = ["generateKey", "importKey", "exportKey", "sign", "verify", "digest"] as const;
  for (const name of methods) {
    const original = crypto.subtle[name];
    Reflect.set(crypto.subtle, name, (...args: unknown[]) => {
      const result: Promise<unknown> = Reflect.apply(original, crypto.subtle, args);
      const ended: Promise<unknown> = result.catch(() => {}).finally(() => underWay.delete(ended));
      underWay.add(ended);
      return result;
    });
  }
  return {
    async idle() {
      do {
        await Promise.all(underWay);
        await new Promise((resolve) => setTimeout(resolve, 0));
        await settle();
      } while (underWay.size > 0);
    },
    [Symbol.dispose]: () => methods.forEach((name) => Reflect.deleteProperty(crypto.subtle, name)),
  };
}
