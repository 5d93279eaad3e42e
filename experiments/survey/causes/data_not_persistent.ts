import type { Container, Volume, VolumeMount } from "../../../api/gen/types.ts";
import { isBeingDeleted } from "../../../api/meta.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { keyOf } from "../../../client/cache.ts";
import { ofKind, someOf } from "../../objects/objects.ts";
import type { Workload } from "../input/application.ts";
import type { SurveySubject } from "../input/input.ts";
import { workloadNameOf } from "../input/running_application.ts";
import { isJob } from "../input/workloads.ts";
import { advice } from "../remedies/remedies.ts";
import type { Cause, Suspicion } from "../weakness.ts";

interface Database {
  readonly name: string;
  /** The last part of the names of its server's usual images. */
  readonly images: readonly string[];
  /** The directories in which those images keep the data. */
  readonly directories: readonly string[];
}

/** Caches, queues and search engines are left out, because they often run without a disk on purpose. */
const databases: readonly Database[] = [
  {
    name: "PostgreSQL",
    images: ["postgres", "postgresql", "postgis", "timescaledb"],
    directories: ["/var/lib/postgresql/data", "/var/lib/postgresql", "/var/lib/pgsql/data", "/bitnami/postgresql"],
  },
  { name: "MariaDB", images: ["mariadb"], directories: ["/bitnami/mariadb"] },
  { name: "MySQL", images: ["mysql", "mysql-server"], directories: ["/var/lib/mysql", "/bitnami/mysql"] },
  { name: "MongoDB", images: ["mongo", "mongodb"], directories: ["/data/db", "/bitnami/mongodb"] },
  { name: "Cassandra", images: ["cassandra"], directories: ["/var/lib/cassandra", "/bitnami/cassandra"] },
  { name: "ClickHouse", images: ["clickhouse", "clickhouse-server"], directories: ["/var/lib/clickhouse"] },
  { name: "CouchDB", images: ["couchdb"], directories: ["/opt/couchdb/data"] },
  { name: "InfluxDB", images: ["influxdb"], directories: ["/var/lib/influxdb", "/var/lib/influxdb2"] },
  { name: "SQL Server", images: [], directories: ["/var/opt/mssql"] },
];

/** These first arguments start the server. Any other word may be a client that the image also contains. */
const serverArguments = /^(-|(postgres|mysqld|mariadbd|mongod|cassandra|influxd)$)/;
/** The routers and arbiters of MongoDB use its image and its directory, but hold no data. */
const rolesWithoutData = /\b(arbiter|mongos)\b/;
/** A persistent volume at such a path is taken not to hold the database's own files. */
const sidePaths = /backup|dump|initdb|\blogs?\b/;

export const dataNotPersistent: Cause = {
  name: "data not persistent",
  meaning: "A database keeps its files in a place that is deleted with its pod, or a pod's claim is being deleted.",
  checks: {},
  doubts: ({ subject }) => [
    ...ofDeletedClaims(subject),
    ...subject.application.workloads.filter((each) => each.replicas !== 0 && !isJob(each)).flatMap(doubtsOf),
  ],
};

/** Only a running cluster has such claims. For an update, the model's remarks name them. */
function ofDeletedClaims({ contents, application }: SurveySubject): Suspicion[] {
  const deleted = new Set(ofKind(contents?.objects ?? [], "PersistentVolumeClaim").filter(isBeingDeleted).map(keyOf));
  if (contents === undefined || deleted.size === 0) return [];
  // A pod that is ending too, as in a scale-down, was meant to lose its claim.
  const lasting = contents.pods.filter(({ pod, from }) => from !== null && !isBeingDeleted(pod));
  const podsByWorkload = Map.groupBy(lasting, ({ owner }) => workloadNameOf(owner));
  return application.workloads.flatMap((workload): Suspicion[] => {
    const mounted = new Set(podsByWorkload.get(workload.name)?.flatMap(({ pod }) => claimKeysOf(pod)));
    const claims = [...mounted.intersection(deleted)];
    return claims.length === 0 ? [] : [{
      blamed: workload,
      workload,
      severity: "error",
      explanation: `These claims are being deleted, so their data may be lost when its pods end: ${someOf(claims)}.`,
      remedy: advice("Save that data before a drain or a rollout."),
    }];
  });
}

