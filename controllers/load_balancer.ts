import type { Service } from "../api/gen/types.ts";
import { hasFinalizer } from "../api/meta.ts";
import { must } from "../base/assert.ts";
import { parseCidr } from "../base/ip.ts";
import { keyOf } from "../client/mod.ts";
import { compareByCreation } from "./core/action.ts";
import {
  ingressAddresses,
  loadBalancerFinalizer,
  reconcileLoadBalancer,
  wantsLoadBalancer,
} from "./core/load_balancer.ts";
import { index, type Informers } from "./informers.ts";
import type { Controller } from "./runner.ts";

/** Assigns addresses from `cidr` to LoadBalancer Services. The proxies serve those addresses. */
export function loadBalancerController({ services }: Informers, cidr: string): Controller {
  const range = must(parseCidr(cidr), `not a range of addresses: ${cidr}`);
  const isRelevant = (service: Readonly<Service>) =>
    wantsLoadBalancer(service) || hasFinalizer(service, loadBalancerFinalizer);
  const holders = (address: string) => services.byIndex(index.ingressAddress, address);
  const requesters = (address: string) => services.byIndex(index.awaitedAddress, address);
  return {
    name: "service",
    serial: true,
    objects: services,
    keys: () => services.list().filter(isRelevant).sort(compareByCreation).map(keyOf),
    subscribe(enqueue) {
      function changed(old: Readonly<Service>, service: Readonly<Service>): void {
        const currentAddresses = ingressAddresses(service);
        const freed = ingressAddresses(old).filter((address) => !currentAddresses.includes(address));
        const waiting = freed.length === 0 ? [] : [...freed, ""].flatMap(requesters);
        for (const each of [service, ...currentAddresses.flatMap(holders), ...waiting]) {
          if (isRelevant(each)) enqueue(keyOf(each));
        }
      }
      services.subscribe({
        added: (service) => changed({}, service),
        updated: changed,
        deleted: (old) => changed(old, {}),
      });
    },
    async sync(key, context) {
      const service = services.get(key);
      if (service === undefined) return;
      const isAskedFor = (address: string) => requesters(address).length > 0;
      await context.execute(reconcileLoadBalancer({ service, range, holders, isAskedFor }));
    },
  };
}
