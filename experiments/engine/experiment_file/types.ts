/** An experiment file after it has been read and checked. Everything is plain data, which a worker thread can receive. */
import type { EnvFromSource } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { FaultRequest } from "../../../cluster/host/faults/mod.ts";
import type { ImageSource, ManifestObject, Taint } from "../../../cluster/model/mod.ts";
import type { UpRequest } from "../../../cluster/operations/lifecycle/mod.ts";
import type { Input, ManifestOptions } from "../../input/types.ts";
import type { Assumption } from "../../objects/assumption.ts";
import type { DoubtCode } from "../../report/doubts.ts";
import type { ProbePace } from "../clients/probe_paces.ts";
import type { WaitCondition } from "./wait_condition.ts";
import type { ProgramFlags } from "../kubernetes/flags.ts";
import type { RunDoubt } from "../recording/run_doubt.ts";

export interface Experiment {
  readonly file: string;
  /** The file's text without what may be a password, which the report records. */
  readonly source: string;
  readonly seed: number;
  readonly repeat: number;
  readonly accept?: readonly DoubtCode[];
  readonly variants: readonly Variant[];
  /** Whether the live runs of a repetition follow each other on one temporary cluster. All variants must then describe the same one. */
  readonly reusesCluster?: true;
}

/** The experiment with one combination of the values of `vary`. */
export interface Variant {
  /** Such as `cluster.timers.nodeMonitorGrace=20s`. It is empty without `vary`. */
  readonly name: string;
  /** The row of the scenario `control-plane` for which it stands. */
  readonly case?: FailureCase;
  /** Null if the file describes no cluster. */
  readonly cluster: ClusterDescription | null;
  readonly containers: ContainerTimes;
  readonly traffic: readonly Traffic[];
  /** The steps before the traffic starts. */
  readonly setup?: readonly Step[];
  readonly steps: readonly Step[];
  /** The command for each NAME of `found/NAME`. */
  readonly finders?: ReadonlyMap<string, UserCommand>;
  readonly expect: Expectations;
  /** The assumptions of its preparation that touch its figures. */
  readonly doubts?: readonly RunDoubt[];
}

export interface FailureCase {
  readonly target: string;
  readonly fault: "kill" | "pause" | "partition" | "shutdown" | "slow-disk";
}

export interface ClusterDescription {
  readonly line: number;
  /** The subject is a whole cluster, only its store, etcd in the store's place, or a cluster on three machines. */
  readonly subject: "cluster" | "store" | "etcd" | "machines";
  readonly request: UpRequest;
  /** The names of the fields that the file sets. */
  readonly given: readonly string[];
  readonly waitMs: number;
  readonly images: readonly ImageSource[];
  readonly objects: readonly ManifestObject[];
  /** The settings with which the objects were read, and with which those of `apply` steps are. */
  readonly manifestOptions?: ManifestOptions;
  /** The dump that gives the nodes, and its other objects, which are created before the manifests. */
  readonly from?: string;
  readonly restored: readonly ManifestObject[];
  /** A sentence for each reason why the dump may lack some of its cluster's pods. */
  readonly missingPods?: readonly string[];
  readonly assumptions: readonly Assumption[];
  readonly places?: readonly Place[];
  /** Only the subject `kubernetes` uses them. */
  readonly kubernetesFlags?: ProgramFlags;
  /** The pods without a controller for which a run waits. */
  readonly barePods?: readonly ObjectName[];
}

/** A workload that starts while only the target's nodes take new pods. */
export interface Place {
  readonly object: ObjectName;
  readonly target: string;
}

/** How long simulated containers take to serve, and to stop after SIGTERM, unless their pods' annotations say it. */
export interface ContainerTimes {
  readonly startMs: number;
  readonly stopMs: number;
}

interface TrafficBase {
  /** The name in reports, such as `service/shop`. */
  readonly name: string;
  readonly line: number;
  readonly rate: number;
  readonly timeoutMs: number;
}

export interface ApplicationTraffic extends TrafficBase {
  readonly kind: "service" | "ingress";
  readonly target: string;
  readonly namespace: string;
  /** The number or name of a Service's port. The default is its first. */
  readonly port: string | undefined;
  readonly protocol: "http" | "https" | "tcp";
  readonly host: string | undefined;
  readonly path: string | undefined;
  readonly keepAlive: boolean;
  /** The way by which modelled requests arrive. Without it, they reach every endpoint. */
  readonly via?: "nodes" | "load-balancer" | undefined;
  /** The default is GET, or POST with a body. */
  readonly method?: string | undefined;
  readonly body?: string | undefined;
  /** The names are in lower case. */
  readonly headers?: Readonly<Record<string, string>>;
  /** The certificates that the server's must be signed by. Without them, it is not verified. */
  readonly ca?: { readonly path: string; readonly pem: string } | undefined;
  /** How many times a failed request is sent again. */
  readonly retries?: number;
  /** The target in which a pod sends the requests. Without it they come from outside the nodes. */
  readonly from?: string | undefined;
}

/** A client that runs as a pod, and reports its operations in its output. */
export interface ClientPod {
  readonly image: string;
  /** If it is empty, the image's own command runs. */
  readonly command: readonly string[];
  /** The files in the client's working directory. */
  readonly files: readonly { readonly path: string; readonly name: string; readonly bytes: Uint8Array }[];
  readonly env: Readonly<Record<string, string>>;
  readonly envFrom?: readonly EnvFromSource[];
  readonly labels: Readonly<Record<string, string>>;
  readonly graceMs: number;
}

