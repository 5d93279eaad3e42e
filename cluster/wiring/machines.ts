import { createRestClient, type LeaderElection, runLeaderElection } from "../../client/mod.ts";
import type { Certificates, Component } from "../../platform/mod.ts";
import { storeClientConfig } from "../host/store_client/portable.ts";
import {
  holdVirtualIp,
  machineIdentity,
  type PodRoutes,
  runMembershipController,
  startMachineController,
  type VirtualIp,
} from "../operations/machines/portable.ts";
import { apiNames, isWorkerOnly, ownMachine } from "../model/mod.ts";
import { apiTransport, componentClient, electionTransport } from "./clients.ts";
import type { InstanceContext } from "./context.ts";

/** With a roster, the Lease holder admits machines, manages the store's members and holds the virtual IP. */
export function startMachinesInstance(
  context: InstanceContext,
  routes: PodRoutes,
  certificates: Pick<Certificates, "readRequest">,
  virtualIp?: VirtualIp,
): Component {
  const { spec, currentSpec, timers, platform, identity, reportRole } = context;
  const joinedAs = spec.joined?.node ?? null;
  const tls = identity(isWorkerOnly(spec) ? joinedAs ?? "" : "admin");
  const client = createRestClient(apiTransport(context, { tls }), { encoding: "json", userAgent: "sauropod-machines" });
  const own = ownMachine(spec);
  const details = { routes: "", virtualIp: "" };
  const reporter = (part: keyof typeof details) => (detail: string) => {
    if (details[part] === detail) return;
    details[part] = detail;
    reportRole("", Object.values(details).filter(Boolean).join("; "));
  };
  const stopped = new AbortController();
  let virtualIpTask = Promise.resolve();
  function holdOnLeadership(leadership: AbortSignal): void {
    if (virtualIp === undefined) return;
    virtualIpTask = virtualIpTask.then(() => holdVirtualIp(virtualIp, leadership, reporter("virtualIp"), platform));
  }
  // A sole control-plane machine needs no Lease.
  if (own === undefined && joinedAs === null) holdOnLeadership(stopped.signal);
  const election: LeaderElection | undefined = own && runLeaderElection({
    namespace: "kube-system",
    name: "sauropod-machines",
    identity: `${own.name}_${own.id}`,
    ...timers.leaderElection,
    onStartedLeading(leadership) {
      controller.wake();
      holdOnLeadership(AbortSignal.any([leadership, stopped.signal]));
      void runMembershipController(
        { currentSpec, access: storeClientConfig(currentSpec(), identity), client, platform },
        leadership,
      );
    },
  }, { ...platform, client: componentClient(context, "machines", electionTransport(context, tls)) });
  const controller = startMachineController({
    identity: {
      ...machineIdentity(spec),
      get homeAddress() {
        return machineIdentity(currentSpec()).homeAddress;
      },
    },
    routes,
    apiNames: apiNames(spec),
    ...(isWorkerOnly(spec) ? {} : { isLeader: () => election?.isLeader ?? true }),
    report: reporter("routes"),
  }, { ...platform, client, certificates });
  return {
    ready: controller.ready,
    async stop() {
      // Release the virtual IP before the Lease.
      stopped.abort();
      await virtualIpTask;
      await election?.stop();
      await controller.stop();
    },
  };
}
