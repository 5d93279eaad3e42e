import { HttpProxy } from "../../addons/ingress/proxy/proxy.ts";
import { ingress, planOf } from "../../addons/ingress/testing.ts";
import { createDenoPlatform, loadTlsStreams } from "../../platform/deno/mod.ts";

/** Runs the ingress proxy alone. Arguments: certificate directory; backend, HTTP and HTTPS ports; number of hosts. */

const [directory, backend, http, https, hosts] = Deno.args;
const tls = await loadTlsStreams();
const pair = {
  cert: Deno.readTextFileSync(`${directory}/tls.crt`),
  key: Deno.readTextFileSync(`${directory}/tls.key`),
};
const ingresses = Array.from({ length: Number(hosts) }, (_, at) => ingress(`h${at}`, { host: `h${at}.test` }));
const { sites } = planOf(ingresses, { certificate: () => ({ ...pair, ...tls.inspect(pair) }) });
const platform = createDenoPlatform({ component: "ingress" });
const proxy = new HttpProxy("127.0.0.1", { ...platform, tls, endpointsOf: () => [`127.0.0.1:${backend}`] });
await proxy.serve(new Map(sites.values().map((site) => [Number(site.isTls ? https : http), site])));
