import { TransportError } from "./errors.ts";
import type { RestClient } from "./types.ts";

/**
 * Returns a client that sends no write while `hasTermEnded`. A process that resumes after a pause runs
 * its timers in the order in which they were due, so its work would otherwise act before the election ends the term.
 */
export function withinTerm(client: RestClient, hasTermEnded: () => boolean): RestClient {
  const write = <T>(send: () => Promise<T>): Promise<T> =>
    hasTermEnded() ? Promise.reject(new TransportError("notSent", "The leader's term has ended")) : send();
  const { discardsNormalEvents = false, outageBackoffMs } = client;
  return {
    discardsNormalEvents,
    outageBackoffMs,
    forAccount: (account) => withinTerm(client.forAccount?.(account) ?? client, hasTermEnded),
    get: (...args) => client.get(...args),
    list: (...args) => client.list(...args),
    watch: (...args) => client.watch(...args),
    raw: (...args) => client.raw(...args),
    create: (...args) => write(() => client.create(...args)),
    update: (...args) => write(() => client.update(...args)),
    patch: (...args) => write(() => client.patch(...args)),
    delete: (...args) => write(() => client.delete(...args)),
    deleteCollection: (...args) => write(() => client.deleteCollection(...args)),
    bind: (...args) => write(() => client.bind(...args)),
    createSubresource: (...args) => write(() => client.createSubresource(...args)),
  };
}
