import { createBatchingTransport, createTransport, type RestClient, runLeaderElection } from "../../client/mod.ts";
import { startFederation } from "../../federation/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { apiTransport, componentClient, electionTransport } from "./clients.ts";
import type { InstanceContext } from "./context.ts";

/**
 * The hub's controllers run in the instance that holds the Lease; a standby has no connection to any member. `ready`
 * resolves when another instance leads, or when this one has started them.
 */
export function startFederationInstance(context: InstanceContext): Component & { readonly client: RestClient } {
  const { instance, timers, platform, reportRole } = context;
  const tls = context.identity("federation");
  const hub = createBatchingTransport(apiTransport(context, { tls }), Infinity);
  const firstLeadership = Promise.withResolvers<void>();
  let term: Promise<void> = Promise.resolve();

  async function lead(leadership: AbortSignal): Promise<void> {
    if (leadership.aborted) return;
    const ended = new Promise((resolve) => leadership.addEventListener("abort", resolve, { once: true }));
    const running = startFederation({
      ...platform,
      hub,
      connect: (credentials) => createTransport(credentials, platform),
    });
    running.ready.then(firstLeadership.resolve, firstLeadership.reject);
    await ended;
    await running.stop();
  }

  reportRole("standby");
  const election = runLeaderElection({
    namespace: "kube-system",
    name: "federation",
    identity: instance.name,
    ...timers.leaderElection,
    onStartedLeading(leadership) {
      reportRole("leader");
      // A new term starts only after the previous term's work has ended.
      term = term.then(() => lead(leadership));
    },
    onStoppedLeading: () => reportRole("standby"),
    onNewLeader(identity) {
      if (identity !== instance.name) firstLeadership.resolve();
    },
  }, { ...platform, client: componentClient(context, "federation", electionTransport(context, tls)) });
  return {
    ready: firstLeadership.promise,
    client: componentClient(context, "federation", hub),
    async stop() {
      await election.stop();
      await term;
    },
  };
}
