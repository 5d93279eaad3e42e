import type { Service } from "../../../../api/gen/types.ts";
import { utf8 } from "../../../../base/bytes.ts";
import { crc32c } from "../../../../base/crc32c.ts";
import { gatewayPorts } from "../../limits.ts";
import { oldestFirst } from "../plan.ts";
import type { Source } from "../rule.ts";

/**
 * Every Gateway has an address of its own: a LoadBalancer Service beside the controller's, which leads each of its ports to
 * a port of the controller's pods that nobody else has. The Services are the only record of that, so all pods agree.
 */

/** On such a Service: its Gateway's uid. */
export const gatewayLabel = "sauropod.dev/gateway";

export class GatewayServices {
  readonly #byName: ReadonlyMap<string | undefined, Readonly<Service>>;
  /**
   * Maps each of the pod's ports to its holder, `service:port`. If two Services name the same port, the older has it.
   */
  readonly #holders = new Map<number, string>();

  constructor(existing: readonly Readonly<Service>[]) {
    this.#byName = new Map(existing.map((each) => [each.metadata?.name, each]));
    for (const { metadata, spec } of oldestFirst(existing)) {
      for (const { port, targetPort } of spec?.ports ?? []) {
        const offset = Number(targetPort) - gatewayPorts.first;
        if (offset >= 0 && offset < gatewayPorts.count) {
          this.#holders.getOrInsert(Number(targetPort), `${metadata?.name}:${port}`);
        }
      }
    }
  }

  of(gateway: Source): Readonly<Service> | undefined {
    return this.#byName.get(nameOf(gateway));
  }

  /** Undefined until the Service says so. */
  podPort(gateway: Source, port: number): number | undefined {
    const target = Number(this.of(gateway)?.spec?.ports?.find((each) => each.port === port)?.targetPort);
    return this.#holders.get(target) === `${nameOf(gateway)}:${port}` ? target : undefined;
  }

  /** As it should be. It belongs to `own`, and goes with it. */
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
          const targetPort = this.podPort(gateway, port) ?? this.#take(`${nameOf(gateway)}:${port}`);
          return targetPort === undefined ? [] : [{ name: `port-${port}`, port, targetPort }];
        }),
      },
    };
  }

  /**
   * Picks a free port by a hash, and not the lowest: one that was just released may still get clients of its last
   * Gateway.
   */
  #take(holder: string): number | undefined {
    const { first, count } = gatewayPorts;
    for (let at = crc32c(utf8(holder)) >>> 0; this.#holders.size < count; at++) {
      if (this.#holders.getOrInsert(first + at % count, holder) === holder) return first + at % count;
    }
    return undefined;
  }
}

function nameOf({ name, uid }: Source): string {
  return `gateway-${name.replaceAll(".", "-").slice(0, 46)}-${uid.slice(-8)}`;
}
