import { createRestClient } from "../../client/mod.ts";
import { certificates } from "../../platform/deno/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { layout, writeTextAtomic } from "../home.ts";
import { type PodRoutes, startMachineController } from "../machines/controller.ts";
import { clusterNetworkOf, createNetworkLauncher } from "../network/pod_network.ts";
import { podPrefix } from "../model/addresses.ts";
import { apiTransport } from "./_api.ts";
import { type Entry, readIdentity, runEntry } from "./_entry.ts";

export function machines(entry: Entry): Component {
  const { spec, platform, reportRole } = entry;
  const { joined, listen = "" } = spec;
  const tls = readIdentity(joined?.node ?? "admin");
  const transport = apiTransport(entry, { tls });
  const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-machines" });
  const homeAddress = joined?.server.replace(/:\d+$/, "") ?? listen;
  return startMachineController({
    place: { podPrefix: podPrefix(spec), homeAddress, joinedAs: joined?.node ?? null },
    routes: podRoutesOf(entry),
    report: (detail) => reportRole("", detail),
  }, { ...platform, client, certificates });
}

function podRoutesOf({ spec, instance, platform, dataDirectory }: Entry): PodRoutes {
  const directory = `${dataDirectory}/data/${instance.name}/network`;
  const parts = async () => {
    const [{ removePeerRoute, LaunchError, addPeerRoute }, launcher] = await Promise.all([
      import("../../containers/mod.ts"),
      createNetworkLauncher(directory, platform),
    ]);
    return { removePeerRoute, LaunchError, addPeerRoute, launcher };
  };
  return {
    async open(neighbour) {
      const { LaunchError, addPeerRoute, launcher } = await parts();
      try {
        await addPeerRoute(neighbour, { launcher });
        return null;
      } catch (error) {
        if (!(error instanceof LaunchError)) throw error;
        return `pods of ${neighbour.node} are unreachable, because ${neighbour.machine} is not on the same network as this machine`;
      }
    },
    async close(neighbour) {
      const { removePeerRoute, launcher } = await parts();
      await removePeerRoute(neighbour, { launcher });
    },
    async admit(peers) {
      await writeTextAtomic(layout.peers, JSON.stringify(peers));
      await (await clusterNetworkOf(spec, `${directory}/shared`, platform))?.setUp();
    },
  };
}

if (import.meta.main) await runEntry(machines);
