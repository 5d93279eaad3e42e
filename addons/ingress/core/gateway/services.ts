import type { Service } from "../../../../api/gen/types.ts";
import { utf8 } from "../../../../base/bytes.ts";
import { crc32c } from "../../../../base/crc32c.ts";
import { gatewayPorts } from "../../limits.ts";
import { oldestFirst } from "../plan.ts";
import type { Source } from "../rule.ts";

/**
 * Gives each Gateway its own address through a LoadBalancer Service, which maps each Gateway port to a unique port on
 * the controller's pods. The Services are the only record of this mapping, so all pods agree on it.
 */

export const gatewayLabel = "sauropod.dev/gateway";

export class GatewayServices {
  readonly #byName: ReadonlyMap<string | undefined, Readonly<Service>>;
  /** Maps each pod port to the `service:port` that uses it. If two Services claim a port, the older one wins. */
  readonly #portOwners = new Map<number, string>();

  constructor(existing: readonly Readonly<Service>[]) {
    this.#byName = new Map(existing.map((each) => [each.metadata?.name, each]));
    for (const { metadata, spec } of oldestFirst(existing)) {
      for (const { port, targetPort } of spec?.ports ?? []) {
        const offset = Number(targetPort) - gatewayPorts.first;
        if (offset >= 0 && offset < gatewayPorts.count) {
          this.#portOwners.getOrInsert(Number(targetPort), `${metadata?.name}:${port}`);
        }
      }
    }
  }

  of(gateway: Source): Readonly<Service> | undefined {
    return this.#byName.get(nameOf(gateway));
  }

  /** Returns the pod port for a Gateway port, or undefined until the Service has recorded one. */
  podPort(gateway: Source, port: number): number | undefined {
    const target = Number(this.of(gateway)?.spec?.ports?.find((each) => each.port === port)?.targetPort);
    return this.#portOwners.get(target) === `${nameOf(gateway)}:${port}` ? target : undefined;
  }

  /** Builds the desired Service of a Gateway. It is owned by the controller's Service `own` and deleted with it. */
  wanted(gateway: Source, ports: readonly number[], address: string | undefined, own: Readonly<Service>): Service {
    const { name = "", namespace = "", uid = "" } = own.metadata ?? {};
    return {
      metadata: {
        name: nameOf(gateway),
        namespace,
        labels: { [gatewayLabel]: gateway.uid },
        ownerReferences: [{ apiVersion: "v1", kind: "Service", name, uid }],
      },
      spec: {
        type: "LoadBalancer",
        selector: own.spec?.selector ?? {},
        ...(address === undefined ? {} : { loadBalancerIP: address }),
        ports: ports.flatMap((port) => {
          const targetPort = this.podPort(gateway, port) ?? this.#allocatePort(`${nameOf(gateway)}:${port}`);
          return targetPort === undefined ? [] : [{ name: `port-${port}`, port, targetPort }];
        }),
      },
    };
  }

  /** Picks by hash, not lowest first, because a just-released port may still get its old Gateway's traffic. */
  #allocatePort(holder: string): number | undefined {
    const { first, count } = gatewayPorts;
    for (let at = crc32c(utf8(holder)) >>> 0; this.#portOwners.size < count; at++) {
      if (this.#portOwners.getOrInsert(first + at % count, holder) === holder) return first + at % count;
    }
    return undefined;
  }
}

function nameOf({ name, uid }: Source): string {
  return `gateway-${name.replaceAll(".", "-").slice(0, 46)}-${uid.slice(-8)}`;
}
