import { featuresOf } from "../../../api/versions/mod.ts";
import type { Manifest } from "../../../addons/common/mod.ts";
import { diskClasses } from "../../../api/local_classes.ts";
import { storageClasses } from "../../../api/resources.ts";
import { defaultStorageClass } from "../../../api/volume_binding.ts";
import type { KeyPair } from "../../../platform/mod.ts";
import {
  type AddOn,
  type ClusterSpec,
  dnsServiceAddress,
  hostAddress,
  isRootless,
  runtimesWhere,
  type WorkerRuntime,
} from "../../model/mod.ts";

/** An add-on's metadata for the CLI and kubelets. Its code is loaded only when `objects` is called. */
export interface AddOnDefinition {
  readonly summary: string;
  /** Whether `up` enables it by default where it can run. */
  readonly isUsual: boolean;
  /** The add-on's pods, if it has any, run `cluster/entry/NAME.ts` as the image `sauropod.dev/NAME`. */
  readonly program?: {
    readonly runtimes: readonly WorkerRuntime[];
    readonly v8Flags: string;
    /** Whether the program writes to a volume and so needs `--allow-write`. */
    readonly writes?: boolean;
    /** Advice for users of other runtimes. */
    readonly hint?: string;
  };
  /** The step that the user must take after enabling or disabling the add-on in a running cluster. */
  readonly afterChange?: string;
  /** Returns the add-on's objects in creation order. */
  objects(spec: ClusterSpec, certificateFor: CertificateProvider): Promise<readonly Manifest[]>;
}

export type CertificateProvider = (wanted: { readonly secret: string; readonly host: string }) => Promise<KeyPair>;

const withRealPods = runtimesWhere(({ images }) => images !== "none");
const withPodNetwork = runtimesWhere(({ podNetwork }) => podNetwork !== "loopback");

export const addOnDefinitions: Readonly<Record<AddOn, AddOnDefinition>> = {
  dns: {
    summary: "DNS names for Services and pods",
    isUsual: true,
    program: {
      runtimes: withPodNetwork,
      // DNS needs little heap, and collecting early keeps the process small.
      v8Flags: "--max-old-space-size=128,--optimize-for-size",
      hint: "with other runtimes, pods find Services through environment variables such as WEB_SERVICE_HOST",
    },
    afterChange: "kubelets read the DNS setting when they start: stop and start the cluster",
    async objects(spec) {
      const { dnsObjects } = await import("../../../addons/dns/mod.ts");
      // Two replicas tolerate a failure. A one-worker federation member relies on the other clusters instead.
      const replicas = spec.federation !== undefined && spec.workers === 1 ? 1 : 2;
      return dnsObjects({
        clusterIP: dnsServiceAddress(spec),
        hostAddress: hostAddress(spec),
        replicas,
        byTcp: isRootless(spec),
      });
    },
  },
  storage: {
    summary: "StorageClasses for PVCs: the default one, zonal-disk and crash-test",
    isUsual: true,
    objects: async ({ roster }) => [
      [
        storageClasses,
        roster === undefined
          ? defaultStorageClass
          : { ...defaultStorageClass, volumeBindingMode: "WaitForFirstConsumer" },
      ],
      ...diskClasses.map((each): Manifest => [storageClasses, each]),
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
      const { controllerLocation, ingressObjects } = await import("../../../addons/ingress/mod.ts");
      return ingressObjects(await certificateFor({ secret: controllerLocation.secret, host: "ingress.local" }));
    },
  },
  metrics: {
    summary: "resource metrics for kubectl top and HPAs",
    isUsual: false,
    program: { runtimes: withRealPods, v8Flags: "--optimize-for-size" },
    async objects(spec, certificateFor) {
      const { metricsObjects, metricsServer } = await import("../../../addons/metrics/mod.ts");
      return metricsObjects(await certificateFor(metricsServer), featuresOf(spec));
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
