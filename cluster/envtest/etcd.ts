import { parseFlags } from "./flags.ts";

/** Where the apiserver's stand-in leaves its store, so that it survives a restart of the apiserver alone. */
export const snapshotPath = "/sauropod/snapshot";

/** The stand-in for etcd. It answers the health check and keeps a snapshot; the store is in the apiserver's process. */
export function serveEtcd(args: readonly string[]): void {
  const [url = "http://localhost:2379"] = parseFlags(args).get("listen-client-urls")?.at(-1)?.split(",") ?? [];
  const { hostname, port } = new URL(url);
  let snapshot: ArrayBuffer | null = null;
  Deno.serve({ hostname: hostname.replace(/^\[|\]$/g, ""), port: Number(port), onListen() {} }, async (request) => {
    const { pathname } = new URL(request.url);
    if (["/health", "/livez", "/readyz"].includes(pathname)) return Response.json({ health: "true", reason: "" });
    if (pathname !== snapshotPath) return new Response("This stand-in does not serve etcd's API\n", { status: 404 });
    if (request.method !== "PUT") return new Response(snapshot, { status: snapshot === null ? 404 : 200 });
    snapshot = await request.arrayBuffer();
    return new Response(null, { status: 204 });
  });
}
