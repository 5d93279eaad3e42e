import { askBy } from "../../addons/logging/testing.ts";
import { findOnPath } from "../../cluster/system/find_program.ts";
import { freePorts } from "../../platform/deno/peer_ports.ts";
import { run, succeeded } from "../e2e/harness.ts";
import { Background } from "./background.ts";

/** One node of OpenSearch on loopback, which ends with `stack`. @param javaFlags its heap, for one */
export async function startOpenSearch(stack: AsyncDisposableStack, javaFlags: readonly string[]) {
  const program = await Deno.realPath(await findOnPath("opensearch") ?? "");
  const home = program.replace(/\/bin\/opensearch$/, "");
  const directory = stack.adopt(
    await Deno.makeTempDir({ prefix: "opensearch-" }),
    (path) => Deno.remove(path, { recursive: true }),
  );
  const [port, transportPort] = freePorts(2);
  const settings = {
    "discovery.type": "single-node",
    "network.host": "127.0.0.1",
    "http.port": port,
    "transport.port": transportPort,
    "path.data": `${directory}/data`,
    "path.logs": `${directory}/logs`,
    "cluster.routing.allocation.disk.threshold_enabled": false,
  };
  // conda-forge's package lacks this empty directory.
  await Deno.mkdir(`${home}/plugins`, { recursive: true });
  const config = `${directory}/config`;
  succeeded(await run("cp", ["-rL", `${home}/config`, config]));
  await Deno.writeTextFile(`${config}/opensearch.yml`, JSON.stringify(settings, null, 1));
  // OpenSearch's own options would write a log into the installation.
  const flags = (await Deno.readTextFile(`${config}/jvm.options`)).replace(/^.*(logs\/|-Xm[sx]).*$/gm, "");
  await Deno.writeTextFile(`${config}/jvm.options`, [flags, "-XX:-UsePerfData", ...javaFlags].join("\n"));
  // It refuses to run as root.
  const asUser = Deno.uid() === 0 ? ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"] : [];
  if (asUser.length > 0) succeeded(await run("chown", ["-R", "65534", directory]));
  const java = await Deno.realPath(`${home}/../../lib/jvm`).catch(() => "");
  const env = { OPENSEARCH_PATH_CONF: config, OPENSEARCH_TMPDIR: directory, ...java && { OPENSEARCH_JAVA_HOME: java } };
  const server = stack.use(new Background([...asUser, program], { cwd: directory, env }));
  const url = `http://127.0.0.1:${port}`;
  const ask = askBy((path, init) => fetch(url + path, init));
  await server.until(async () => (await ask("GET /_cluster/health")).status === "green", 400_000);
  return { url, ask };
}
