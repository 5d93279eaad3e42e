import { resolve } from "node:path";
import { parseFlags } from "./flags.ts";

/** The path at which the stand-in apiserver requests the data directory for its store. */
export const dataDirectoryUrlPath = "/sauropod/directory";

/** Runs the etcd stand-in, which serves health checks and owns a data directory. The store runs in the apiserver. */
export function serveEtcdStandIn(args: readonly string[]): void {
  const flags = parseFlags(args);
  const [url = "http://localhost:2379"] = flags.get("listen-client-urls")?.at(-1)?.split(",") ?? [];
  const { hostname, port } = new URL(url);
  let directory: string | undefined;
  Deno.serve({ hostname: hostname.replace(/^\[|\]$/g, ""), port: Number(port), onListen() {} }, (request) => {
    const { pathname } = new URL(request.url);
    if (["/health", "/livez", "/readyz"].includes(pathname)) return Response.json({ health: "true", reason: "" });
    if (pathname !== dataDirectoryUrlPath) {
      return new Response("This stand-in does not serve etcd's API\n", { status: 404 });
    }
    return new Response(directory ??= makeDataDirectory(flags.get("data-dir")?.at(-1)));
  });
}

/** Creates the data directory. Without `--data-dir`, it is temporary and removed on exit. */
function makeDataDirectory(given: string | undefined): string {
  if (given) {
    Deno.mkdirSync(given, { recursive: true, mode: 0o700 });
    return resolve(given);
  }
  const directory = Deno.makeTempDirSync({ prefix: "sauropod-etcd-" });
  addEventListener("unload", () => Deno.removeSync(directory, { recursive: true }));
  return directory;
}
