import { createRestClient } from "../../client/mod.ts";
import type { Certificates, Component } from "../../platform/mod.ts";
import { type PodRoutes, startMachineController } from "../machines/controller.ts";
import { podPrefix } from "../model/addresses.ts";
import { hasControlPlane, topologyOf } from "../model/topology.ts";
import { apiTransport } from "./clients.ts";
import type { InstanceContext } from "./context.ts";

export function startMachinesInstance(
  context: InstanceContext,
  routes: PodRoutes,
  certificates: Pick<Certificates, "readRequest">,
): Component {
  const { spec, platform, reportRole } = context;
  const { local, machines } = topologyOf(spec);
  const joinedAs = hasControlPlane(local) ? null : local.name;
  const transport = apiTransport(context, { tls: context.identity(joinedAs ?? "admin") });
  const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-machines" });
  return startMachineController({
    identity: { podPrefix: podPrefix(spec), homeAddress: machines.find(hasControlPlane)?.address ?? "", joinedAs },
    routes,
    report: (detail) => reportRole("", detail),
  }, { ...platform, client, certificates });
}
