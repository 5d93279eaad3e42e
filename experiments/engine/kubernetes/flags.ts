/**
 * The flags of Kubernetes's programs, whose working directory has the files of `identities.ts`. Those that decide
 * behaviour are kubeadm's.
 * @see kubernetes/cmd/kubeadm/app/phases: controlplane/manifests.go and etcd/local.go
 */
import { clientRateLimitOf, type ClusterSpec, timersOf } from "../../../cluster/model/mod.ts";
import { isEtcdBefore } from "./etcd_version.ts";
import type { ProgramName } from "./programs.ts";

export type ProgramFlags = Readonly<Partial<Record<ProgramName, readonly string[]>>>;

function nameOf(flag: string): string {
  return flag.split("=", 1)[0] ?? "";
}

/** As with kubeadm's `extraArgs`, a given flag replaces the default of its name. A repeated list would be joined instead. */
export function withFlags(defaults: readonly string[], given: readonly string[] = []): string[] {
  const replaced = new Set(given.map(nameOf));
  return [...defaults.filter((flag) => !replaced.has(nameOf(flag))), ...given];
}

export function etcdFlags(version: string): string[] {
  const isOld = isEtcdBefore(version, "3.6");
  return [
    "--snapshot-count=10000",
    `--${isOld ? "experimental-" : ""}watch-progress-notify-interval=5s`,
    isOld ? "--experimental-initial-corrupt-check=true" : "--feature-gates=InitialCorruptCheck=true",
  ];
}

export function apiServerFlags(port: number, etcdUrls: readonly string[], host = "127.0.0.1"): string[] {
  return [
    `--etcd-servers=${etcdUrls.join()}`,
    ...[`--secure-port=${port}`, `--bind-address=${host}`, `--advertise-address=${host}`],
    // An address of the loopback is no valid endpoint of the Service `kubernetes`.
    ...host === "127.0.0.1" ? ["--endpoint-reconciler-type=none"] : [],
    "--service-cluster-ip-range=127.255.0.0/16",
    ...["--tls-cert-file=server.crt", "--tls-private-key-file=server.key", "--client-ca-file=ca.crt"],
    ...["--service-account-key-file=sa.pub", "--service-account-signing-key-file=sa.key"],
    ...["--service-account-issuer=https://kubernetes.default.svc", "--authorization-mode=Node,RBAC"],
  ];
}

export const kubeadmApiServerFlags = ["--allow-privileged=true", "--enable-admission-plugins=NodeRestriction"];

export function schedulerFlags(apiServerUrl: string): string[] {
  return ["--kubeconfig=scheduler.conf", `--master=${apiServerUrl}`, "--secure-port=0"];
}

export function controllerManagerFlags(apiServerUrl: string): string[] {
  return [
    ...["--kubeconfig=controller-manager.conf", `--master=${apiServerUrl}`, "--secure-port=0"],
    ...["--use-service-account-credentials=true", "--controllers=*,bootstrapsigner,tokencleaner"],
    ...["--root-ca-file=ca.crt", "--service-account-private-key-file=sa.key"],
    ...["--cluster-signing-cert-file=ca.crt", "--cluster-signing-key-file=ca.key"],
    // The default is a directory of the system's, which the program would try to create.
    "--flex-volume-plugin-dir=flex-volumes",
  ];
}

/** Returns the flags that give the programs a cluster's timers and client rate limits, and then those that are given. */
export function flagsOfCluster(spec: ClusterSpec, given: ProgramFlags = {}): ProgramFlags {
  const { store, node, leaderElection: lease } = timersOf(spec.timers, spec.timerOverrides);
  const election = [
    `--leader-elect-lease-duration=${lease.leaseDurationMs}ms`,
    `--leader-elect-renew-deadline=${lease.renewDeadlineMs}ms`,
    `--leader-elect-retry-period=${lease.retryPeriodMs}ms`,
  ];
  return {
    etcd: withFlags([
      `--heartbeat-interval=${store.tickMs * store.heartbeatTicks}`,
      `--election-timeout=${store.tickMs * store.electionTicks}`,
    ], given.etcd),
    "kube-apiserver": withFlags(
      ["not-ready", "unreachable"].map((taint) =>
        `--default-${taint}-toleration-seconds=${Math.ceil(node.podEvictionMs / 1_000)}`
      ),
      given["kube-apiserver"],
    ),
    "kube-scheduler": withFlags([...election, ...rateLimitFlags(spec, "scheduler")], given["kube-scheduler"]),
    "kube-controller-manager": withFlags([
      ...election,
      ...rateLimitFlags(spec, "controller"),
      `--node-monitor-period=${node.monitorPeriodMs}ms`,
      `--node-monitor-grace-period=${node.monitorGraceMs}ms`,
      `--node-eviction-rate=${1_000 / node.evictionIntervalMs}`,
    ], given["kube-controller-manager"]),
  };
}

/** Without the setting, Kubernetes keeps its own limits. It has no flag that removes them, so `none` sets high ones. */
function rateLimitFlags(spec: ClusterSpec, client: "scheduler" | "controller"): string[] {
  if (spec.clientRateLimits === undefined) return [];
  const { qps, burst } = clientRateLimitOf(spec, client) ?? { qps: 5_000, burst: 5_000 };
  return [`--kube-api-qps=${qps}`, `--kube-api-burst=${burst}`];
}
