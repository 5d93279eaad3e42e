import { createRestClient, type LeaderElection, runLeaderElection } from "../../client/mod.ts";
import type { Certificates, Component } from "../../platform/mod.ts";
import { storeAccess } from "../components/store_access.ts";
import { type PodRoutes, startMachineController } from "../machines/controller.ts";
import { runMembershipController } from "../machines/membership_controller.ts";
import { podPrefix } from "../model/addresses.ts";
import { apiNames } from "../model/components.ts";
import { ownMachine } from "../model/roster.ts";
import { type ClusterSpec, isWorkerOnly } from "../model/spec.ts";
import { hasControlPlane, topologyOf } from "../model/topology.ts";
import { apiTransport, componentClient, electionTransport } from "./clients.ts";
import type { InstanceContext } from "./context.ts";

/** Among several control-plane machines, the holder of a Lease admits machines and changes the store's members. */
export function startMachinesInstance(
  context: InstanceContext,
  routes: PodRoutes,
  certificates: Pick<Certificates, "readRequest">,
): Component {
  const { spec, currentSpec, timers, platform, identity, reportRole } = context;
  const joinedAs = spec.joined?.node ?? null;
  const tls = identity(isWorkerOnly(spec) ? joinedAs ?? "" : "admin");
  const client = createRestClient(apiTransport(context, { tls }), { encoding: "json", userAgent: "sauropod-machines" });
  const own = ownMachine(spec);
  const election: LeaderElection | undefined = own && runLeaderElection({
    namespace: "kube-system",
    name: "sauropod-machines",
    identity: `${own.name}_${own.id}`,
    ...timers.leaderElection,
    onStartedLeading(leadership) {
      controller.wake();
      void runMembershipController(
        { currentSpec, access: storeAccess(currentSpec(), identity), client, platform },
        leadership,
      );
    },
  }, { ...platform, client: componentClient("machines", electionTransport(context, tls)) });
  const controller = startMachineController({
    identity: { podPrefix: podPrefix(spec), homeAddress: firstMachineAddress(spec), joinedAs },
    routes,
    apiNames: apiNames(spec),
    ...(isWorkerOnly(spec) ? {} : { isLeader: () => election?.isLeader ?? true }),
    report: (detail) => reportRole("", detail),
  }, { ...platform, client, certificates });
  return {
    ready: controller.ready,
    async stop() {
      await election?.stop();
      await controller.stop();
    },
  };
}

function firstMachineAddress(spec: ClusterSpec): string | null {
  const first = spec.roster === undefined
    ? topologyOf(spec).machines.find(hasControlPlane)
    : spec.roster.machines.find(({ isFirst }) => isFirst);
  return first?.address ?? null;
}
