import * as limits from "./limits.ts";
import { addressesOf } from "../api/service_addresses.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { decide } from "./core/action.ts";
import { reconcileServiceCidr, repairAddress } from "./core/service_addresses.ts";
import { index, type Informers } from "./informers.ts";
import { catchUp } from "./look_up.ts";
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
      if (serviceCidr.metadata?.deletionTimestamp !== undefined) await catchUp(client, [services]);
      const addresses = services.list().flatMap(addressesOf);
      await context.execute(reconcileServiceCidr({ serviceCidr, all: serviceCidrs.list(), addresses }, context.now));
    },
  };
}

/** Repairs IPAddress objects that disagree with the Services. Queue keys are IP addresses. */
export function addressRepair({ ipAddresses, services }: Informers, client: RestClient): Controller {
  return {
    name: "ipaddress-repair",
    keys: () => [...ipAddresses.list().map(keyOf), ...services.list().flatMap(addressesOf)],
    subscribe(enqueue) {
      onAnyChange(ipAddresses, (each) => enqueue(keyOf(each), limits.addressRepairMs));
      onAnyChange(services, (each) => addressesOf(each).forEach((address) => enqueue(address, limits.addressRepairMs)));
    },
    async sync(key, context) {
      const repairs = () => repairAddress(key, ipAddresses.get(key), services.byIndex(index.clusterAddress, key));
      if (repairs().length === 0) return;
      // Catch up first, because a mismatch usually means that one informer is ahead of the other.
      await catchUp(client, [ipAddresses, services]);
      await context.execute(decide(repairs()));
    },
  };
}
