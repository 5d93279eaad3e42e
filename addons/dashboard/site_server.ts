import type { Address, Component, Platform } from "../../platform/mod.ts";
import { rejectionReason } from "./core/guard.ts";
import { contentTypeOf } from "./core/content_types.ts";
import type { PageFiles } from "./types.ts";

/** Serves the static site of a demo to this machine. Its page states its own content security policy. */
export function startSiteServer(
  address: Address,
  files: PageFiles,
  { network }: Pick<Platform, "network">,
): Component & { url(): Promise<string> } {
  const listener = network.http.serve({
    address,
    handler({ url, headers }) {
      const { pathname, host } = new URL(url);
      const rejection = rejectionReason({ host: headers.get("host") ?? host, origin: headers.get("origin") }, true);
      if (rejection !== null) return new Response(rejection, { status: 403 });
      const name = pathname.slice(1) || "index.html";
      const bytes = files.get(name);
      if (bytes === undefined) return new Response("Not found", { status: 404 });
      const type = contentTypeOf(name) ?? "text/plain; charset=utf-8";
      return new Response(bytes, {
        headers: { "content-type": type, "content-encoding": "gzip", "cache-control": "no-store" },
      });
    },
  });
  return {
    ready: listener.then(() => {}),
    url: async () => `${(await listener).url}/`,
    stop: () => listener.then((each) => each.close(), () => {}),
  };
}
