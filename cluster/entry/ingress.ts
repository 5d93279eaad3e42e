import { parseArgs } from "node:util";
import { ingressHome, startIngress } from "../../addons/ingress/mod.ts";
import { loadTlsStreams } from "../../platform/deno/mod.ts";
import { runInPod } from "./_pod.ts";

/** `sauropod.dev/ingress`. argv: `[--skip-simulated]` */

/** V8's engine that takes linear time; `--enable-experimental-regexp-engine` offers it. */
const linear = "l";

const { values } = parseArgs({ options: { "skip-simulated": { type: "boolean", default: false } } });
const tls = await loadTlsStreams();
await runInPod("ingress", ({ platform, client, host }) =>
  startIngress({
    host,
    home: ingressHome,
    identity: Deno.env.get("POD_NAME") ?? Deno.hostname(),
    skipsSimulated: values["skip-simulated"],
  }, { ...platform, client, tls, compile: (expression) => new RegExp(expression, linear) }));
