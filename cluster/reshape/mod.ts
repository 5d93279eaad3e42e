/** Changes to a cluster that runs: its nodes, its control planes, its version. */
export { scaleControlPlanes } from "./control_planes.ts";
export { addWorkers, drainNodes, freeWorkerNumbers, removeWorkers, scaleHollowNodes, scaleWorkers } from "./nodes.ts";
export { reshape } from "./reshaping.ts";
export { configureSchedulers } from "./schedulers.ts";
export { openToControlPlanes } from "./several_machines.ts";
export { upgrade } from "./upgrade.ts";
