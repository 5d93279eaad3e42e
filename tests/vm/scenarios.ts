/** Each scenario begins on a freshly booted guest without a cluster, and ends without one. */
import assert from "node:assert/strict";
import type { KubeObject } from "../../api/meta.ts";
import { user } from "./base_image.ts";
import { Checks, clusterProcesses, pod, up, wait } from "./checks.ts";
import { step } from "./commands.ts";
import { docker, firewalld, ufw } from "./firewalls.ts";
import type { Guest } from "./guest.ts";
import { image, kernelTests } from "./payload.ts";
import { volumes } from "./volumes.ts";

export const scenarios: Readonly<Record<string, (guest: Guest) => Promise<void>>> = {
  rootless,
  root,
  fix,
  cri,
  federation,
  volumes,
  docker,
  ufw,
  firewalld,
  arm64,
};

async function everydayUse(guest: Guest, checks: Checks): Promise<void> {
  await checks.firstUse("--isolate-nodes");
  await checks.serviceByName();
  await checks.delay();
  await checks.memoryLimit();
  await checks.isolation();
  await checks.nodeOptions();
  await checks.addPorts();
  await checks.survivesLogout();
  await step("reboot", () => guest.reboot());
}

async function rootless(guest: Guest): Promise<void> {
  const checks = new Checks(guest, user.name);
  await everydayUse(guest, checks);
  await checks.step("start says why it cannot, while user namespaces are denied", async () => {
    await guest.run("root", "sysctl -w kernel.unprivileged_userns_clone=0");
    assert.match(await checks.run("! sauropod start 2>&1"), /unprivileged_userns_clone=0.*doctor --fix/);
    await guest.run("root", "sysctl -w kernel.unprivileged_userns_clone=1");
  });
  await checks.step("start, in a scope of the cluster's own", async () => {
    await checks.run(`sauropod start ${wait}`);
    await checks.webAnswers();
    await checks.portsAnswer();
    assert.match(await checks.run(cgroupOfWeb), /\/sauropod-default-\w+\.scope\/sauropod\//);
  });
  await checks.down();
}

const cgroupOfWeb = "cat /proc/$(pgrep -of '[h]ttpd -f')/cgroup";

/** That of docs/unattended.md without its ExecStop, so that systemd alone ends the cluster. */
const unit = `[Service]
Type=oneshot
RemainAfterExit=yes
Delegate=yes
User=root
ExecStart=/usr/local/bin/sauropod start ${wait}`;

async function root(guest: Guest): Promise<void> {
  const checks = new Checks(guest, "root");
  await everydayUse(guest, checks);
  await checks.step("start from a service with Delegate=yes, whose end leaves no container running", async () => {
    await checks.run(`echo '${unit}' >/run/systemd/system/cluster.service; systemctl start cluster`);
    await checks.webAnswers();
    await checks.portsAnswer();
    assert.match(await checks.run(cgroupOfWeb), /\/cluster\.service\/sauropod\//);
    await checks.run(`systemctl stop cluster; ! pgrep -a '${clusterProcesses}'`);
  });
  const caller = new Checks(guest, user.name);
  await caller.step("sudo start writes the context to the caller's kubeconfig", async () => {
    await caller.run(`rm -rf .kube; sudo sauropod start ${wait}`);
    assert.equal(await caller.run("stat -c '%U %a' .kube .kube/config"), `${user.name} 755\n${user.name} 600`);
    await caller.webAnswers();
  });
  await caller.down("sudo sauropod down");
  await checks.step("the launcher's tests of devices, sandboxes, paths and frame relays, on this kernel", async () => {
    await checks.run(`cd /opt/sauropod; deno test -A --no-check ${kernelTests.join(" ")}`);
  });
}

/** Debian's own switch stands in for Ubuntu's AppArmor restriction, which its kernel does not have. */
const restrict = `
echo 'kernel.unprivileged_userns_clone = 0' >/etc/sysctl.d/50-restrict.conf
systemctl restart systemd-sysctl
echo somebody:100000:65536 | tee /etc/subuid >/etc/subgid
mkdir -p /etc/systemd/logind.conf.d
printf '[Login]\\nKillUserProcesses=yes\\n' >/etc/systemd/logind.conf.d/kill.conf
rm -rf /home/${user.name}/.sauropod`;

async function fix(guest: Guest): Promise<void> {
  const checks = new Checks(guest, user.name);
  const named = /unprivileged_userns_clone=0.*doctor --fix/;
  await guest.run("root", restrict.trim());
  await checks.step("doctor and image name the obstacle, and fail", async () => {
    const doctor = await guest.attempt(user.name, "sauropod doctor");
    assert.equal(doctor.code, 3);
    assert.match(doctor.stdout, named);
    assert.match(await checks.run(`! sauropod image load ${image.archive} 2>&1`), named);
  });
  await checks.step("up falls back, and its last line and the pod's event name the obstacle", async () => {
    assert.match(await checks.run(`${up} 2>&1 | tail -n 1`), named);
    await checks.run("kubectl run web --image=nginx");
    await guest.until(user.name, "kubectl get events | grep 'unprivileged_userns_clone=0.*doctor --fix'");
  });
  await checks.down();
  await checks.step("sudo doctor --fix asks first", async () => {
    assert.match(await checks.run("! echo n | sudo sauropod doctor --fix"), /sysctl\.d[^]*subuid[^]*enable-linger/);
    assert.equal(await checks.run("cat /etc/subuid"), "somebody:100000:65536");
    await checks.run("echo y | sudo sauropod doctor --fix --low-ports");
    assert.equal(await checks.run("cat /etc/subuid"), `somebody:100000:65536\n${user.name}:165536:65536`);
  });
  await step("reboot", () => guest.reboot());
  await checks.step("the changes last", async () => {
    assert.match(await checks.run("sauropod doctor --fix 2>&1"), /Nothing to change/);
  });
  await checks.firstUse();
  await checks.step("an ordinary user maps ports 80 and 443", () => checks.run("sauropod port add 80:30080 443:30443"));
  await checks.survivesLogout(); // although logind now kills what a login has started
  await checks.down();
}

/** As on a Kubernetes node: with systemd's cgroup driver, for which runc refuses any parent but a slice. */
const startContainerd = `
containerd config default | sed -e 's/SystemdCgroup = false/SystemdCgroup = true/' -e 's#/opt/cni/bin#/usr/lib/cni#' \\
  -e 's#sandbox_image = .*#sandbox_image = "docker.io/library/${image.name}"#' >/etc/containerd/config.toml
grep 'SystemdCgroup = true' /etc/containerd/config.toml
mkdir -p /etc/cni/net.d
echo '${
  JSON.stringify({
    cniVersion: "1.0.0",
    name: "test",
    plugins: [{ type: "bridge", isGateway: true, ipam: { type: "host-local", subnet: "10.88.0.0/24" } }],
  })
}' >/etc/cni/net.d/10-test.conflist
systemctl start containerd
ctr -n k8s.io images import ${image.archive}`;

async function cri(guest: Guest): Promise<void> {
  const checks = new Checks(guest, "root");
  await checks.step("up on containerd with systemd's cgroup driver", async () => {
    await checks.run(startContainerd.trim());
    await checks.run(`${up} --addons none --runtime cri --cri-socket /run/containerd/containerd.sock`);
  });
  await checks.step("a pod, in a slice", async () => {
    await checks.run(`kubectl run web --image=${image.name} -- httpd -f`);
    assert.match(await guest.until("root", cgroupOfWeb), /\/sauropod\.slice\/cri-containerd-\w+\.scope/);
  });
  // containerd reports the reason Error if systemd removes the scope first (containerd issue 8893).
  await checks.memoryLimit({ field: "exitCode", value: "137" });
  await checks.step("down ends the pods", async () => {
    await checks.run("sauropod down");
    await guest.until("root", "! pgrep -a 'deno|httpd|sleep'", 120_000);
  });
}

async function federation(guest: Guest): Promise<void> {
  const checks = new Checks(guest, user.name);
  await checks.step("federation up", async () => {
    await checks.run(`sauropod image load ${image.archive}`);
    await checks.run(`sauropod federation up --members 2 --timers upstream ${wait}`);
  });
  await checks.step("policies send a server to one member, and a client to the other", async () => {
    const metadata = { name: "web" };
    const server = [
      pod("web", "mkdir /www; echo served >/www/index.html; exec httpd -f -h /www -p 0.0.0.0:80"),
      {
        apiVersion: "v1",
        kind: "Service",
        metadata,
        spec: { type: "LoadBalancer", selector: metadata, ports: [{ port: 8080, targetPort: 80 }] },
      },
      { apiVersion: "multicluster.x-k8s.io/v1beta1", kind: "ServiceExport", metadata },
    ];
    const client = [pod("client", "exec sleep 100000")];
    await checks.apply(
      ...server,
      ...client,
      policyFor("web", "member1", server),
      policyFor("client", "member2", client),
    );
    await checks.run("kubectl wait pod/web pod/client --for=condition=Ready --timeout=900s");
  });
  await checks.step(
    "the client reaches the server by clusterset.local, and the host by the hub's address",
    async () => {
      const url = "http://web.default.svc.clusterset.local:8080";
      assert.equal(await guest.until(user.name, `sauropod federation exec client -- wget -qO- ${url}`), "served");
      const address = await checks.run("kubectl get service web -o jsonpath={.status.loadBalancer.ingress[0].ip}");
      const request = `console.log((await (await fetch("http://${address}:8080")).text()).trim())`;
      assert.equal(await guest.until(user.name, `deno eval '${request}'`), "served");
    },
  );
  await checks.down("sauropod federation down");
}

async function arm64(guest: Guest): Promise<void> {
  const checks = new Checks(guest, "root");
  await checks.step("image build, with RUN", async () => {
    const lines = [
      "FROM scratch",
      "COPY busybox /bin/",
      'RUN ["/bin/busybox", "--install", "-s", "/bin"]',
      "RUN mkdir -m 1777 /tmp",
    ];
    await checks.run(`mkdir image; cp /usr/bin/busybox image/; echo '${lines.join("\n")}' >image/Dockerfile`);
    await checks.run(`sauropod image build image -t ${image.name}`);
  });
  await checks.step("up, and the node describes the machine", async () => {
    assert.match(await checks.run(`${up} 2>&1`), /Runtime container: pods run any image/);
    assert.match(await checks.run("kubectl get nodes -o yaml"), /hugepages-64Ki:[^]*architecture: arm64/);
  });
  await checks.webPod();
  await checks.serviceByName();
  await checks.memoryLimit();
  await checks.isolation();
  await checks.down();
}

function policyFor(name: string, member: string, objects: readonly KubeObject[]): object {
  const resourceSelectors = objects.map(({ apiVersion, kind }) => ({ apiVersion, kind, name }));
  const spec = { resourceSelectors, placement: { clusterAffinity: { clusterNames: [member] } } };
  return { apiVersion: "policy.karmada.io/v1alpha1", kind: "PropagationPolicy", metadata: { name }, spec };
}
