import type { ConfigMap } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { configMaps } from "../../api/resources.ts";
import { createInformer, type InformerDeps, type RestClient } from "../../client/mod.ts";
import { Mutex } from "../../platform/async/mod.ts";
import { settingsFromCorefile } from "./core/configuration.ts";
import { CorefileError, type Environment } from "./core/corefile.ts";
import type { Settings } from "./core/settings.ts";
import { defaultCorefile } from "./manifests.ts";

export interface CorefileWatcher {
  /** False while every Corefile so far was refused, so that a substitute is in use. */
  readonly hasLoaded: boolean;
  stop(): void;
}

interface WatcherDeps extends InformerDeps {
  readonly client: RestClient;
  readonly environment: Environment;
  /** @throws {CorefileError} if the settings cannot be applied, and then changes nothing */
  readonly apply: (settings: Settings) => Promise<void>;
  readonly accepted: (settings: Settings) => void;
  readonly refused: (message: string) => void;
}

/**
 * Applies `first`, and then each change of the ConfigMap, which is watched because its mounted copy lags by up to a
 * minute. A refused Corefile leaves the previous one in use, or a substitute if there is none.
 */
export async function watchCorefile(first: string, deps: WatcherDeps): Promise<CorefileWatcher> {
  const { client, log, environment } = deps;
  let lastText: string | null = null;
  let isReloadEnabled = true;
  let hasLoaded = false;
  const mutex = new Mutex();

  /** Applies as much of a refused Corefile as still serves the cluster, and says what that is. */
  async function substitute(text: string): Promise<string> {
    const usual = settingsFromCorefile(defaultCorefile);
    try {
      const { blocks, ...rest } = settingsFromCorefile(text, { environment, skipsUnsupported: true });
      if (blocks.some(({ cluster }) => cluster !== null)) {
        // The directive that was left out may have been the one that forwards.
        const forwards = usual.blocks.flatMap((block) => block.forwards);
        const completed = blocks.map((each) =>
          each.zone.length > 0 || each.forwards.length > 0 ? each : { ...each, forwards }
        );
        await deps.apply({ ...rest, blocks: completed, httpPorts: [...rest.httpPorts, ...usual.httpPorts] });
        return "the Corefile without its unsupported parts";
      }
    } catch (error) {
      if (!(error instanceof CorefileError)) throw error;
    }
    await deps.apply(usual);
    return "the default Corefile";
  }

  async function serve(text: string): Promise<void> {
    if (text === lastText) return;
    const isFirst = lastText === null;
    lastText = text;
    if (!isReloadEnabled) {
      return log.warn("the Corefile has changed, but the one in use has no `reload`: restart this pod");
    }
    try {
      const settings = settingsFromCorefile(text, { environment });
      await deps.apply(settings);
      hasLoaded = true;
      isReloadEnabled = settings.reload;
      deps.accepted(settings);
      if (!isFirst) log.info("reloaded the Corefile");
    } catch (error) {
      if (!(error instanceof CorefileError)) throw error;
      const meanwhile = hasLoaded
        ? "this pod keeps the previous Corefile"
        : `this pod becomes Ready only if no other is, and then serves ${await substitute(text)}`;
      const message =
        `${error.message}. Correct it by "kubectl -n kube-system edit configmap coredns"; until then ${meanwhile}`;
      log.error("failed to load the Corefile", { error: message });
      deps.refused(message);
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
  return {
    get hasLoaded() {
      return hasLoaded;
    },
    stop: () => informer.stop(),
  };
}
