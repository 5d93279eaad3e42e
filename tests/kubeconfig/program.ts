/** Prints the pods of the kubeconfig's cluster, on Deno or on Node. Arguments: STALL_TIMEOUT_MS [CONTEXT]. */
import process from "node:process";
import { createNodePlatform } from "../../platform/node/mod.ts";
import { listPods } from "./list_pods.ts";

const [stallTimeoutMs, context] = process.argv.slice(2);
// The variable keeps the bundle for Node from including Deno's platform.
const denoPlatform = "../../platform/deno/mod.ts";
const create: typeof createNodePlatform = "Deno" in globalThis
  ? (await import(new URL(denoPlatform, import.meta.url).href)).createDenoPlatform
  : createNodePlatform;
console.log(await listPods(create({ component: "test", logLevel: "error" }), context, Number(stallTimeoutMs)));
