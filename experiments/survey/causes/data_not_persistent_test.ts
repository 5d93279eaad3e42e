import assert from "node:assert/strict";
import type { Container, Volume } from "../../../api/gen/types.ts";
import { sightingsOf } from "../findings.ts";
import { sceneOf } from "../scene.ts";
import { app, type AppShape, examined, fixture, manifestInputOf } from "../testing.ts";
import { dataNotPersistent } from "./data_not_persistent.ts";

const scratch = { emptyDir: {} };
const disk = { hostPath: { path: "/srv" } };
const data = "/var/lib/postgresql/data";

/** @param mounts the volume at each path */
function database(container: Partial<Container>, mounts: Record<string, Partial<Volume>> = {}): AppShape {
  const entries = Object.entries(mounts);
  return {
    on: ["n0"],
    container: { ...container, volumeMounts: entries.map(([mountPath], i) => ({ name: `v${i}`, mountPath })) },
    pod: { volumes: entries.map(([, volume], i) => ({ ...volume, name: `v${i}` })) },
  };
}

async function claimOf(shape: AppShape): Promise<string> {
  return (await fixture([app(shape)])).atRest(dataNotPersistent);
}

Deno.test("dataNotPersistent warns of a data directory on an emptyDir, whatever the image is called", async () => {
  const shapes = [
    database({ image: "example.com/ledger:1" }, { [data]: scratch }),
    database({ image: "example.com/ledger:1" }, { "/var/lib/mysql/": scratch, "/backup": disk }),
    database({ image: "mongo:8" }, { "/data": scratch }),
    database({ image: "postgres", env: [{ name: "PGDATA", value: "/a/b/c" }] }, { "/a": disk, "/a/b": scratch }),
  ];
  for (const shape of shapes) {
    assert.match(await claimOf(shape), /^warning deployment\/web: .* on an emptyDir, so .* data\. Put/);
  }
  assert.match(await claimOf({ ...shapes[0], on: ["n0", "n1"] }), /unless another replica has a copy/);
});

Deno.test("dataNotPersistent warns of a database's server without a volume for its data", async () => {
  const shapes = [
    database({ image: "registry.example.com:5000/library/postgres:17@sha256:0" }),
    database({ image: "mysql:8", args: ["--skip-name-resolve"] }, {
      "/tmp": scratch,
      "/etc/mysql": { configMap: { name: "db" } },
    }),
  ];
  for (const shape of shapes) assert.match(await claimOf(shape), /an image of \w+SQL and no persistent volume/);
});

Deno.test("dataNotPersistent is silent if the data may be on a persistent volume, or nothing shows a database", async () => {
  const image = "postgres:17";
  const shapes = [
    database({ image }, {
      [data]: { persistentVolumeClaim: { claimName: "v0" } },
      "/tmp": scratch,
      "/var/run/postgresql": scratch,
    }),
    database({ image }, { "/var/lib/postgresql": scratch, [data]: disk }),
    database({ image, envFrom: [{ configMapRef: { name: "db" } }] }, { [data]: scratch, "/pgdata": disk }),
    database({ image, env: [{ name: "PGDATA", value: "/backup/data" }] }, { [data]: scratch, "/backup": disk }),
    database({ image, command: ["sh"] }, { "/tmp": scratch }),
    database({ image, args: ["psql"] }),
    database({ image: "prometheuscommunity/postgres-exporter" }),
    database({ image: "redis:8" }, { "/data": scratch }),
    { ...database({ image: "mongo:8" }, { "/data/db": scratch }), name: "mongo-arbiter" },
    { ...database({ image }), kind: "Job" },
  ];
  for (const [i, shape] of shapes.entries()) assert.equal(await claimOf(shape), "", `shape ${i}`);
});

Deno.test("a survey of drains alone warns of a database on an emptyDir, since a drain erases it", async () => {
  const { examination, options } = await examined([app(database({}, { [data]: scratch }))], ["drain"]);
  const causes = sightingsOf(examination, options.selection).map(({ weakness }) => weakness.cause);
  assert.ok(causes.includes(dataNotPersistent.name), causes.join());
});

Deno.test("dataNotPersistent takes a StatefulSet's claim template for a persistent volume", async () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const durable = app({
    kind: "StatefulSet",
    container: { image: "postgres", volumeMounts: [{ name: "data", mountPath: data }] },
    spec: { volumeClaimTemplates: [{ metadata: { name: "data" }, spec }] },
  });
  const input = await manifestInputOf([durable, app({ name: "scratch", container: { image: "postgres" } })]);
  const doubts = dataNotPersistent.doubts?.(sceneOf(input, [], () => []));
  assert.deepEqual(doubts?.map(({ blamed }) => blamed.name), ["deployment/scratch"]);
});
