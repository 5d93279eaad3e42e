import type { Container, Namespace, NetworkPolicy, Pod } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { isPodTerminal } from "../api/pods.ts";
import { namespaces, networkPolicies, pods } from "../api/resources.ts";
import { ApiError } from "../api/status.ts";
import { createInformer } from "../client/mod.ts";
import type { Informer } from "../client/types.ts";
import type { Timer } from "../platform/mod.ts";
import { compilePolicies, type Policies } from "./core/policies.ts";
import * as limits from "./limits.ts";
import { onChange, slimMetadata, type ViewDeps } from "./watching.ts";

/** Watches and compiles NetworkPolicies. Pods and namespaces are watched only once a policy exists. */
export class PolicyView {
  /** Null if there are no policies. */
  current: Policies | null = null;
  readonly #policies: Informer<NetworkPolicy & KubeObject>;
  readonly #pods: Informer<Pod & KubeObject>;
  readonly #namespaces: Informer<Namespace & KubeObject>;
  readonly #isSimulated: (address: string) => boolean;
  readonly #deps: ViewDeps;
  #subjectsSynced: Promise<unknown> | null = null;
  #timer: Timer | null = null;

  constructor(isSimulated: (address: string) => boolean, changed: () => void, deps: ViewDeps) {
    this.#deps = deps;
    this.#isSimulated = isSimulated;
    this.#policies = createInformer(deps.client, networkPolicies, {}, deps);
    this.#pods = createInformer<Pod & KubeObject>(deps.client, pods, { transform: slimPod }, deps);
    this.#namespaces = createInformer(deps.client, namespaces, {}, deps);
    const scheduleCompile = () => {
      this.#timer ??= deps.timers.schedule(limits.policyCoalesceMs, () => {
        this.#timer = null;
        this.#compile().then(
          changed,
          (error) => deps.log.error("failed to compile NetworkPolicies", { error: String(error) }),
        );
      });
    };
    onChange(this.#policies, scheduleCompile, (policy) => policy.spec);
    onChange(this.#namespaces, scheduleCompile, (namespace) => namespace.metadata?.labels);
    onChange(
      this.#pods,
      (pod) => this.#isRelevant(pod) && scheduleCompile(),
      (
        pod,
      ) => [
        pod.metadata?.uid,
        pod.metadata?.labels,
        pod.metadata?.deletionTimestamp,
        pod.status?.podIP,
        isPodTerminal(pod),
      ],
    );
  }

  /** Resolves once `current` is complete, or after reporting that listing is forbidden, so Services still work. */
  async start(report: (problem: string) => void): Promise<void> {
    const { client, log } = this.#deps;
    this.#policies.start();
    const compiled = this.#policies.synced.then(() => this.#compile());
    try {
      await Promise.race([compiled, client.list(networkPolicies, { limit: 1 })]);
    } catch (error) {
      if (error instanceof ApiError && error.code === 403) {
        const problem = `NetworkPolicies are not enforced: ${error.message}`;
        log.error(problem);
        report(problem);
        return void compiled.then(() => report(""));
      }
    }
    await compiled;
  }

  stop(): void {
    this.#timer?.cancel();
    for (const informer of [this.#policies, this.#pods, this.#namespaces]) informer.stop();
  }

  #isRelevant({ status }: Readonly<Pod>): boolean {
    return status?.podIP !== undefined && !this.#isSimulated(status.podIP);
  }

  async #compile(): Promise<void> {
    if (this.#policies.list().length > 0) {
      await (this.#subjectsSynced ??= Promise.all([this.#pods, this.#namespaces].map((informer) => {
        informer.start();
        return informer.synced;
      })));
    }
    this.current = compilePolicies({
      policies: this.#policies.list(),
      pods: this.#pods.list().filter((pod) => this.#isRelevant(pod)),
      namespaces: this.#namespaces.list(),
    });
  }
}

/** Keeps only the fields that policies can refer to, since every proxy holds every pod. */
function slimPod({ metadata, spec, status }: Pod): Pod & KubeObject {
  const withPorts = (containers: readonly Container[] = []) =>
    containers.flatMap(({ name, ports, restartPolicy = "" }) =>
      ports === undefined ? [] : { name, ports, restartPolicy }
    );
  return {
    metadata: slimMetadata(metadata),
    spec: {
      hostNetwork: spec?.hostNetwork ?? false,
      containers: withPorts(spec?.containers),
      initContainers: withPorts(spec?.initContainers),
    },
    status: { phase: status?.phase ?? "", ...(status?.podIP === undefined ? {} : { podIP: status.podIP }) },
  };
}
