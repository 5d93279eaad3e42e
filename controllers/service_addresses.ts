import * as limits from "./limits.ts";
import { allocatedClusterIps } from "../api/service_addresses.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { makeDecision } from "./core/action.ts";
import { reconcileServiceCidr, repairIpAddress } from "./core/service_addresses.ts";
import { index, type Informers } from "./informers.ts";
import { waitForInformers } from "./look_up.ts";
import { onAnyChange } from "./owned.ts";
import type { Controller } from "./runner.ts";

export function serviceCidrController({ serviceCidrs, services }: Informers, client: RestClient): Controller {
  return {
    name: "service-cidr",
    queueName: "ipaddresses",
    objects: serviceCidrs,
    keys: () => serviceCidrs.list().map(keyOf),
    subscribe(enqueue) {
      function enqueueTerminating(): void {
        for (const each of serviceCidrs.list()) {
          if (each.metadata?.deletionTimestamp !== undefined) enqueue(keyOf(each), limits.batchDelayMs);
        }
      }
      onAnyChange(serviceCidrs, (each) => enqueue(keyOf(each)));
      onAnyChange(serviceCidrs, enqueueTerminating);
      onAnyChange(services, enqueueTerminating);
    },
    async sync(key, context) {
      const serviceCidr = serviceCidrs.get(key);
      if (serviceCidr === undefined) return;
      if (serviceCidr.metadata?.deletionTimestamp !== undefined) await waitForInformers(client, [services]);
      const addresses = services.list().flatMap(allocatedClusterIps);
      await context.execute(
        reconcileServiceCidr({ serviceCidr, all: serviceCidrs.list(), addresses }, context.now, context.rebase),
      );
    },
  };
}

/** Repairs IPAddress objects that disagree with the Services. Queue keys are IP addresses. */
export function ipAddressRepairController({ ipAddresses, services }: Informers, client: RestClient): Controller {
  return {
    name: "ipaddress-repair",
    keys: () => [...ipAddresses.list().map(keyOf), ...services.list().flatMap(allocatedClusterIps)],
    subscribe(enqueue) {
      onAnyChange(ipAddresses, (each) => enqueue(keyOf(each), limits.addressRepairDelayMs));
      onAnyChange(
        services,
        (each) => allocatedClusterIps(each).forEach((address) => enqueue(address, limits.addressRepairDelayMs)),
      );
    },
    async sync(key, context) {
      const repairs = () => repairIpAddress(key, ipAddresses.get(key), services.byIndex(index.clusterAddress, key));
      if (repairs().length === 0) return;
      // Catch up first, because a mismatch usually means that one informer is ahead of the other.
      await waitForInformers(client, [ipAddresses, services]);
      await context.execute(makeDecision(repairs()));
    },
  };
}
