/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { InstancePool } from "./pool.ts";
export { releaseLeaseOf } from "./lease_release.ts";
