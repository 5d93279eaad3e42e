import { deadWebhook, stalledReader } from "./api_faults.ts";
import { cutOff, healthy, machineOff, noQuorum, silentMember } from "./machine_faults.ts";
import { crashLoop, unreachableRegistry } from "./pod_faults.ts";
import type { Fault } from "./setting.ts";

/** The lasting faults by name, after the healthy cluster that they are compared with. */
export const faults: Readonly<Record<string, Fault>> = {
  "healthy": healthy,
  "cut-off": cutOff,
  "machine-off": machineOff,
  "no-quorum": noQuorum,
  "dead-webhook": deadWebhook,
  "registry": unreachableRegistry,
  "crash-loop": crashLoop,
  "silent-member": silentMember,
  "stalled-reader": stalledReader,
};
