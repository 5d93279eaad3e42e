import { publishPlugins } from "./announce.ts";
import { CsiVolumes, type CsiVolumesDeps } from "./csi_volumes.ts";
import { PluginRegistry, type PluginRegistryDeps } from "./plugins.ts";
import { PublishedVolumeStore } from "./records.ts";

export type { ConnectCsi } from "./plugins.ts";

/** The node side of the Container Storage Interface. */
export interface NodeCsi {
  /** The worker's directory for CSI drivers. It is separate from pod directories, which are removed recursively. */
  readonly root: string;
  readonly volumes: CsiVolumes;
  /** Starts driver discovery. Call it after the Node is registered. */
  start(): Promise<void>;
  stop(): void;
}

export async function openCsi(
  dataDirectory: string,
  deps: Omit<CsiVolumesDeps, "root" | "plugins" | "records" | "signal"> & Pick<PluginRegistryDeps, "connect" | "warn">,
): Promise<NodeCsi> {
  const root = `${dataDirectory}/csi`;
  const shutdown = new AbortController();
  const records = new PublishedVolumeStore(deps.disk, `${dataDirectory}/csi-volumes`);
  await records.load((path) =>
    deps.log.error("the record of a volume is damaged: it may have to be unmounted by hand", { path })
  );
  const plugins = new PluginRegistry(root, {
    ...deps,
    announce: (all) => publishPlugins(deps.client, deps.nodeName, all),
  });
  return {
    root,
    volumes: new CsiVolumes({ ...deps, root, plugins, records, signal: shutdown.signal }),
    start: () => plugins.start(),
    stop() {
      shutdown.abort(new Error("the kubelet is stopping"));
      plugins.stop();
    },
  };
}
