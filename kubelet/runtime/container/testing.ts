/** Makes container runtimes for tests, with busybox as their only image. */
import {
  type CniNetwork,
  createLauncher,
  createPodNetwork,
  type ImageStore,
  openCgroups,
  podCgroup,
} from "../../../containers/mod.ts";
import { createDenoPlatform, loadArchives } from "../../../platform/deno/mod.ts";
import type { LocalRuntime } from "../local/runtime.ts";
import { createContainerRuntime } from "./driver.ts";

const image = "docker.io/library/busybox:1";
export const under = {
  image,
  longCommand: ["sh", "-c", 'trap "exit 143" TERM; echo started; while :; do sleep 0.05; done'],
};

/** A store that has one image. */
function storeOf(layer: string): ImageStore {
  const stored = {
    id: "sha256:b0",
    names: [image],
    sizeBytes: 1,
    config: {
      env: ["GREETING=hello"],
      entrypoint: [],
      cmd: ["sh"],
      workingDir: "",
      user: "",
      stopSignal: "",
      exposedPorts: [],
      volumes: [],
      labels: {},
    },
    isLocal: false,
    layers: [layer],
    createdAtMs: 0,
    lastUsedAtMs: 0,
  };
  const find = (name: string) => Promise.resolve(name === image ? stored : null);
  return { find, hold: () => Promise.resolve(), list: () => Promise.resolve([stored]) } as unknown as ImageStore;
}

interface Made {
  readonly runtime: LocalRuntime;
  cleanUp(): Promise<void>;
}

interface Options {
  /** These plug-ins connect the pods. Without them, the network's bridge does. */
  readonly plugins?: CniNetwork;
  readonly hasCgroups?: boolean;
}

export async function make(directory: string, { plugins, hasCgroups = true }: Options = {}): Promise<Made> {
  const platform = createDenoPlatform({ component: "test", logLevel: "error" });
  const launcher = createLauncher(platform, { directory: `${directory}/launcher`, processor: Deno.build.arch });
  const podCidr = "10.250.1.0/24";
  const network = createPodNetwork(
    {
      clusterCidr: "10.250.0.0/16",
      podCidr,
      serviceCidr: "10.250.240.0/20",
      ...(plugins === undefined ? {} : { plugins }),
    },
    { launcher, disk: platform.disk },
  );
  await network.setUp();
  // Without a line of mountinfo, no cgroup hierarchy is found.
  const disk = hasCgroups ? platform.disk : { ...platform.disk, readFile: () => Promise.resolve(new Uint8Array(0)) };
  const cgroups = await openCgroups({ ...platform, disk, signal: (pids, name) => launcher.signal(pids, name) });
  const images = storeOf(`${directory}/busybox`);
  const cluster = directory.slice(directory.lastIndexOf("/") + 1);
  const runtime = createContainerRuntime({
    dataDirectory: `${directory}/node`,
    // A dozen of the worker's addresses: enough to run out of.
    podCidr: "10.250.1.0/28",
    nodeAddress: network.nodeAddress,
    cluster,
    node: "w1",
    owner: directory,
    denoPath: Deno.execPath(),
    processor: Deno.build.arch,
  }, { ...platform, launcher, images, cgroups, network, archives: await loadArchives() });
  return {
    runtime,
    async cleanUp() {
      await cgroups.removeTree(podCgroup({ cluster }));
      await Deno.remove(directory, { recursive: true });
    },
  };
}
