/** The objects that the probe `controller` gives the user's controller to work on. */
import type { KubeObject } from "../../../api/meta.ts";
import { defineResource, type ResourceInfo } from "../../../api/resources.ts";
import { nullIfNotFound, type RestClient } from "../../../client/mod.ts";
import type { ProbePace } from "./probe_paces.ts";

export interface ObjectProbe extends ProbePace {
  /** The manifest, which each object follows. */
  readonly object: KubeObject;
  /** Returns null if the controller has done its work on the object. */
  whyUnfinished(object: KubeObject): string | null;
}

const runLabel = "sauropod.dev/controller-probe";
/** Controllers add their own suffixes, and many names may have only 63 characters. */
const baseNameLengthMax = 20;

export class ProbeObjects {
  readonly info: ResourceInfo;
  readonly probe: ObjectProbe;
  /** The options that list or watch them. */
  readonly selection: { readonly namespace?: string; readonly labelSelector: string };
  readonly #runId: string;

  constructor(info: ResourceInfo, probe: ObjectProbe, runId: string) {
    this.info = info;
    this.probe = probe;
    this.#runId = runId;
    const { namespace = "default" } = probe.object.metadata ?? {};
    this.selection = { ...info.namespaced && { namespace }, labelSelector: `${runLabel}=${runId}` };
  }

  /** Returns null if the API does not serve the object's kind yet. */
  static async discover(
    probe: ObjectProbe,
    runId: string,
    client: RestClient,
  ): Promise<ProbeObjects | null> {
    const { apiVersion = "", kind = "" } = probe.object;
    const [version = "", group = ""] = apiVersion.split("/").reverse();
    const response = await client.raw(`/${group === "" ? "api" : "apis"}/${apiVersion}`).catch(nullIfNotFound);
    const list: { resources?: { name: string; kind: string; namespaced: boolean }[] } = await response?.json() ?? {};
    const served = list.resources?.find((each) => each.kind === kind && !each.name.includes("/"));
    if (served === undefined) return null;
    return new ProbeObjects(defineResource(group, version, kind, served.name, served), probe, runId);
  }

  nameOf(suffix: number | string): string {
    const { name = "probe" } = this.probe.object.metadata ?? {};
    return `${name.slice(0, baseNameLengthMax).replace(/[.-]+$/, "")}-${this.#runId}-${suffix}`;
  }

  /** A manifest that was exported from a cluster loses its status and its identity. */
  create(name: string, client: RestClient): Promise<KubeObject> {
    const { status: _status, metadata: { labels, annotations } = {}, ...rest }: KubeObject & { status?: unknown } =
      this.probe.object;
    const { namespace } = this.selection;
    const metadata = {
      name,
      ...namespace !== undefined && { namespace },
      labels: { ...labels, [runLabel]: this.#runId },
      ...annotations && { annotations },
    };
    return client.create<KubeObject>(this.info, { ...rest, metadata });
  }

  get(name: string, client: RestClient): Promise<KubeObject> {
    return client.get(this.info, name, this.selection.namespace);
  }

  async delete(name: string, client: RestClient): Promise<void> {
    await client.delete(this.info, name, this.selection.namespace, { propagationPolicy: "Background" })
      .catch(nullIfNotFound);
  }

  async remainingNames(client: RestClient): Promise<string[]> {
    return (await client.list(this.info, this.selection)).items.map(({ metadata }) => metadata?.name ?? "");
  }

  async removeFinalizers(name: string, client: RestClient): Promise<void> {
    const { labelSelector: _selector, ...place } = this.selection;
    await client.patch(this.info, { name, ...place }, "merge", { metadata: { finalizers: null } }).catch(
      nullIfNotFound,
    );
  }
}
