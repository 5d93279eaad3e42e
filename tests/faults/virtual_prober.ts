/** Probes the simulator by what its components achieve: which kubelets renew their Leases. */
import type { Pod } from "../../api/gen/types.ts";
import { leases, pods } from "../../api/resources.ts";
import type { Subject } from "../../experiments/engine/subjects/subject.ts";
import { outside } from "./model.ts";
import type { ProbeContext, Prober, ProbeResult } from "./scenario.ts";

/** A kubelet with the timers `network` renews its Lease several times in this period. */
const renewalsMs = 6_000;
/** A renewal that was sent before a fault has arrived by then. */
const inFlightMs = 1_000;

export class VirtualProber implements Prober {
  readonly subject: Subject;

  constructor(subject: Subject) {
    this.subject = subject;
  }

  podSpec(): NonNullable<Pod["spec"]> {
    return { terminationGracePeriodSeconds: 1, containers: [{ name: "probe", image: "probe:1" }] };
  }

  async addressOf(_uid: string, name: string): Promise<string | null> {
    const { status } = await this.subject.client.get<Pod>(pods, name, "default");
    return status?.phase === "Running" ? status.podIP ?? null : null;
  }

  async probe({ model }: ProbeContext): Promise<ProbeResult[]> {
    const { timers } = this.subject.platform;
    if (!model.hasApi(outside)) return [];
    await timers.sleep(inFlightMs);
    const before = await this.#leaseVersions();
    await timers.sleep(renewalsMs);
    const after = await this.#leaseVersions();
    return model.nodes.map((name) => ({
      description: `${name} to the API`,
      expected: model.hasApi({ kind: "node", name }),
      reached: before.get(name) !== after.get(name),
    }));
  }

  async #leaseVersions(): Promise<Map<string | undefined, string | undefined>> {
    const { items } = await this.subject.client.list(leases, { namespace: "kube-node-lease" });
    return new Map(items.map(({ metadata }) => [metadata?.name, metadata?.resourceVersion]));
  }
}
