/** Programs of the Kubernetes CSI project, unchanged. tests/README.md says how to build them. */
import assert from "node:assert/strict";
import { csiMetadataKeys } from "../../../api/csi.ts";
import { claim, from, image, object, patient, pod, snapshot, type User } from "../../e2e/storage_user.ts";
import { programPath } from "../../../platform/deno/test_tools.ts";

const driver = "io.kubernetes.storage.mock";

/** Returns the paths of programs that the running test has declared, by name. */
export function outsidePrograms(names: readonly string[]): Map<string, string> {
  return new Map(names.map((name) => [name, programPath(name)]));
}

/** Driver and registrar in one pod, with the paths that every driver's manifest has. */
function driverPod(programs: ReadonlyMap<string, string>): object {
  const places = [
    ["/csi", "/var/lib/kubelet/plugins/mock", "DirectoryOrCreate", "None"],
    ["/registration", "/var/lib/kubelet/plugins_registry", "Directory", "None"],
    ["/var/lib/kubelet/pods", "/var/lib/kubelet/pods", "Directory", "Bidirectional"],
    ["/var/lib/kubelet/plugins", "/var/lib/kubelet/plugins", "Directory", "Bidirectional"],
    ...[...programs].map(([name, path]) => [`/${name}`, path, "File", "None"]),
  ];
  const common = {
    image,
    securityContext: { privileged: true },
    env: [{ name: "CSI_ENDPOINT", value: "/csi/csi.sock" }],
    volumeMounts: places.map(([mountPath, , , mountPropagation], i) => ({
      name: `v${i}`,
      mountPath,
      mountPropagation,
    })),
  };
  const containers = [
    { name: "driver", ...common, command: ["/mock-driver", "-v=3", "-enable-topology", "-node-expand-required"] },
    {
      name: "registrar",
      ...common,
      command: [
        "/csi-node-driver-registrar",
        "--csi-address=/csi/csi.sock",
        "--kubelet-registration-path=/var/lib/kubelet/plugins/mock/csi.sock",
      ],
    },
  ];
  const volumes = places.map(([, path, type], i) => ({ name: `v${i}`, hostPath: { path, type } }));
  return object("v1", "Pod", "mock", { spec: { ...patient, nodeName: "worker-2", containers, volumes } });
}

export async function useOutsideDriver(user: User, programs: ReadonlyMap<string, string>): Promise<void> {
  const { test } = user;
  const socket = { [csiMetadataKeys.controllerSocket]: `${user.csiOf("worker-2")}/plugins/mock/csi.sock` };
  await user.apply(
    driverPod(programs),
    object("storage.k8s.io/v1", "CSIDriver", driver, { spec: {} }, socket),
    object("storage.k8s.io/v1", "StorageClass", "mock", { provisioner: driver, allowVolumeExpansion: true }),
    object("snapshot.storage.k8s.io/v1", "VolumeSnapshotClass", "mock", { driver, deletionPolicy: "Delete" }),
    claim("mocked", { storageClassName: "mock" }),
    pod("mocked", { data: "mocked" }),
    snapshot("mocked", { persistentVolumeClaimName: "mocked" }, "mock"),
    claim("mocked-again", { storageClassName: "mock", ...from("mocked") }),
  );
  await user.wait("pod/mocked", ".status.phase", "Running");
  const volume = `pv/${await user.field("pvc/mocked", ".spec.volumeName")}`;
  assert.match(await user.field(volume, ".spec.nodeAffinity"), /io.kubernetes.storage.mock\/node.*some-mock-node/);
  assert.equal(await user.field("csinode/worker-2", `.spec.drivers[?(@.name=="${driver}")].allocatable.count`), "2");
  await user.wait("pvc/mocked-again", ".status.phase", "Bound");
  await user.grow("mocked", "3Gi");
  await test.ok("delete", "--ignore-not-found", "pod/mocked", "pvc/mocked", "pvc/mocked-again", "vs/mocked", volume);
  // The driver's own account of what it has done.
  const calls = [...(await test.ok("logs", "mock", "-c", "driver")).matchAll(/gRPCCall: (.*)/g)].map(([, json = ""]) =>
    JSON.parse(json)
  );
  const methods = [
    ...new Set<string>(calls.filter((call) => !call.Error).map((call) => call.Method.split("/").at(-1))),
  ];
  assert.deepEqual(methods.filter((name) => name.endsWith("Snapshot")), ["CreateSnapshot", "DeleteSnapshot"]);
  assert.ok(methods.includes("DeleteVolume"));
  assert.equal(
    methods.flatMap((name) => /^((?:Node|Controller)\w+)Volume$/.exec(name)?.[1] ?? []).join(" "),
    "ControllerPublish NodeStage NodePublish ControllerExpand NodeExpand NodeUnpublish NodeUnstage ControllerUnpublish",
  );
}

/** A driver that names no socket: our snapshot controller and definitions, and upstream's sidecar. */
export async function useSnapshotSidecar(user: User): Promise<void> {
  const { test } = user;
  const driver = "sidecar.example.com";
  const socket = `${test.home}/sidecar.sock`;
  const start = (program: string, ...args: string[]) =>
    new Deno.Command(program, { args, env: { CSI_ENDPOINT: socket }, stdout: "null", stderr: "null" }).spawn();
  await using _driver = start("mock-driver", `-name=${driver}`);
  await using _sidecar = start("csi-snapshotter", `--csi-address=${socket}`, `--kubeconfig=${test.kubeconfig}`);
  // The mock driver begins with this volume.
  const spec = { accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" }, csi: { driver, volumeHandle: "1" } };
  await user.apply(
    object("v1", "PersistentVolume", "beside", { spec }),
    claim("beside", { storageClassName: "", volumeName: "beside" }),
    object("snapshot.storage.k8s.io/v1", "VolumeSnapshotClass", "beside", { driver, deletionPolicy: "Delete" }),
    snapshot("beside", { persistentVolumeClaimName: "beside" }, "beside"),
  );
  await user.wait("vs/beside", ".status.readyToUse", "true");
  await test.ok("delete", "vs/beside", "pvc/beside", "pv/beside");
  assert.doesNotMatch(await test.ok("get", "volumesnapshotcontents"), /beside/);
}
