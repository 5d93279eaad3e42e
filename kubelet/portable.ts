/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { quantitiesOf } from "./core/node_size.ts";
export { preStopLength } from "./core/hook_length.ts";
export { portOwner, probedPort } from "./core/port_owner.ts";
export { type KubeletConfig, type KubeletDeps, type KubeletTimers, startKubelet } from "./kubelet.ts";
export {
  probeKillOf,
  simulatedProbeKill,
  simulatedSidecarStartupMs,
  simulatedStartMs,
  simulatedStopMs,
  unknownPortOf,
  unlessInvalid,
} from "./core/simulation.ts";
