/** Every kind of user must pass these checks in the guest. Each command is a login of its own. */
import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { user as ordinary } from "./base_image.ts";
import { step } from "./commands.ts";
import type { Guest } from "./guest.ts";
import { image } from "./payload.ts";

export const wait = "--wait 900s";
export const up = `sauropod up --all-in-one --workers 1 --timers upstream ${wait}`;

export const clusterProcesses = "deno|pasta|passt|slirp|httpd|boot|sleep|sauropod-shim|pause";

/** logind stops a user's manager 10 s after the last session. */
const afterLogoutSeconds = 15;

export class Checks {
  readonly #guest: Guest;
  readonly #user: string;

  constructor(guest: Guest, user: string) {
    this.#guest = guest;
    this.#user = user;
  }

  run(script: string): Promise<string> {
    return this.#guest.run(this.#user, script);
  }

  step(name: string, work: () => Promise<unknown>): Promise<unknown> {
    return step(`${this.#user}: ${name}`, work);
  }

  /** @return the states of its findings, by check */
  async doctor(): Promise<Record<string, string>> {
    const report: { runtime: string; findings: { check: string; state: string }[] } = JSON.parse(
      await this.run("sauropod doctor -o json"),
    );
    assert.equal(report.runtime, "container");
    return Object.fromEntries(report.findings.map(({ check, state }) => [check, state]));
  }

  /** From a freshly booted guest to a cluster whose pod `web` runs. */
  async firstUse(flags = ""): Promise<void> {
    await this.step("doctor, before the overlay module is loaded", async () => {
      assert.doesNotMatch(await this.run("cat /proc/filesystems"), /overlay/);
      const { runtime, kernel, limits } = await this.doctor();
      assert.deepEqual([runtime, kernel, limits], ["ok", "ok", "ok"]);
    });
    await this.step("image load", () => this.run(`sauropod image load ${image.archive}`));
    await this.step("up", async () => {
      const output = await this.run(`${up} ${flags} 2>&1`);
      assert.match(output, /Runtime container: pods run any image/);
      assert.doesNotMatch(output, /limits|log out|one user|TCP alone/);
    });
    await this.webPod();
  }

