/** Implements `demo --export` and `demo --virtual`. */
import { startSiteServer } from "../addons/dashboard/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { onSignals, toAbsolutePath } from "../cluster/system/mod.ts";
import type { PlanOptions } from "../experiments/demo/read_plan.ts";
import { siteOf, writeSite } from "../experiments/demo/site.ts";
import { listenOnLoopback } from "./dashboard/listen.ts";
import { startBrowser } from "./open.ts";
import { ok, print, printNote } from "./output.ts";

export async function exportDemo(options: PlanOptions, directory: string): Promise<void> {
  await writeSite(toAbsolutePath(directory), await siteOf(options, printNote));
  ok(`wrote the site to ${directory}; any web server can serve it`);
  if (options.file !== undefined || options.tour !== undefined) {
    printNote(
      "it shows your objects without annotations, arguments and the values of Secrets, ConfigMaps and variables, unless their file is marked",
    );
  }
}

export async function serveVirtualDemo(
  options: PlanOptions & { readonly port: number | undefined; readonly url: boolean },
): Promise<void> {
  const files = await siteOf(options, printNote);
  const server = await listenOnLoopback((address) => startSiteServer(address, files, cliPlatform()), options.port);
  const ended = Promise.withResolvers<void>();
  using _signals = onSignals(ended.resolve, ["SIGINT", "SIGTERM", "SIGHUP"]);
  print(await server.url());
  printNote("the cluster runs in the browser, in virtual time; the page is served until Ctrl-C");
  if (!options.url) startBrowser(await server.url());
  await ended.promise;
  await server.stop();
}
