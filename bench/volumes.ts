/** Compares a crash-test volume without a fault with a volume of the default class, from inside one pod. */
import type { PersistentVolumeClaim, Pod } from "../api/gen/types.ts";
import { isPodTerminal } from "../api/pods.ts";
import { persistentVolumeClaims, pods } from "../api/resources.ts";
import { failedError } from "../cluster/system/errors.ts";
import { exists } from "../cluster/system/files.ts";
import { percentile } from "../experiments/report/statistics.ts";
import { poll } from "../platform/async/mod.ts";
import { startLiveCluster } from "./live_cluster.ts";
import { describeMachine } from "./machine.ts";

const classes = ["standard", "crash-test"] as const;
const nobody = 65_534;

interface Workload {
  readonly name: string;
  readonly timed: string;
  readonly before?: string;
  readonly after?: string;
}

const fileWorkloads: readonly Workload[] = [
  { name: "20,000 writes of 4 KiB", timed: "dd if=/dev/zero of=small bs=4k count=20000" },
  { name: "1,000 synced writes of 4 KiB", timed: "dd if=/dev/zero of=synced bs=4k count=1000 oflag=dsync" },
  { name: "256 MiB and one sync", timed: "dd if=/dev/zero of=large bs=1M count=256 conv=fsync" },
  { name: "2,000 new files", timed: "touch $(seq 2000)" },
];

const postgresWorkloads: readonly Workload[] = [
  { name: "initdb", timed: "initdb pg" },
  {
    name: "1,000 transactions of pgbench",
    before: `pg_ctl -D pg -l log -o "-k /tmp -h ''" start; pgbench -h /tmp -i postgres`,
    timed: "pgbench -h /tmp -n -t 1000 postgres",
    after: "pg_ctl -D pg stop",
  },
];

/**
 * Prints the CPU milliseconds of the script with its children, of PostgreSQL and of the volume's server. The
 * kubelet turns each `$$` into `$`.
 */
const cpuFunction = `server=$(pgrep -of '[v]olume_server[.][jt]s')
cpu() {
  for pid in $$$$ $server $(pgrep -x postgres); do cat /proc/$pid/stat || :; done |
    sed 's/.*) //' | awk '{ ticks += $12 + $13 + $14 + $15 } END { print ticks * 10 }'
}`;

/** The script writes `INDEX CLASS WALL_MS CPU_MS` for each run to its termination message. */
function scriptOf(workloads: readonly Workload[]): string {
  const runs = workloads.map(({ before = ":", timed, after = ":" }, i) =>
    `${before}; used=$(cpu); began=$(date +%s%3N); ${timed}
    echo ${i} $class $(($(date +%s%3N) - began)) $(($(cpu) - used)) >>/dev/termination-log; ${after}`
  );
  return `${cpuFunction}
    for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done
    for class in ${classes.join(" ")}; do
      mkdir /$class/run; cd /$class/run; ${runs.join("\n")}; cd /; rm -r /$class/run
    done`;
}

function podOf(name: string, script: string): Pod {
  const volumeMounts = classes.map((name) => ({ name, mountPath: `/${name}` }));
  return {
    metadata: { name, namespace: "default" },
    spec: {
      restartPolicy: "Never",
      hostPID: true,
      securityContext: { runAsUser: nobody },
      containers: [{ name: "main", image: "sauropod.dev/host:1", command: ["sh", "-ec", script], volumeMounts }],
      volumes: classes.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
    },
  };
}

export async function benchVolumes(rounds: number, log: (line: string) => void) {
  const machine = await describeMachine();
  const workloads = [...fileWorkloads, ...exists("/usr/lib/postgresql") ? postgresWorkloads : []];
  const workers = { count: 1, runtime: "container" } as const;
  await using cluster = await startLiveCluster({ controlPlanes: 1, hollowNodes: 0, workers, log });
  const { client, platform } = cluster;
  for (const name of classes) {
    await client.create<PersistentVolumeClaim>(persistentVolumeClaims, {
      metadata: { name, namespace: "default" },
      spec: { storageClassName: name, accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    });
  }
  const samples = new Map<string, number[]>();
  for (let round = 1; round <= rounds; round++) {
    const name = `round-${round}`;
    await client.create(pods, podOf(name, scriptOf(workloads)));
    const ended = await poll(platform, { timeoutMs: 600_000, intervalMs: 500 }, async () => {
      const pod = await client.get<Pod>(pods, name, "default");
      return isPodTerminal(pod) && pod;
    });
    if (ended?.status?.phase !== "Succeeded") throw failedError(`The pod of round ${round} did not succeed`);
    const message = ended.status.containerStatuses?.[0]?.state?.terminated?.message ?? "";
    for (const [, key, wallMs, cpuMs] of message.matchAll(/^(\d+ \S+) (\d+) (\d+)$/gm)) {
      samples.getOrInsert(`${key} wall`, []).push(Number(wallMs));
      samples.getOrInsert(`${key} cpu`, []).push(Number(cpuMs));
    }
    log(`round ${round} of ${rounds}`);
  }
  const medianOf = (key: string) => percentile(samples.get(key) ?? [], 50) ?? NaN;
  const figuresOf = (key: string) => ({ wallMs: medianOf(`${key} wall`), cpuMs: medianOf(`${key} cpu`) });
  return {
    benchmark: "volumes",
    rounds,
    machine,
    workloads: workloads.map(({ name }, i) => ({
      name,
      standard: figuresOf(`${i} standard`),
      crashTest: figuresOf(`${i} crash-test`),
    })),
  };
}