  /** Starts the pod `web` and its Service. Its page /cgi-bin/who shows the client's address. */
  async webPod(): Promise<void> {
    await this.step("a pod of an image", async () => {
      const server = "mkdir -p /www/cgi-bin; cd /www; printf '#!/bin/sh\\necho; echo $REMOTE_ADDR' >cgi-bin/who; " +
        "chmod +x cgi-bin/who; exec httpd -f -p 0.0.0.0:80";
      await this.apply(pod("web", server), {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "web" },
        spec: { selector: { name: "web" }, ports: [{ name: "open", port: 80 }, { name: "closed", port: 81 }] },
      });
      await this.#guest.until(this.#user, "kubectl exec web -- true");
    });
  }

  async serviceByName(): Promise<void> {
    await this.step(
      "a Service by name, which keeps the client's address and refuses what its pod refuses",
      async () => {
        await this.apply(pod("client", "exec sleep 100000"));
        const seen = await this.#guest.until(this.#user, "kubectl exec client -- wget -qO- http://web/cgi-bin/who");
        assert.equal(seen, await this.run("kubectl get pod client -o jsonpath={.status.podIP}"));
        assert.match(await this.run("kubectl exec client -- sh -c 'nc web 81 -e true 2>&1 || true'"), /refused/);
      },
    );
  }

  /** The pods `web` and `client` must run. A stock kernel has to load its modules for packet queues on demand. */
  async delay(): Promise<void> {
    await this.step("a delay between two pods, which leaves no process", async () => {
      await this.run("sauropod chaos delay pod/client pod/web --by 200ms");
      const ping = 'kubectl exec client -- ping -c 5 "$(kubectl get pod web -o jsonpath={.status.podIP})"';
      const output = await this.run(ping);
      const shortestMs = Number(/min\/avg\/max = ([\d.]+)/.exec(output)?.[1]);
      assert.ok(shortestMs >= 400 && shortestMs < 600, output);
      await this.run("kubectl exec client -- wget -qO- http://web/cgi-bin/who");
      await this.run("sauropod chaos heal; ! pgrep -f '[d]elay_relay'");
    });
  }

  /** The cluster must have two workers, and the pod `web`. */
  async podToPod(): Promise<void> {
    await this.step("a pod of the other node reaches a pod by its address, and its Service by name", async () => {
      const { spec, ...rest } = pod("neighbour", "exec sleep 100000");
      const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { name: "web" } } };
      const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
      await this.apply({ ...rest, spec: { ...spec, affinity } });
      await this.run("kubectl wait pod/neighbour --for=condition=Ready --timeout=900s");
      // `up` does not wait for the DNS pods, which an emulated guest starts about as fast as the two pods here.
      await this.run("kubectl -n kube-system rollout status deployment/coredns --timeout=900s");
      const [own, web] = (await this.run("kubectl get pod neighbour web -o jsonpath={.items[*].status.podIP}")).split(
        " ",
      );
      const requests = [web, "web"].map((host) => `timeout 30 wget -qO- http://${host}/cgi-bin/who`).join(" && ");
      assert.equal(await this.run(`kubectl exec neighbour -- sh -c '${requests}'`), `${own}\n${own}`);
    });
  }

  /** @param expected a field of the container's last state, and its value after the kill */
  async memoryLimit(expected = { field: "reason", value: "OOMKilled" }): Promise<void> {
    await this.step("a memory limit", async () => {
      const limited = { resources: { limits: { memory: "32Mi" } } };
      await this.apply(pod("hog", "exec dd if=/dev/zero of=/dev/null bs=200M count=1", limited, "Never"));
      const path = `.status.containerStatuses[0].state.terminated.${expected.field}`;
      const read = `kubectl get pod hog -o jsonpath={${path}} | grep .`;
      assert.equal(await this.#guest.until(this.#user, read), expected.value);
    });
  }

  /** Adds a second worker, and removes it again. The cluster must have isolated nodes. */
  async nodeOptions(): Promise<void> {
    const onNode = ({ spec, ...rest }: Pod, more: object = {}) => ({
      ...rest,
      spec: { ...spec, nodeName: "worker-2", ...more },
    });
    await this.step("a node with a size and mounts", async () => {
      await this.run("rm -rf host; mkdir -p host/data host/fixed; echo kept >host/fixed/file");
      const options = "--cpus 500m --memory 256Mi --mount host/data:/data --mount host/fixed:/fixed:ro";
      assert.doesNotMatch(await this.run(`sauropod node add ${options} ${wait} 2>&1`), /not enforced/);
      const limits = 'cd "$(find /sys/fs/cgroup -type d -path "*/sauropod/*" -name worker-2)"; cat cpu.max memory.max';
      assert.equal(await this.run(limits), `50000 100000\n${256 * 2 ** 20}`);
      await this.apply(onNode(pod("glutton", "exec dd if=/dev/zero of=/dev/null bs=400M count=1", {}, "Never")));
      await this.#guest.until(this.#user, "kubectl get pod glutton | grep -E 'OOMKilled|Evicted'");
    });
    await this.step("a privileged pod writes to one mount, and not to the read-only one", async () => {
      const container = { securityContext: { privileged: true }, volumeMounts: [{ name: "node", mountPath: "/node" }] };
      const volumes = [{ name: "node", hostPath: { path: "/" } }];
      await this.apply(
        onNode(pod("mounter", "exec sleep 100000", container), { volumes, tolerations: [{ operator: "Exists" }] }),
      );
      await this.#guest.until(this.#user, "kubectl exec mounter -- sh -c 'echo new >/node/data/file'");
      assert.match(await this.run("! kubectl exec mounter -- rm /node/fixed/file 2>&1"), /Read-only file system/);
      await this.run(`sauropod node remove worker-2 --force ${wait}`);
      assert.equal(await this.run("cat host/data/file host/fixed/file"), "new\nkept");
    });
  }

  async addPorts(): Promise<void> {
    await this.step("ports for TCP and UDP are added while the cluster runs", async () => {
      const service = (name: string, namespace: string, selector: object, port: object) => (
        {
          apiVersion: "v1",
          kind: "Service",
          metadata: { name, namespace },
          spec: { type: "NodePort", selector, ports: [port] },
        }
      );
      await this.apply(
        service("mapped", "default", { name: "web" }, { port: 80, nodePort: 30080 }),
        service("mapped", "kube-system", { "k8s-app": "kube-dns" }, { port: 53, protocol: "UDP", nodePort: 30053 }),
      );
      await this.run("sauropod port add 8080:30080 8081:30080 5300:30053/udp; sauropod port remove 8081");
      await this.portsAnswer();
      if (this.#user === "root") return;
      assert.match(await this.run("! sauropod port add 80:30080 2>&1"), /ip_unprivileged_port_start=80/);
      await this.#guest.run("root", "sysctl -w net.ipv4.ip_unprivileged_port_start=80");
      await this.run("sauropod port add 80:30080; sauropod port remove 80");
    });
    await this.step("a pod reaches a port of the host by name, unless it is on the loopback", async () => {
      await this.run("sauropod port add 0.0.0.0:8082:30080");
      const wget = (port: number) => `kubectl exec client -- wget -qO- http://host.docker.internal:${port}/cgi-bin/who`;
      await this.#guest.until(this.#user, wget(8082));
      await this.run(`! ${wget(8080)}`);
      await this.run("sauropod port remove 8082");
    });
  }

  async portsAnswer(): Promise<void> {
    const script = 'await (await fetch("http://127.0.0.1:8080/cgi-bin/who")).text(); ' +
      'console.log(...await Deno.resolveDns("host.sauropod.internal.", "A", { nameServer: { ipAddr: "127.0.0.1", port: 5300 } }))';
    assert.match(await this.#guest.until(this.#user, `deno eval '${script}'`), /^\d+\.\d+\.238\.1$/);
  }

  async isolation(): Promise<void> {
    await this.step("the isolation test", async () => {
      const report = await this.run(
        `cd /opt/sauropod; deno run -A --no-check tests/isolation/main.ts ${image.name} 900`,
      );
      assert.match(report, /^ok +restricted /m);
    });
  }

  async survivesLogout(): Promise<void> {
    await this.step("the cluster survives logout", async () => {
      const readPids = "pgrep -f '[e]ntry/(supervisor|gate)|[h]ttpd -f'";
      const before = await this.run(readPids);
      // The wait runs on the guest's clock, and in another user's login.
      await this.#guest.run(this.#user === "root" ? ordinary.name : "root", `sleep ${afterLogoutSeconds}`);
      assert.equal(await this.run(readPids), before);
      await this.run("kubectl exec web -- true");
    });
  }

  async webAnswers(): Promise<void> {
    await this.#guest.until(this.#user, "kubectl exec web -- wget -qO- http://web/cgi-bin/who");
  }

  /** @param rules what {@linkcode listRules} printed before the cluster was created */
  async down(command = "sauropod down", rules = ""): Promise<void> {
    await this.step("down leaves nothing", async () => {
      await this.run(command);
      // systemd collects an empty scope a moment later.
      await this.#guest.until("root", `! { ${leftovers}; } 2>/dev/null | grep .`, 120_000);
      assert.equal(await this.#guest.run("root", listRules), rules);
    });
  }

  async apply(...items: readonly unknown[]): Promise<void> {
    await this.run(
      `kubectl apply --validate=false -f - <<'END'\n${JSON.stringify({ apiVersion: "v1", kind: "List", items })}\nEND`,
    );
  }
}

/**
 * Prints all firewall rules, those of iptables too, without their counters. firewalld keeps the chains of a zone that
 * was once in use until its next reload, so those of `trusted` are left out. A rule that jumps to one is still printed.
 */
export const listRules = String.raw`nft --stateless list ruleset | sed '/^\tchain .*_trusted/,/^\t}/d; /^$/d'`;

/** Prints every process, cgroup, unit, mount, link, route and file that a cluster has left. Images may stay. */
const leftovers = [
  "set +e",
  `pgrep -a '${clusterProcesses}'`,
  "find /sys/fs/cgroup -name 'sauropod*'",
  "systemctl list-units --no-legend 'sauropod-*.scope'",
  "grep sauropod /proc/mounts",
  "ip -o link | grep sp-",
  "ip route show table all | grep -E '\\b10\\.[1-9]'",
  `ls -d /root/.sauropod/*/ /home/${ordinary.name}/.sauropod/*/ /root/.kube/config /home/${ordinary.name}/.kube/config`,
].join("; ");

export function pod(name: string, script: string, container: object = {}, restartPolicy = "Always"): Pod {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, labels: { name } },
    spec: {
      restartPolicy,
      terminationGracePeriodSeconds: 1,
      containers: [{ name, image: image.name, command: ["sh", "-c", script], ...container }],
    },
  };
}
