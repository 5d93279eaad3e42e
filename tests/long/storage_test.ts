/** Storage on a live cluster of real containers, by real kubectl. */
import assert from "node:assert/strict";
import { csiMetadataKeys } from "../../api/csi.ts";
import { dockerArchive } from "../../containers/images/testing.ts";
import { makeBusyboxRoot } from "../../containers/launch/testing.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { programPath, stepWith, testWith } from "../../platform/deno/test_tools.ts";
import { TestHome } from "../e2e/harness.ts";
import { MountingDriver } from "./storage/mounting_driver.ts";
import { outsidePrograms, useOutsideDriver, useSnapshotSidecar } from "./storage/outside_driver.ts";
import { restartAll, useCertificate } from "./storage/pods.ts";
import { claim, from, image, object, pod, snapshot, User } from "../e2e/storage_user.ts";
import { checkVolumeBehaviours } from "../conformance/volume_pods.ts";

async function loadImage(test: TestHome): Promise<void> {
  await makeBusyboxRoot(`${test.home}/root`);
  const { stdout } = await new Deno.Command(programPath("busybox"), {
    args: ["tar", "-c", "-C", `${test.home}/root`, "."],
  }).output();
  const config = { Env: ["PATH=/bin"], Cmd: ["sh", "-c", "trap exit TERM; sleep 900 & wait"] };
  await Deno.writeFile(`${test.home}/image.tar`, dockerArchive({ name: image, layers: [stdout], config }));
  await test.clusterOk("image", "load", `${test.home}/image.tar`);
}

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox"],
    "local and CSI volumes are provisioned, cloned, moved between nodes, expanded and deleted on a live cluster",
    async (t) => {
      await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
      await loadImage(test);
      await test.clusterOk(
        "up",
        "--control-planes=1",
        "--workers=2",
        "--addons=none,storage,snapshots",
        "--feature-gates=ClusterTrustBundle,PodCertificateRequest",
        "--wait=150s",
      );
      const user = new User(test);
      await using driver = new MountingDriver(`${test.home}/disks`);
      const { name: provisioner } = driver.books;
      const mounts = async (below: string) =>
        (await Deno.readTextFile("/proc/self/mountinfo")).split("\n").filter((line) => line.includes(below));

      async function withPrograms(title: string, names: string[], step: typeof useOutsideDriver): Promise<void> {
        await stepWith(t, names, title, () => step(user, outsidePrograms(names)));
      }

      let updatesShow = (): Promise<void> => Promise.reject(new Error("nothing was changed"));
      await t.step("the conformance behaviours of volumes hold", async () => {
        updatesShow = await checkVolumeBehaviours(user);
      });

      await t.step(
        "the default StorageClass restores a VolumeSnapshot, and clones a volume's current data",
        async () => {
          await user.apply(claim("data"), pod("writer", { data: "data" }));
          await user.sh("writer", "echo monday >/data/day; chown 70:71 /data/day; chmod 640 /data/day");
          await user.apply(snapshot("monday", { persistentVolumeClaimName: "data" }));
          await user.wait("vs/monday", ".status.readyToUse", "true");
          assert.match(await test.ok("get", "vs"), /monday +true +data +10Ki +standard +snapcontent-/);
          await user.sh("writer", "echo tuesday >/data/day");
          const clone = claim("clone", { dataSource: { kind: "PersistentVolumeClaim", name: "data" } });
          await user.apply(claim("restored", from("monday")), clone, pod("reader", { a: "restored", b: "clone" }));
          assert.equal(
            await user.sh("reader", "cat /a/day /b/day; stat -c %u:%g:%a /a/day"),
            "monday\ntuesday\n70:71:640",
          );
          await test.ok("delete", "pod", "writer", "reader");
          await test.ok("delete", "pvc,vs,pv", "--all");
          assert.equal(await test.runs("find", `${test.home}/clusters/default/volumes`, "-type", "f"), "");
        },
      );

      await t.step("what a driver's pod mounts below /var/lib/kubelet reaches its own worker", async () => {
        const volumeMounts = [{ name: "k", mountPath: "/k", mountPropagation: "Bidirectional" }];
        await user.apply(
          pod("mounter", { k: { hostPath: { path: "/var/lib/kubelet/plugins", type: "Directory" } } }, {
            nodeName: "worker-2",
          }, { securityContext: { privileged: true }, volumeMounts }),
        );
        await user.sh("mounter", "mkdir /k/m; mount -t tmpfs none /k/m; echo inside >/k/m/f");
        assert.equal(await Deno.readTextFile(`${user.csiOf("worker-2")}/plugins/m/f`), "inside\n");
      });

      await withPrograms("Kubernetes's mock driver and registrar work from a pod", [
        "mock-driver",
        "csi-node-driver-registrar",
      ], useOutsideDriver);
      await withPrograms("Kubernetes's snapshot sidecar works", ["mock-driver", "csi-snapshotter"], useSnapshotSidecar);
      await withPrograms("a pod's certificate is good by its trust bundle", ["openssl"], useCertificate);
      await t.step("RestartAllContainers runs the init container again, on the same volume", () => restartAll(user));

      await t.step(
        "a driver's volume is shared on one node and refused on another; inline and block volumes",
        async () => {
          await driver.listen(`${test.home}/controller.sock`);
          for (const worker of ["worker-1", "worker-2"]) {
            await driver.listen(`${test.home}/${worker}.sock`, worker);
            await Deno.symlink(`${test.home}/${worker}.sock`, `${user.csiOf(worker)}/plugins_registry/bind.sock`);
          }
          const spec = {
            podInfoOnMount: true,
            fsGroupPolicy: "File",
            volumeLifecycleModes: ["Persistent", "Ephemeral"],
            tokenRequests: [{ audience: "vault" }],
          };
          const parameters = {
            "csi.storage.k8s.io/node-publish-secret-name": "array",
            "csi.storage.k8s.io/node-publish-secret-namespace": "${pvc.namespace}",
          };
          const here = { nodeName: "worker-1" };
          await user.apply(
            object("v1", "Secret", "array", { stringData: { password: "sesame" } }),
            object("storage.k8s.io/v1", "CSIDriver", provisioner, { spec }, {
              [csiMetadataKeys.controllerSocket]: `${test.home}/controller.sock`,
            }),
            object("storage.k8s.io/v1", "StorageClass", "bind", {
              provisioner,
              parameters,
              allowVolumeExpansion: true,
            }),
            claim("disk", { storageClassName: "bind" }),
            claim("raw", { storageClassName: "bind", volumeMode: "Block" }),
          );
          await user.wait("pvc/raw", ".status.phase", "Bound");
          await user.apply(
            pod("first", { data: "disk" }, { ...here, securityContext: { runAsUser: 5, fsGroup: 9 } }),
            pod(
              "second",
              { data: "disk", own: { csi: { driver: provisioner, volumeAttributes: { size: "small" } } } },
              here,
            ),
            pod("raw", { raw: "raw" }, { ...here, restartPolicy: "Never" }, {
              volumeMounts: [],
              volumeDevices: [{ name: "raw", devicePath: "/dev/xvda" }],
              command: ["head", "-c1", "/dev/xvda"],
            }),
          );
          await user.sh("first", "echo kept >/data/f");
          assert.equal(await user.sh("second", "touch /own/x; stat -c %g /data/f"), "9");
          assert.equal(driver.told.get("first")?.["password"], "sesame");
          assert.match(
            driver.told.get("first")?.["csi.storage.k8s.io/serviceAccount.tokens"] ?? "",
            /^\{"vault":\{"token":"ey/,
          );
          assert.equal(driver.told.get("second")?.["size"], "small");
          await user.wait("pod/raw", ".status.phase", "Succeeded");
          await test.until("the volume of a pod that has ended is detached", async () =>
            driver.books.volumes.values().some(({ nodes }) => nodes.size === 0));
          await user.apply(pod("third", { data: "disk" }, { nodeName: "worker-2" }));
          await user.hears("third", "Multi-Attach error");
        },
      );

      await t.step("a restarted kubelet expands mounted volumes, and releases those of deleted pods", async () => {
        const uid = await user.field("pod/second", ".metadata.uid");
        // secrets-store-csi-driver finds an inline volume in the pod's spec by this part of its path.
        assert.equal((await mounts(`/csi/pods/${uid}/volumes/kubernetes.io~csi/own/mount`)).length, 1);
        // Without its driver the old kubelet can release nothing.
        await driver.close(`${test.home}/worker-1.sock`);
        await test.ok("delete", "pod", "second", "--force");
        await user.hears("second", "FailedUnmount");
        await test.clusterOk("chaos", "kill", "kubelet-worker-1");
        assert.equal((await mounts(`/csi/pods/${uid}`)).length, 2);
        await driver.listen(`${test.home}/worker-1.sock`, "worker-1");
        await user.grow("disk", "2Gi");
        await test.until("the pod's mounts are gone", async () => (await mounts(`/csi/pods/${uid}`)).length === 0);
        await test.ok("delete", "pod", "first");
        assert.equal(await user.sh("third", "cat /data/f"), "kept");
        assert.equal(await test.runs("find", `${user.csiOf("worker-1")}/pods`, "-mindepth", "1"), "");
        assert.deepEqual(driver.broken, []);
      });

      await t.step("changed ConfigMaps, Secrets, labels and annotations show in volumes", updatesShow);

      await t.step("down unmounts a driver's volumes and leaves their data", async () => {
        await test.clusterOk("down");
        assert.deepEqual(await mounts(test.home), []);
        assert.equal(await test.runs("grep", "-rh", "kept", `${test.home}/disks`), "kept\n");
      });
    },
  );
});
