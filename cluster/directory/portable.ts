/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { clusterPaths } from "./paths.ts";
