import type { Manifest } from "../../../addons/common/mod.ts";
import type { StorageClass } from "../../../api/gen/types.ts";
import { storageClasses } from "../../../api/resources.ts";
import { localProvisioner } from "../../../api/volume_binding.ts";
import type { KeyPair } from "../../../platform/mod.ts";
import {
  type AddOn,
  type ClusterSpec,
  dnsServiceAddress,
  isRootless,
  runtimesWhere,
  type WorkerRuntime,
} from "../../model/mod.ts";

/** All that the CLI and the kubelets know of an add-on. Its code is loaded only when its objects are asked for. */
export interface AddOnDefinition {
  readonly summary: string;
  /** `up` enables it unasked wherever it can work. */
  readonly isUsual: boolean;
  /**
   * The add-on's pods run `cluster/entry/NAME.ts` as the image `sauropod.dev/NAME`. It is absent for an add-on without
   * pods.
   */
  readonly program?: {
    readonly runtimes: readonly WorkerRuntime[];
    readonly v8Flags: string;
    /** It keeps files in a volume. */
    readonly writes?: boolean;
    /** Advice for users of other runtimes. */
    readonly hint?: string;
  };
  /** The step that the user must take after enabling or disabling the add-on in a running cluster. */
  readonly afterChange?: string;
  /** In the order in which they are made. */
  objects(spec: ClusterSpec, certificateFor: CertificateFor): Promise<readonly Manifest[]>;
}

/** The certificate that a Secret of kube-system holds, or a new one for that host. */
export type CertificateFor = (wanted: { readonly secret: string; readonly host: string }) => Promise<KeyPair>;

/** For claims that name no class. While all workers share a disk, a volume need not wait for its pod's node. */
export const defaultClass: StorageClass = {
  metadata: { name: "standard", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
  provisioner: localProvisioner,
  reclaimPolicy: "Delete",
  volumeBindingMode: "Immediate",
  allowVolumeExpansion: true,
};

const withRealPods = runtimesWhere(({ images }) => images !== "none");
const withPodNetwork = runtimesWhere(({ podNetwork }) => podNetwork !== "loopback");

export const addOnList: Readonly<Record<AddOn, AddOnDefinition>> = {
  dns: {
    summary: "DNS names for Services and pods",
    isUsual: true,
    program: {
      runtimes: withPodNetwork,
      // It holds names, not objects to compute with: collected early it stays small.
      v8Flags: "--max-old-space-size=128,--optimize-for-size",
      hint: "with other runtimes, pods find Services through environment variables such as WEB_SERVICE_HOST",
    },
    afterChange: "kubelets read the DNS setting when they start: stop and start the cluster",
    async objects(spec) {
      const { dnsObjects } = await import("../../../addons/dns/mod.ts");
      // Two, so that one may end.
      // A federation is several clusters on one machine, and its redundancy lies between them.
      const replicas = spec.federation !== undefined && spec.workers === 1 ? 1 : 2;
      return dnsObjects({ clusterIP: dnsServiceAddress(spec), replicas, byTcp: isRootless(spec) });
    },
  },
  storage: {
    summary: "a default StorageClass for PVCs",
    isUsual: true,
    objects: async ({ roster }) => [
      [
        storageClasses,
        roster === undefined ? defaultClass : { ...defaultClass, volumeBindingMode: "WaitForFirstConsumer" },
      ],
    ],
  },
  snapshots: {
    summary: "VolumeSnapshots",
    isUsual: false,
    objects: async () => (await import("../../../addons/snapshots/mod.ts")).snapshotObjects(),
  },
  ingress: {
    summary: "Ingress and the Gateway API",
    isUsual: false,
    program: {
      runtimes: withRealPods,
      v8Flags: "--enable-experimental-regexp-engine,--max-semi-space-size=4",
    },
    async objects(_spec, certificateFor) {
      const { ingressHome, ingressObjects } = await import("../../../addons/ingress/mod.ts");
      return ingressObjects(await certificateFor({ secret: ingressHome.secret, host: "ingress.local" }));
    },
  },
  metrics: {
    summary: "resource metrics for kubectl top and HPAs",
    isUsual: false,
    program: { runtimes: withRealPods, v8Flags: "--optimize-for-size" },
    async objects(_spec, certificateFor) {
      const { metricsObjects, metricsServer } = await import("../../../addons/metrics/mod.ts");
      return metricsObjects(await certificateFor(metricsServer));
    },
  },
  logging: {
    summary: "pods' logs, kept and searchable",
    isUsual: false,
    program: {
      runtimes: withRealPods,
      v8Flags: "--optimize-for-size",
      writes: true,
    },
    async objects(_spec, certificateFor) {
      const { loggingObjects, logStore } = await import("../../../addons/logging/mod.ts");
      return loggingObjects(await certificateFor(logStore));
    },
  },
  vpa: {
    summary: "VerticalPodAutoscalers, which recommend requests from metrics",
    isUsual: false,
    objects: async () => (await import("../../../addons/vpa/mod.ts")).vpaObjects(),
  },
  dashboard: {
    summary: "the dashboard, served in the cluster with token login",
    isUsual: false,
    program: {
      runtimes: withRealPods,
      v8Flags: "--optimize-for-size",
      hint: "deno task cluster dashboard needs no pod",
    },
    async objects() {
      const { dashboardObjects } = await import("../../../addons/dashboard/mod.ts");
      return dashboardObjects(await (await import("./dashboard_page.ts")).buildPage());
    },
  },
};
