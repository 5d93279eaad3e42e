import assert from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { Redactor } from "../../input/redact.ts";
import { findImage } from "./images.ts";
import { ModelledCluster } from "./model.ts";
import { ModelConsole, object, pod, script, service } from "./testing.ts";

const often = { periodSeconds: 1 };
const mountAt = (mountPath: string, more = {}) => ({ volumeMounts: [{ name: "v", mountPath, ...more }] });
const volume = (source: object) => ({ volumes: [{ name: "v", ...source }] });
const html = "/usr/share/nginx/html";

Deno.test("modelled containers meet the fates of real ones", () =>
  ModelConsole.with(true, async (cluster, model) => {
    const fates: Record<string, [RegExp, ...Parameters<typeof pod> extends [string, ...infer Rest] ? Rest : never]> = {
      sound: [/^ready$/, {
        readinessProbe: { httpGet: { port: 80 } },
        startupProbe: { tcpSocket: { port: 80 }, ...often },
      }],
      port: [/^unready$/, { readinessProbe: { tcpSocket: { port: 8080 } } }],
      path: [/Completed 0/, { livenessProbe: { httpGet: { port: 80, path: "/healthz" }, ...often } }],
      empty: [/^unready$/, { readinessProbe: { httpGet: { port: 80 } }, ...mountAt(html) }, volume({ emptyDir: {} })],
      exit: [/Error 3/, { ...script("exit $(CODE)"), env: [{ name: "CODE", value: "3" }] }],
      bare: [/Completed 0/, { image: "busybox" }],
      open: [/^ready$/, { image: "busybox", stdin: true }],
      daemon: [/Completed 0/, { command: ["nginx"] }],
      bash: [/StartError 128/, { image: "busybox", command: ["bash"] }],
      args: [/Error 127/, { args: ["sleep 3600"] }],
      done: [/Completed 0/, { image: "busybox" }, { restartPolicy: "Never" }],
      tag: [/^(ErrImagePull|ImagePullBackOff)$/, { image: "nginx:1.91" }],
      secret: [/^CreateContainerConfigError$/, { envFrom: [{ secretRef: { name: "none" } }] }],
      root: [/^CreateContainerConfigError$/, { securityContext: { runAsNonRoot: true } }],
      user: [/Error 1/, { securityContext: { runAsUser: 1000 } }],
      sealed: [/Error 1/, { securityContext: { readOnlyRootFilesystem: true } }],
      twice: [/Error 1/, {}, { containers: [{ name: "second", image: "nginx" }] }],
      hook: [/Completed 0/, { lifecycle: { postStart: { exec: { command: ["false"] } } } }],
      init: [/^PodInitializing$/, {}, {
        initContainers: [{ name: "i", ...script("until nc -z db 1; do sleep 9; done") }],
      }],
      stubborn: [/Error 137/, {
        ...script("touch /tmp/ok; sleep 3; rm /tmp/ok; sleep 600"),
        livenessProbe: { exec: { command: ["cat", "/tmp/ok"] }, periodSeconds: 2, terminationGracePeriodSeconds: 3 },
      }],
    };
    await cluster.apply(...Object.entries(fates).map(([name, [, ...rest]]) => pod(name, ...rest)));
    await cluster.wait(20);
    for (const [name, [expected]] of Object.entries(fates)) {
      const { ready, state, lastState } = cluster.status(name);
      const ended = state?.terminated ?? lastState?.terminated;
      const fate = ended
        ? `${ended.reason} ${ended.exitCode}`
        : state?.waiting?.reason ?? (ready ? "ready" : "unready");
      assert.match(fate, expected, `${name}: ${fate}`);
      assert.deepEqual(model.notModelled(cluster.pod(name)), []);
    }
    assert.equal((await cluster.run(`curl -m 3 ${cluster.pod("done").status?.podIP}`)).code, 28);
    assert.match(await cluster.ok("kubectl logs sealed"), /client_temp" failed \(30: Read-only file system\)/);
    assert.match(await cluster.ok("kubectl logs empty"), /"GET \/ HTTP\/1.1" 403 153 "-" "kube-probe/);
    assert.match(await cluster.ok("kubectl get events"), /Scheduled[^]*8080: connect: connection refused/);
  }));

Deno.test("volumes of modelled containers are shared, updated and kept", () =>
  ModelConsole.with(true, async (cluster) => {
    const page = (text: string) => object("ConfigMap", "page", { data: { "index.html": text } });
    const configured = volume({ configMap: { name: "page" } });
    const redis = pod(
      "db",
      { image: "redis:7", ...mountAt("/data") },
      volume({ persistentVolumeClaim: { claimName: "c" } }),
    );
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    await cluster.apply(
      page("één"),
      object("PersistentVolumeClaim", "c", { spec: claim }),
      redis,
      pod("whole", mountAt(html), configured),
      pod("part", mountAt(`${html}/index.html`, { subPath: "index.html" }), configured),
      pod("shared", mountAt(html), {
        ...volume({ emptyDir: {} }),
        initContainers: [{ name: "i", ...script("echo 你好 > /w/index.html"), ...mountAt("/w") }],
      }),
    );
    await cluster.wait(15);
    const served = (name: string) => cluster.ok(`curl ${cluster.pod(name).status?.podIP}`);
    assert.deepEqual([await served("whole"), await served("shared")], ["één", "你好"]);
    assert.match(await cluster.text(`kubectl exec whole -- touch ${html}/a`), /Read-only file system/);
    assert.equal(await cluster.ok("kubectl exec db -- redis-cli incr n"), "1");
    // The containers outlive their kubelet, whose successor must still be able to stop them.
    await cluster.ok(`chaos kill kubelet-${cluster.pod("db").spec?.nodeName} --for 2s`);
    await cluster.wait(5);
    await cluster.ok("kubectl delete pod db");
    await cluster.apply(page("two"), redis);
    await cluster.wait(70);
    assert.deepEqual([await served("whole"), await served("part")], ["two", "één"]);
    assert.equal(await cluster.ok("kubectl exec db -- redis-cli incr n"), "2");
  }));

for (const isAbridged of [true, false]) {
  Deno.test(`requests follow DNS, Services, policies and faults in the ${isAbridged ? "abridged" : "full"} simulation`, () =>
    ModelConsole.with(isAbridged, async (cluster) => {
      const bootcamp = { image: "gcr.io/google-samples/kubernetes-bootcamp:v1" };
      await cluster.apply(
        service("api", 8080, { type: "NodePort", ports: [{ port: 8080, nodePort: 30080 }] }),
        service("wrong", 80, { selector: { app: "api" } }),
        service("web", 8080, { type: "LoadBalancer" }),
        pod("api", bootcamp, { nodeName: "worker-1" }),
        pod("web", { image: "sauropod.dev/echo:1", env: [{ name: "UPSTREAM", value: "api" }] }, {
          nodeName: "worker-2",
        }),
        pod("client", script("sleep 3600"), { nodeName: "worker-3" }),
      );
      await cluster.wait(4);
      const hello = "Hello Kubernetes bootcamp! | Running on: api | v=1";
      const fromPod = (url: string) => cluster.text(`kubectl exec client -- wget -T1 -qO- ${url}`);
      const balancer = cluster.view.services.get("default/web")?.status?.loadBalancer?.ingress?.[0]?.ip ?? "";
      assert.match(balancer, /^192\.168\./);
      assert.match(await cluster.ok(`curl ${balancer}:8080`), /^pod: web/);
      assert.equal(await cluster.ok("curl 192.168.1.13:30080"), hello);
      assert.equal(await fromPod("api.default:8080"), hello);
      assert.match(await cluster.ok("kubectl logs api"), /Total Requests: 3 /);
      assert.match(await cluster.text("curl api:8080"), /Could not resolve host/);
      assert.match(await fromPod("wrong"), /Connection refused/);
      assert.match(await fromPod("example.com"), /not modelled/);
      const spec = { podSelector: {}, ingress: [{ from: [{ podSelector: { matchLabels: { app: "web" } } }] }] };
      await cluster.apply(object("NetworkPolicy", "p", { apiVersion: "networking.k8s.io/v1", spec }));
      await cluster.wait(1);
      assert.match(await fromPod("api:8080"), /timed out/);
      assert.match(await cluster.ok(`curl ${balancer}:8080`), /NetworkPolicy .* not modelled.*\npod: web/);
      await cluster.ok("kubectl delete netpol p; sleep 1");
      await cluster.ok("chaos kill worker-1");
      assert.equal(await cluster.ok(`curl ${balancer}:8080`), "api does not answer");
      await cluster.ok("chaos heal");
      await cluster.wait(8);
      assert.equal(cluster.status("api").restartCount, 1);
      assert.match(await cluster.ok(`curl ${balancer}:8080`), /^pod: web/);
    }));
}

Deno.test("a pod with something that is not modelled runs, with a warning and a mark", () =>
  ModelConsole.with(true, async (cluster, model) => {
    const readinessProbe = { httpGet: { port: 81 }, ...often };
    const site = (name: string, text: string) => [
      object("ConfigMap", name, { data: { "a.conf": `server { listen 81; location / { ${text}; } }` } }),
      pod(name, { readinessProbe, ...mountAt("/etc/nginx/conf.d") }, volume({ configMap: { name } })),
    ];
    assert.match(
      await cluster.apply(pod("image", { image: "postgres:17", readinessProbe })),
      /postgres:17 is not modelled/,
    );
    assert.match(await cluster.apply(pod("command", script("vi"))), /vi is not modelled/);
    assert.match(await cluster.apply(pod("memory", { resources: { limits: { memory: "4Mi" } } })), /not modelled/);
    await cluster.apply(...site("proxy", "proxy_pass http://a"), ...site("fixed", "return 200 $hostname"));
    await cluster.wait(5);
    for (const name of ["image", "command", "memory", "proxy"]) {
      assert.ok(cluster.status(name).ready, name);
      assert.equal(model.notModelled(cluster.pod(name)).length, 1, name);
    }
    assert.match(await cluster.text(`curl ${cluster.pod("proxy").status?.podIP}:81`), /not modelled/);
    assert.equal(await cluster.ok(`curl ${cluster.pod("fixed").status?.podIP}:81`), "fixed");
  }));

Deno.test("the containers of a redacted export are not modelled", async () => {
  const redactor = new Redactor();
  const objects = [
    pod("command", script("echo secret")),
    pod("mount", mountAt(html), volume({ configMap: { name: "page" } })),
    pod("plain", {}),
    object("ConfigMap", "page", { data: { "index.html": "text" } }),
  ].map((each) => redactor.published(each));
  const model = await ModelledCluster.create(objects, 1);
  assert.deepEqual(objects.slice(0, 3).map((each: Pod) => model.notModelled(each).length), [1, 1, 0]);
});

Deno.test("a tag is modelled, known to be missing, or unknown", () => {
  for (
    const image of [
      "nginx",
      "docker.io/library/nginx:1.14.2",
      "nginx:stable-alpine",
      "redis:alpine",
      "busybox:1",
      "nginx:1.30",
      "redis:7.4.9",
    ]
  ) {
    assert.ok(findImage(image), image);
  }
  for (
    const image of [
      "nginx:1.91",
      "nginx:1.161",
      "nginx:2.3.5",
      "redis:12",
      "nginx:1.21.2",
      "busybox:1.29.0",
      "nginx:latst",
      "ngnix",
      "busybx:1",
      "gcr.io/google-samples/kubernetes-bootcamp:v10",
    ]
  ) {
    assert.equal(findImage(image), null, image);
  }
  for (
    const image of [
      "nginx:1.33",
      "redis:9.2",
      "nginx:1.7.9",
      "nginx:perl",
      "nginx:1.27.9",
      "redmine",
      "example.com/nginx",
    ]
  ) {
    assert.equal(findImage(image), undefined, image);
  }
});

Deno.test("a pod's utilities and its clients' addresses are the real ones, or are reported", () =>
  ModelConsole.with(true, async (cluster) => {
    const user = { ...script("sleep 999"), ...mountAt("/v"), securityContext: { runAsUser: 1000 } };
    await cluster.apply(
      pod("user", user, volume({ emptyDir: {} })),
      pod("db", { image: "redis:7" }),
      object("ConfigMap", "time", { data: { "a.conf": "server { listen 80; return 200 $time_iso8601; }" } }),
      pod("time", mountAt("/etc/nginx/conf.d"), volume({ configMap: { name: "time" } })),
      pod("web", {}),
      service("web", 80, { type: "NodePort", ports: [{ port: 80, nodePort: 30080 }] }),
      service("local", 80, { type: "LoadBalancer", externalTrafficPolicy: "Local", healthCheckNodePort: 30081 }),
    );
    await cluster.wait(10);
    const asUser = (line: string) => `kubectl exec user -- sh -c 'cd /tmp; ${line}'`;
    const answers: [string, RegExp][] = [
      [asUser("mkdir a; touch a/f; cp -r a/. /v; cp a/f /v/f; ls /v"), /^f$/],
      [asUser("cp a/f none/x"), /none\/x/],
      [asUser("chmod 777 /etc/hosts"), /Operation not permitted/],
      [asUser("rm -rf /v"), /busy/],
      [asUser("mkdir e; rm -f e; ls -d e"), /directory\ne\/?$/],
      ["kubectl exec db -- redis-cli --no-raw echo é", /^"\\xc3\\xa9"$/],
      ["kubectl exec db -- redis-cli flushall x", /ERR syntax error/],
      ["kubectl exec time -- curl -s localhost", /^[\d-]{10}T[\d:]{8}\+00:00$/],
      ["kubectl\u00a0get", /no-break or full-width space/],
      ["touch f; kubectl cp f web:/none/", /none\/ is not a directory/],
      ["kubectl delete cm --all -l x=1", /cannot set --all and --selector/],
      ["kubectl delete -f test.yaml -l x=1", /not available/],
      ["KUBECONFIG=/none kubectl get cm", /not available/],
      [`echo '["a","b"]' | jq -j '.[]'`, /^ab$/],
      ["kubectl run s --image busybox --restart Never -it -- sh\nexit\nkubectl logs s", /session is not modelled/],
      ["(echo a; cat none; echo b) >f 2>&1; cat f", /^a\ncat.*\nb$/],
      [
        "kubectl run q --image nginx --restart Never --command -- /none; sleep 9; kubectl get pod q -o wide",
        / 10\.244\./,
      ],
      [asUser("a+=2"), /not modelled/],
      [asUser("cat /proc/1/cmdline"), /not modelled/],
      ["kubectl exec web -- sh -c 'echo >/etc/resolv.conf'", /not modelled/],
      ["curl -s $(minikube ip):30080 >f; kubectl logs web | grep -c ^$(minikube ip)", /^1$/],
      ["curl $(minikube ip):30081/healthz", /not modelled/],
      [
        "timeout 90 kubectl run t --image busybox --restart Never -it --rm -- wget 10.109.1.1; echo $?",
        /deleted[^]*\n1$/,
      ],
    ];
    const wrong: string[] = [];
    for (const [line, expected] of answers) {
      const text = await cluster.text(line);
      if (!expected.test(text)) wrong.push(`${line}: ${text}`);
    }
    assert.deepEqual(wrong, []);
  }));
