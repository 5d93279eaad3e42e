/** docs/job-schedulers.md describes the fields. */
export interface SchedulerFile {
  readonly path: string;
  /** The absolute path of the file's directory. */
  readonly directory: string;
  readonly name: string;
  readonly schedulerName: string;
  readonly builtInScheduler: boolean;
  readonly namespacePerUser: boolean;
  /** Whether the scheduler also places pods that belong to no job. */
  readonly plainPods: boolean;
  /** The name of the port at which it serves kube-scheduler's metrics. */
  readonly metrics?: string;
  readonly kubernetesVersion?: string;
  readonly featureGates: readonly string[];
  readonly periodMs: number | undefined;
  readonly startTimeoutMs: number;
  readonly stallTimeoutMs: number;
  /** The environment's values have replaced the defaults. */
  readonly variables: Readonly<Record<string, string>>;
  readonly ports: readonly string[];
  readonly files: ReadonlyMap<string, unknown>;
  readonly install: readonly unknown[];
  /** The name of a port, by the name of a Service. */
  readonly webhooks: ReadonlyMap<string, string>;
  readonly commands: ReadonlyMap<string, string>;
  readonly setup: readonly unknown[];
  readonly queue: readonly unknown[];
  readonly job: readonly unknown[];
  readonly pod: unknown;
  /** The variable by which `job` hands the pods to a controller, if it does. */
  readonly podTemplate: "job.template" | "task.template" | undefined;
  readonly admitted?: {
    readonly apiVersion: string;
    readonly kind: string;
    readonly field: string;
    readonly values: readonly string[];
  };
}

/** The names of the webhooks' certificates and key in `RUN_DIR`. */
export const certificateFiles = { ca: "ca.crt", cert: "tls.crt", key: "tls.key" } as const;
