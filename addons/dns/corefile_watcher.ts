import type { ConfigMap } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { configMaps } from "../../api/resources.ts";
import { createInformer, type InformerDeps, type RestClient } from "../../client/mod.ts";
import { Mutex } from "../../platform/async/mod.ts";
import { settingsFromCorefile } from "./core/configuration.ts";
import { CorefileError } from "./core/corefile.ts";
import type { Settings } from "./core/settings.ts";
import { defaultCorefile } from "./manifests.ts";

export interface CorefileWatcher {
  stop(): void;
}

interface WatcherDeps extends InformerDeps {
  readonly client: RestClient;
  readonly apply: (settings: Settings) => Promise<void>;
  readonly refused: (message: string) => void;
}

/**
 * Applies `first`, and then each change of the ConfigMap, which is watched because its mounted copy lags by up to a
 * minute. An invalid Corefile is ignored; if it is the first, the default configuration is used.
 */
export async function watchCorefile(first: string, deps: WatcherDeps): Promise<CorefileWatcher> {
  const { client, log } = deps;
  let lastText: string | null = null;
  let isReloadEnabled = true;
  const mutex = new Mutex();

  async function serve(text: string): Promise<void> {
    if (text === lastText || !isReloadEnabled) return;
    const isFirst = lastText === null;
    lastText = text;
    try {
      const settings = settingsFromCorefile(text);
      await deps.apply(settings);
      isReloadEnabled = settings.reload;
      if (!isFirst) log.info("reloaded the Corefile");
    } catch (error) {
      if (!(error instanceof CorefileError)) throw error;
      const fallbackNote = isFirst ? "using the default Corefile until it is fixed" : "keeping the previous Corefile";
      log.error("failed to load the Corefile", { error: error.message, meanwhile: fallbackNote });
      deps.refused(`${error.message}; ${fallbackNote}`);
      if (isFirst) await deps.apply(settingsFromCorefile(defaultCorefile));
    }
  }

  await serve(first);
  const selection = { namespace: "kube-system", fieldSelector: "metadata.name=coredns" };
  const informer = createInformer<ConfigMap & KubeObject>(client, configMaps, selection, deps);
  const changed = ({ data }: Readonly<ConfigMap>) => {
    const text = data?.["Corefile"];
    if (text === undefined) return;
    mutex.run(() => serve(text)).catch((error) => log.error("failed to apply the Corefile", { error }));
  };
  informer.subscribe({ added: changed, updated: (_, now) => changed(now) });
  informer.start();
  return { stop: () => informer.stop() };
}
