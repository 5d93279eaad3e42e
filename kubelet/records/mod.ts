/** Reads and marks a node's records of its pods without its kubelet. Unlike `runtime/mod.ts`, this loads on any system. */
export { diskPaths } from "./disk_paths.ts";
export { markSandboxesLost, readPods } from "../runtime/local/records.ts";
