import { parseArgs } from "node:util";
import { controllerLocation, startIngress } from "../../addons/ingress/mod.ts";
import { loadTlsStreams } from "../../platform/deno/mod.ts";
import { runInPod } from "./_pod.ts";

/** The entry point of the `sauropod.dev/ingress` image. argv: `[--skip-simulated]` */

/** The RegExp flag for V8's linear-time engine, which `--enable-experimental-regexp-engine` enables. */
const linearTimeFlag = "l";

const { values } = parseArgs({ options: { "skip-simulated": { type: "boolean", default: false } } });
const tls = await loadTlsStreams();
await runInPod("ingress", ({ platform, client, host }) =>
  startIngress({
    host,
    home: controllerLocation,
    identity: Deno.env.get("POD_NAME") ?? Deno.hostname(),
    skipsSimulated: values["skip-simulated"],
  }, { ...platform, client, tls, compile: (expression) => new RegExp(expression, linearTimeFlag) }));
