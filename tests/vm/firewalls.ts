/** The scenarios beside a program that filters the guest's traffic. Each runs a cluster as root, then a rootless one. */
import assert from "node:assert/strict";
import { user } from "./base_image.ts";
import { Checks, listRules, wait } from "./checks.ts";
import { step } from "./commands.ts";
import type { Guest } from "./guest.ts";
import { image } from "./payload.ts";

const upTwoNodes = `sauropod up --all-in-one --workers 2 --timers upstream ${wait}`;

export async function ufw(guest: Guest): Promise<void> {
  await step("ufw starts", () => guest.run("root", "ufw allow 22/tcp; ufw default deny outgoing; ufw --force enable"));
  await clustersBehind(guest, "ufw reload", { dropsRules: false });
}

export async function firewalld(guest: Guest): Promise<void> {
  await step("firewalld starts", () => guest.run("root", "systemctl start firewalld; firewall-cmd --list-all"));
  await clustersBehind(guest, "firewall-cmd --reload", { dropsRules: true });
}

/** @param dropsRules whether the firewall's reload removes the rules that the cluster has added */
async function clustersBehind(guest: Guest, reload: string, { dropsRules }: { dropsRules: boolean }): Promise<void> {
  // A reload may reorder the rules, so the list to compare with is taken after one.
  await guest.run("root", reload);
  const rules = await guest.run("root", listRules);
  for (const name of ["root", user.name]) {
    const checks = new Checks(guest, name);
    await checks.step("up", () => checks.run(`sauropod image load ${image.archive}; ${upTwoNodes}`));
    if (name === "root") {
      await checks.step(
        "after a reload, status says whether the rules are gone, and start adds them again",
        async () => {
          await checks.run(reload);
          const status = await checks.run("sauropod status 2>&1 || true");
          assert.equal(status.includes("A firewall of this machine keeps pods"), dropsRules, status);
          assert.doesNotMatch(await checks.run(`sauropod start ${wait} 2>&1`), /firewall/);
        },
      );
    }
    await checks.webPod();
    await checks.podToPod();
    await checks.down("sauropod down", rules);
  }
}

/** The server is not called httpd, so that it does not count as a process that a cluster has left. */
const startDocker = `
usermod -aG docker ${user.name}
systemctl start docker
iptables -S | grep -x -- '-P FORWARD DROP'
mkdir -p context; cp /bin/busybox context/
printf 'FROM scratch\\nCOPY busybox /bin/\\nRUN ["/bin/busybox", "--install", "-s", "/bin"]\\nRUN echo built >/index.html\\n' >context/Dockerfile
docker build -t ${image.name} context
docker run -d --name server -p 9000:80 ${image.name} busybox httpd -f`.trim();

/** Asks Docker's server from another container, and through its published port. */
const askDockerServer = `
address=$(docker inspect -f '{{.NetworkSettings.Networks.bridge.IPAddress}}' server)
docker run --rm ${image.name} wget -qO- "http://$address"
curl -sS --max-time 30 http://10.0.2.15:9000`.trim();

const kindConfig = {
  kind: "Cluster",
  apiVersion: "kind.x-k8s.io/v1alpha4",
  nodes: ["control-plane", "worker", "worker"].map((role) => ({ role })),
};

export async function docker(guest: Guest): Promise<void> {
  await step("Docker starts, builds an image and runs it", () => guest.run("root", startDocker));
  const dockerWorks = async () => assert.equal(await guest.run("root", askDockerServer), "built\nbuilt");
  await step("Docker's containers work", dockerWorks);
  const rules = await guest.run("root", listRules);
  for (const name of ["root", user.name]) {
    const checks = new Checks(guest, name);
    await checks.step("kind create cluster", async () => {
      await checks.run(
        `echo '${JSON.stringify(kindConfig)}' | SAUROPOD_REGISTRY=5001 sauropod kind create cluster --config - ${wait}`,
      );
    });
    await checks.step("kind load docker-image", () => checks.run(`sauropod kind load docker-image ${image.name}`));
    await checks.webPod();
    await checks.podToPod();
    await checks.step("docker push to the registry, and a pod of that image", async () => {
      const pushed = `localhost:5001/${name}:1`;
      await checks.run(`docker tag ${image.name} ${pushed}; docker push ${pushed}`);
      await checks.run(`kubectl run pushed --image=${pushed} --restart=Never -- cat /index.html`);
      await checks.run("kubectl wait pod/pushed --for=jsonpath={.status.phase}=Succeeded --timeout=900s");
      assert.equal(await checks.run("kubectl logs pushed"), "built");
    });
    await checks.step("Docker's containers still work", dockerWorks);
    await checks.down("sauropod kind delete cluster", rules);
  }
}
