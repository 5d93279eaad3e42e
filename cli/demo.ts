/** Implements `demo`. */
import { startDashboard } from "../addons/dashboard/mod.ts";
import { buildPage } from "../cluster/host/addons/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { clusterPaths, dataDirectory } from "../cluster/directory/mod.ts";
import { onSignals, requireUnix, toAbsolutePath } from "../cluster/system/mod.ts";
import { type DemoOptions, startDemo } from "../experiments/demo/demo.ts";
import { recordInto } from "../experiments/demo/recorder.ts";
import { enableAddOn } from "./addons.ts";
import { loadKubeconfigContext } from "./dashboard/context.ts";
import { LocalControlPlane } from "./dashboard/plane.ts";
import { listenOnLoopback } from "./dashboard/listen.ts";
import { showInTerminal } from "./demo_terminal.ts";
import { startBrowser } from "./open.ts";
import { ok, print, printNote, printProgress } from "./output.ts";

export interface DemoFlags extends DemoOptions {
  readonly port: number | undefined;
  readonly url: boolean;
  readonly terminal: boolean;
  readonly out: string | undefined;
}

export async function demo(flags: DemoFlags): Promise<void> {
  requireUnix("The demo without --virtual");
  const platform = cliPlatform();
  const stop = new AbortController();
  // A second Ctrl-C, or one during the start, ends this process at once. Another process then removes the cluster.
  let isRunning = false;
  using _signals = onSignals(() => {
    if (isRunning && !stop.signal.aborted) return stop.abort();
    printProgress("Interrupted. The cluster removes itself within a minute");
    Deno.exit(130);
  }, ["SIGINT", "SIGTERM", "SIGHUP"]);
  await using recorder = flags.out === undefined ? undefined : await recordInto(toAbsolutePath(flags.out));
  const page = flags.terminal ? undefined : buildPage();
  page?.catch(() => {});
  const notes: string[] = [];
  const onNote = (line: string) => (notes.push(line), printNote(line));
  {
    await using demo = await startDemo(flags, {
      platform,
      recorder,
      onNote,
      onStart: () => printProgress("Starting three zones"),
      enableAddOn: (spec, name) => enableAddOn(spec, name, flags.waitMs, { isQuiet: true }),
    });
    const { spec } = demo;
    const kubeconfig = `${dataDirectory(spec.name)}/${clusterPaths.kubeconfig}`;
    ok(`cluster ${spec.name} runs until Ctrl-C, which removes it`);
    onNote(`for other terminals: export SAUROPOD_NAME=${spec.name}`);
    onNote(`export KUBECONFIG=${kubeconfig}`);
    isRunning = true;
    if (page === undefined) await showInTerminal(demo, notes, stop.signal, platform);
    else {
      const { cluster, owner } = await loadKubeconfigContext([kubeconfig], undefined, platform);
      await using plane = new LocalControlPlane(spec, platform, demo);
      const options = { cluster, owner, plane, files: await page };
      const dashboard = await listenOnLoopback(
        (address) => startDashboard({ ...options, address }, platform),
        flags.port,
      );
      print(await dashboard.link("always"));
      // The link is single-use, because other local users can read the browser's command line.
      if (!flags.url) startBrowser(await dashboard.link("once"));
      if (!stop.signal.aborted) await new Promise((resolve) => stop.signal.addEventListener("abort", resolve));
      await dashboard.stop();
    }
    printProgress("Removing the cluster");
  }
  ok("removed");
}