/** The client sets its own pace. `rate` and `timeoutMs` only decide how long a run waits for it to recover. */
export interface PodTraffic extends TrafficBase {
  readonly kind: "pod";
  readonly namespace: string;
  readonly pod: ClientPod;
  readonly database?: ObjectName | undefined;
  readonly check?: "registers" | undefined;
  readonly from: string | undefined;
}

export interface LeaseTraffic extends TrafficBase {
  readonly kind: "lease";
  readonly target: string;
  readonly namespace: string;
}

export interface WorkloadTraffic extends TrafficBase {
  readonly kind: "workload";
  readonly object: ObjectName;
  /** The number of ready pods that it needs. The default is all its replicas. */
  readonly ready: number | undefined;
}

export interface RegisterTraffic extends TrafficBase {
  readonly kind: "api" | "store";
  /** The work that traffic to the API also gives the scheduler or the controller manager. */
  readonly probe?: "bind" | "reconcile" | undefined;
  /** Whether it is the item `controlPlane`, which goes through the balancer and has the probes. */
  readonly probesControlPlane?: true;
  /** The item `controller` becomes part of that item. Its file is read after the experiment's. */
  readonly controllerPath?: string;
  readonly controller?: ControllerFile;
  /** Traffic to the store is checked while it runs, in windows of this length, and its history is not kept. */
  readonly windowMs?: number | undefined;
}

/** The user's own controller, as its file describes it. */
export interface ControllerFile {
  readonly file: string;
  readonly command: readonly string[];
  readonly directory: string;
  readonly replicas: number;
  /** They are applied before it starts. */
  readonly objects: readonly ManifestObject[];
  readonly probe: ProbePace & { readonly object: KubeObject; readonly until: WaitCondition };
}

export type Traffic = ApplicationTraffic | PodTraffic | LeaseTraffic | WorkloadTraffic | RegisterTraffic;

/** An object that a step names, such as `deployment/shop`. */
export interface ObjectName {
  readonly resource:
    | "deployments"
    | "statefulsets"
    | "daemonsets"
    | "replicasets"
    | "pods"
    | "nodes"
    | "services"
    | "jobs"
    /** Only the cluster knows the resource, and the step's condition has the word for it. */
    | "other";
  readonly namespace: string;
  readonly name: string;
}

/** A command of the user's, which runs on this machine or in a pod. */
export type UserCommand =
  & { readonly command: readonly string[]; readonly timeoutMs: number }
  & (
    | { readonly kind: "run"; readonly directory: string }
    | { readonly kind: "exec"; readonly object: ObjectName; readonly container: string | undefined }
  );

export interface AwaitedCondition {
  /** The object's kind as kubectl takes it, such as `pvc` or `cluster.postgresql.cnpg.io`. */
  readonly kind: string;
  readonly type: string;
  readonly status: string;
}

export interface NemesisAim {
  /** The pods or nodes, in the words that follow `one-of/`. */
  readonly on: string;
  readonly namespace: string;
  /** The default is all that a target can take. */
  readonly faults: readonly ("kill" | "pause" | "partition")[] | undefined;
}

export type Action =
  | UserCommand
  /** The step `terminate` is a `kill` of machines with `terminates`, and `restart` of components a `shutdown` with `isRolling`. */
  | { readonly kind: "fault"; readonly request: FaultRequest; readonly terminates?: true; readonly isRolling?: true }
  | { readonly kind: "heal" | "resume"; readonly target: string | undefined }
  | { readonly kind: "sleep" | "settle"; readonly ms: number }
  /** Without `aim`, it strikes the members of the store. */
  | { readonly kind: "nemesis"; readonly ms: number; readonly aim?: NemesisAim }
  | {
    readonly kind: "wait";
    readonly object: ObjectName;
    readonly timeoutMs: number;
    readonly replicas?: number | undefined;
    readonly condition?: AwaitedCondition;
  }
  | { readonly kind: "drain"; readonly target: string; readonly timeoutMs: number }
  | { readonly kind: "uncordon"; readonly target: string }
  | { readonly kind: "taint"; readonly target: string; readonly taint: Taint }
  /** `missed` says why the step cannot have its effect, if the run leaves out the objects that matter. */
  | Input & { readonly kind: "apply"; readonly path: string; readonly missed?: string }
  | { readonly kind: "scale"; readonly object: ObjectName; readonly replicas: number }
  | { readonly kind: "restart" | "rollback"; readonly object: ObjectName }
  /** Deletes a pod, one pod of a workload, or the pods of a selector. */
  | { readonly kind: "delete"; readonly gracePeriodSeconds?: number }
    & ({ readonly object: ObjectName } | { readonly pods: PodSelection });

export interface PodSelection {
  readonly namespace: string;
  readonly labelSelector: string;
  /** Only one of the pods is meant, which the run's seed chooses. */
  readonly isOne: boolean;
}

export type Step = Action & {
  readonly line: number;
  /** The verb and its value, such as `kill worker-2`. */
  readonly text: string;
};

/** Upper limits, which hold for each traffic in each run. Times are milliseconds, and `failed` is a share. */
export interface Expectations {
  readonly outage?: number;
  readonly outageSum?: number;
  readonly gap?: number;
  readonly failed?: number;
  readonly p99?: number;
  /** The acknowledged writes that a client pod did not find again. */
  readonly lost?: number;
  /** The histories of registers in a run that may fail to be linearizable. */
  readonly linearizable?: 0;
}
