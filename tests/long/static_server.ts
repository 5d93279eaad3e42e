import { contentTypeOf } from "../../addons/dashboard/core/content_types.ts";

/** Serves a directory on the loopback, as a plain file server would. */
export function serveDirectory(directory: string): { origin: string } & AsyncDisposable {
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async ({ url }) => {
    const file = new URL(url).pathname.replace(/\/$/, "/index.html");
    const bytes = await Deno.readFile(directory + file).catch(() => null);
    if (bytes === null) return new Response(null, { status: 404 });
    return new Response(bytes, { headers: { "content-type": contentTypeOf(file) ?? "text/plain" } });
  });
  return { origin: `http://127.0.0.1:${server.addr.port}`, [Symbol.asyncDispose]: () => server.shutdown() };
}
