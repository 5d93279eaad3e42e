/** Follows the ConfigMaps, Secrets and claims of the default namespace, and what its pods answer. */
import type { DataObjectView } from "../../../addons/dashboard/lesson_types.ts";
import type { ConfigMap, PersistentVolumeClaim, Pod, Secret } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isPodReady } from "../../../api/pods.ts";
import * as resources from "../../../api/resources.ts";
import { createInformer, type Informer } from "../../../client/mod.ts";
import type { Subject } from "../../engine/subjects/subject.ts";
import { workloadOf } from "../story_symptoms.ts";
import type { CheckDeps } from "./checks.ts";

const namespace = "default";
const shown = { objects: 4, lines: 3, lineLength: 60, pods: 12 };

export class DataObjects {
  responses: Readonly<Record<string, string>> = {};
  readonly #deps: CheckDeps;
  readonly #configMaps: Informer<ConfigMap>;
  readonly #secrets: Informer<Secret>;
  readonly #claims: Informer<PersistentVolumeClaim>;

  constructor({ client, platform }: Subject, deps: CheckDeps) {
    this.#deps = deps;
    this.#configMaps = createInformer(client, resources.configMaps, { namespace }, platform);
    this.#secrets = createInformer(client, resources.secrets, { namespace }, platform);
    this.#claims = createInformer(client, resources.persistentVolumeClaims, { namespace }, platform);
    for (const informer of [this.#configMaps, this.#secrets, this.#claims]) informer.start();
  }

  get #pods(): Readonly<Pod>[] {
    return this.#deps.view.pods.list().filter(({ metadata }) => metadata?.namespace === namespace);
  }

  /** Sends a request to the first declared port of each ready pod. */
  async askPods(): Promise<void> {
    const responses: Record<string, string> = {};
    for (const { metadata, spec, status } of this.#pods.filter(isPodReady).slice(0, shown.pods)) {
      const port = spec?.containers[0]?.ports?.[0]?.containerPort;
      if (port === undefined) continue;
      const result = await this.#deps.model.request(status?.podIP ?? "", port, { timeoutMs: 250 });
      if ("failure" in result) continue;
      responses[`${namespace}/${metadata?.name}`] = firstLineOf(/<title>([^<]*)/.exec(result.body)?.[1] ?? result.body);
    }
    this.responses = responses;
  }

  view(): DataObjectView[] {
    const viewOf = (kind: string, { metadata: { name = "" } = {} }: KubeObject, lines: string[]) => ({
      kind,
      name,
      lines: lines.slice(0, shown.lines).map(firstLineOf),
      users: [
        ...new Set(
          this.#pods.filter((pod) => namesUsedBy(pod)[kind]?.includes(name)).map((pod) => workloadOf(pod) ?? ""),
        ),
      ],
    });
    return [
      ...this.#configMaps.list().filter(({ metadata }) => metadata?.name !== "kube-root-ca.crt")
        .map((each) => viewOf("ConfigMap", each, Object.entries(each.data ?? {}).map((entry) => entry.join(": ")))),
      ...this.#secrets.list().map((each) =>
        viewOf("Secret", each, Object.keys(each.data ?? {}).map((key) => `${key}: ••••••`))
      ),
      ...this.#claims.list().map((each) =>
        viewOf("PersistentVolumeClaim", each, [
          `${each.spec?.resources?.requests?.["storage"]} · ${each.status?.phase}`,
          ...each.spec?.volumeName ? [`PersistentVolume ${each.spec.volumeName}`] : [],
        ])
      ),
    ].slice(0, shown.objects);
  }
}

function firstLineOf(text: string): string {
  return text.trim().slice(0, shown.lineLength).replace(/\n.*/s, "");
}

function namesUsedBy({ spec }: Readonly<Pod>): Record<string, (string | undefined)[]> {
  const { containers = [], volumes = [] } = spec ?? {};
  const sources = containers.flatMap(({ envFrom = [] }) => envFrom);
  const values = containers.flatMap(({ env = [] }) => env).map(({ valueFrom }) => valueFrom);
  return {
    ConfigMap: [
      ...sources.map((each) => each.configMapRef?.name),
      ...values.map((each) => each?.configMapKeyRef?.name),
      ...volumes.map((each) => each.configMap?.name),
    ],
    Secret: [
      ...sources.map((each) => each.secretRef?.name),
      ...values.map((each) => each?.secretKeyRef?.name),
      ...volumes.map((each) => each.secret?.secretName),
    ],
    PersistentVolumeClaim: volumes.map((each) => each.persistentVolumeClaim?.claimName),
  };
}
