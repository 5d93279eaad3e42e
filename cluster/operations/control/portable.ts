/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { objectListers } from "./object_listers.ts";
export { TargetObjectCache } from "./fault_targets.ts";
export { deleteRemovedNode } from "./removed_node.ts";