function doubtsOf(workload: Workload): Suspicion[] {
  const { containers = [], volumes = [] } = workload.template.spec ?? {};
  if (rolesWithoutData.test(workload.name)) return [];
  const [place] = containers.flatMap((each) => placeText(each, volumes) ?? []);
  if (place === undefined) return [];
  const unless = workload.replicas === 1 ? "" : ", unless another replica has a copy";
  return [{
    blamed: workload,
    workload,
    // The data may be disposable, or be restored when the pod starts.
    severity: "warning",
    explanation: `${place}, so a drain, a rollout or a lost node erases the data${unless}.`,
    remedy: advice("Put the data on a PersistentVolumeClaim, or list this in --accept if it is disposable."),
  }];
}

/** Says where a container keeps a database's files, or returns undefined if that may outlast the pod or is unknown. */
function placeText(container: Container, volumes: readonly Volume[]): string | undefined {
  const mounts = container.volumeMounts?.filter(({ readOnly }) => !readOnly) ?? [];
  const volumeOf = ({ name }: VolumeMount) => volumes.find((each) => each.name === name);
  const stated = container.env?.findLast(({ name }) => name === "PGDATA")?.value;
  // A dump hides the value, and a reference to another variable is not resolved here.
  const directory = stated !== undefined && /^\/[^$]*$/.test(stated) ? stated : undefined;
  // Without a stated directory, a setting that the manifest does not show may point to any persistent volume.
  const candidates = directory === undefined
    ? mounts.filter(({ mountPath }) => !sidePaths.test(mountPath))
    : mounts.filter(({ mountPath }) => isWithin(directory, mountPath))
      .sort((a, b) => b.mountPath.length - a.mountPath.length).slice(0, 1);
  if (candidates.some((each) => mayOutlastPod(volumeOf(each)))) return undefined;

  const server = serverOf(container);
  const holdsData = ({ mountPath }: VolumeMount) =>
    databases.some(({ directories }) => directories.includes(mountPath.replace(/\/+$/, ""))) ||
    server !== undefined && [directory ?? server.directories].flat().some((each) => isWithin(each, mountPath));
  const mount = candidates.find((each) => isScratch(volumeOf(each)) && holdsData(each));
  if (mount !== undefined) {
    const kind = volumeOf(mount)?.ephemeral ? "an ephemeral volume" : "an emptyDir";
    return `Its container ${container.name} has a database's directory, ${mount.mountPath}, on ${kind}`;
  }
  return server && `Its container ${container.name} has an image of ${server.name} and no persistent volume for it`;
}

/** Returns the database whose server a container runs, as far as its image and its arguments show that. */
function serverOf({ image = "", command, args: [first = "-"] = [] }: Container): Database | undefined {
  const name = image.split("/").at(-1)?.split(/[:@]/)[0] ?? "";
  return command?.length || !serverArguments.test(first)
    ? undefined
    : databases.find(({ images }) => images.includes(name));
}

function isScratch(volume: Volume | undefined): boolean {
  return (volume?.emptyDir ?? volume?.ephemeral) !== undefined;
}

/** A mount without a volume belongs to one of a StatefulSet's claim templates. */
function mayOutlastPod(volume: Volume | undefined): boolean {
  const { configMap, secret, projected, downwardAPI } = volume ?? {};
  return !isScratch(volume) && (configMap ?? secret ?? projected ?? downwardAPI) === undefined;
}

function isWithin(path: string, directory: string): boolean {
  return `${path}/`.startsWith(directory.replace(/\/*$/, "/"));
}
