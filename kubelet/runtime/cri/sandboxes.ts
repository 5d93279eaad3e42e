import type { Disk } from "../../../platform/mod.ts";
import type { PodLogs } from "../pod_logs.ts";
import { type Sandbox, type SandboxConfig } from "../types.ts";
import { type CriClient, isNotFound, toRuntimeError } from "./client.ts";
import { type PodOwner, sandboxConfigAnnotation, selectorOf, valueOf } from "./labels.ts";
import { type CriInput, type CriMessage, sandboxStates } from "./messages.ts";
import type { PodCgroups } from "./pod_cgroups.ts";
import { toCriSandboxConfig } from "./sandbox_config.ts";

export interface SandboxesConfig {
  readonly owner: PodOwner;
  readonly logs: PodLogs;
  readonly nodeAddress: string;
  readonly cgroups: PodCgroups;
}

/** Manages the runtime's pod sandboxes, and caches the details that need a PodSandboxStatus call. */
export class Sandboxes {
  readonly #config: SandboxesConfig;
  readonly #client: CriClient;
  readonly #disk: Disk;
  /** The immutable facts of each sandbox, by its ID. An entry is removed with its sandbox. */
  readonly #known = new Map<string, { readonly config: SandboxConfig; readonly ip: string }>();

  constructor(config: SandboxesConfig, client: CriClient, disk: Disk) {
    this.#config = config;
    this.#client = client;
    this.#disk = disk;
  }

  async run(config: SandboxConfig): Promise<Sandbox> {
    await this.#disk.mkdir(this.logDirectory(config));
    await this.#config.cgroups.create(config);
    try {
      const { pod_sandbox_id: id } = await this.#client.call("RunPodSandbox", { config: this.criConfig(config) });
      const { status } = await this.#client.call("PodSandboxStatus", { pod_sandbox_id: id });
      if (status === undefined) throw new TypeError(`the runtime returned no status for sandbox ${id}`);
      return await this.#sandboxOf(status);
    } catch (error) {
      // This message comes from host-local, the CNI IPAM plug-in.
      throw toRuntimeError(error, /no IP addresses available/.test(String(error)) ? "exhausted" : "failed");
    }
  }

  async list(podUid?: string): Promise<Sandbox[]> {
    const filter = { label_selector: selectorOf(this.#config.owner, podUid) };
    const { items } = await this.#client.call("ListPodSandbox", { filter });
    if (podUid === undefined) {
      const ids = new Set(items.map(({ id }) => id));
      for (const id of this.#known.keys()) if (!ids.has(id)) this.#known.delete(id);
    }
    const sandboxes = await Promise.all(items.map((item) => this.#sandboxOf(item)));
    return sandboxes.sort((a, b) => b.attempt - a.attempt);
  }

  /** Returns the configuration that a sandbox was created with, or null if the ID is unknown. */
  async configOf(id: string): Promise<SandboxConfig | null> {
    const known = this.#known.get(id);
    if (known !== undefined) return known.config;
    try {
      const { status } = await this.#client.call("PodSandboxStatus", { pod_sandbox_id: id });
      return status === undefined ? null : configIn(status.annotations);
    } catch (error) {
      if (isNotFound(error)) return null;
      throw toRuntimeError(error);
    }
  }

  criConfig(config: SandboxConfig): CriInput<"PodSandboxConfig"> {
    const { owner, cgroups } = this.#config;
    return toCriSandboxConfig(config, {
      owner,
      logDirectory: this.logDirectory(config),
      cgroupParent: cgroups.parentOf(config),
    });
  }

  /** Removes a pod's cgroup and logs once its last sandbox has gone. */
  async cleanUp(config: SandboxConfig): Promise<void> {
    if ((await this.list(config.podUid)).length > 0) return;
    await this.#config.cgroups.remove(config);
    await this.#disk.remove(this.logDirectory(config), { recursive: true });
  }

  logDirectory(config: SandboxConfig): string {
    return this.#config.logs.directoryOf(config);
  }

  async #sandboxOf(
    item: Pick<CriMessage<"PodSandbox">, "id" | "state" | "created_at" | "annotations" | "metadata">,
  ): Promise<Sandbox> {
    const { ip } = this.#known.get(item.id) ?? await this.#fetchDetails(item.id, item.annotations);
    return {
      id: item.id,
      podUid: item.metadata?.uid ?? "",
      namespace: item.metadata?.namespace ?? "",
      name: item.metadata?.name ?? "",
      attempt: item.metadata?.attempt ?? 0,
      state: item.state === sandboxStates.ready ? "ready" : "notReady",
      createdAtMs: Number(item.created_at / 1_000_000n),
      ip,
    };
  }

  async #fetchDetails(id: string, annotations: CriMessage<"PodSandbox">["annotations"]) {
    const config = configIn(annotations);
    const { status } = await this.#client.call("PodSandboxStatus", { pod_sandbox_id: id }).catch((error) => {
      if (isNotFound(error)) return { status: undefined }; // The sandbox was removed after the listing.
      throw error;
    });
    const ip = config?.hostNetwork === true ? this.#config.nodeAddress : status?.network?.ip ?? "";
    // A sandbox without an address is not cached, because it may still get one.
    if (config !== null && ip !== "") {
      this.#known.set(id, { config, ip });
      await this.#config.cgroups.adopt(config);
    }
    return { ip };
  }
}

function configIn(annotations: CriMessage<"PodSandbox">["annotations"]): SandboxConfig | null {
  const text = valueOf(annotations, sandboxConfigAnnotation);
  return text === "" ? null : JSON.parse(text) as SandboxConfig; // Trusted: only this kubelet's sandboxes are listed.
}
