import { resolve } from "node:path";
import { parseFlags } from "./flags.ts";

/** The apiserver's stand-in asks here for the directory in which it is to keep its store. */
export const directoryPath = "/sauropod/directory";

/** The stand-in for etcd. It answers the health check and owns a data directory; the store is in the apiserver's process. */
export function serveEtcd(args: readonly string[]): void {
  const flags = parseFlags(args);
  const [url = "http://localhost:2379"] = flags.get("listen-client-urls")?.at(-1)?.split(",") ?? [];
  const { hostname, port } = new URL(url);
  let directory: string | undefined;
  Deno.serve({ hostname: hostname.replace(/^\[|\]$/g, ""), port: Number(port), onListen() {} }, (request) => {
    const { pathname } = new URL(request.url);
    if (["/health", "/livez", "/readyz"].includes(pathname)) return Response.json({ health: "true", reason: "" });
    if (pathname !== directoryPath) return new Response("This stand-in does not serve etcd's API\n", { status: 404 });
    return new Response(directory ??= makeDataDirectory(flags.get("data-dir")?.at(-1)));
  });
}

/** Without `--data-dir`, the data last as long as this process. */
function makeDataDirectory(given: string | undefined): string {
  if (given) {
    Deno.mkdirSync(given, { recursive: true, mode: 0o700 });
    return resolve(given);
  }
  const directory = Deno.makeTempDirSync({ prefix: "sauropod-etcd-" });
  addEventListener("unload", () => Deno.removeSync(directory, { recursive: true }));
  return directory;
}
