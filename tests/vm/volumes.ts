/** Crash-test volumes of an ordinary user, on a system whose /dev/fuse is as the distribution made it. */
import assert from "node:assert/strict";
import { strictClass } from "../e2e/strict_class.ts";
import { user } from "./base_image.ts";
import { Checks, pod, up } from "./checks.ts";
import type { Guest } from "./guest.ts";
import { image } from "./payload.ts";

const claim = {
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: "data" },
  spec: { storageClassName: "strict", accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};

export async function volumes(guest: Guest): Promise<void> {
  const checks = new Checks(guest, user.name);
  const inPod = (script: string) => `kubectl exec db -- sh -ec 'cd /data; ${script}'`;
  await checks.step("up", () => checks.run(`sauropod image load ${image.archive}; ${up} --addons none,storage`));
  await checks.step("a pod waits with the reason while its user may not open /dev/fuse", async () => {
    assert.equal(await guest.run("root", "stat -c %a /dev/fuse; chmod 600 /dev/fuse"), "666");
    const container = { securityContext: { runAsUser: 70 }, volumeMounts: [{ name: "data", mountPath: "/data" }] };
    const { spec, ...rest } = pod("db", "exec sleep 100000", container);
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    await checks.apply(strictClass, claim, { ...rest, spec: { ...spec, volumes } });
    await guest.until(user.name, "kubectl get events | grep 'FailedMount.*may not open /dev/fuse'");
    await guest.run("root", "chmod 666 /dev/fuse");
  });
  await checks.step("a loss of power undoes the write that was not synced", async () => {
    await guest.until(user.name, inPod("echo synced | dd of=log conv=fsync; echo unsynced >>log"));
    await checks.run("sauropod chaos kill worker-1 --for 1s");
    assert.equal(await guest.until(user.name, inPod("stat -c %u log; cat log")), "70\nsynced");
  });
  await checks.step("a full disk", async () => {
    await checks.run("sauropod chaos disk-full pod/db");
    assert.match(await checks.run(`! ${inPod("touch new")} 2>&1`), /No space left on device/);
    await checks.run(`sauropod chaos heal; ${inPod("touch new")}`);
  });
  await checks.down();
}
