/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { quantitiesOf } from "./core/node_size.ts";
export { preStopLength } from "./core/hook_length.ts";
export { defaultEchoPort, isPortClosed, portOwner, probedPort } from "./core/port_owner.ts";
export { type KubeletConfig, type KubeletDeps, type KubeletTimers, startKubelet } from "./kubelet.ts";
export {
  probeKillOf,
  simulatedShutdownMs,
  simulatedSidecarStartupMs,
  simulatedStartMs,
  simulatedStopMs,
  slowStartKill,
  unknownPortOf,
  unlessInvalid,
} from "./core/simulation.ts";
export { formatResolvConf, parseResolvConf, podDns } from "./core/dns.ts";
export { envReferences } from "./core/env.ts";
export { podHostsFile, podNames } from "./core/host_names.ts";
export type { ContainerModel, ModelLaunch, ModelledContainer, ModelStorage } from "./runtime/model.ts";
export { runsToCompletion } from "./core/containers.ts";
