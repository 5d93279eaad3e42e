import assert from "node:assert/strict";
import { ModelConsole, object, pod, script } from "../testing.ts";

const box = "kubectl exec box --";
const withSite = (text: string, command: string) =>
  `kubectl exec web -- sh -c 'echo "server { ${text} }" > /etc/nginx/conf.d/default.conf; ${command}'`;
const includes =
  `cd /etc/nginx; touch f3; for i in 1 2; do seq 50 | sed "s/.*/include f$((i+1));/" > f$i; done; nginx -t -g "include f1;"`;

/** Each line runs in turn, and must print a text that matches. */
const answers: readonly (readonly [line: string, expected: RegExp])[] = [
  [`${box} id`, /^uid=0\(root\) gid=0\(root\) groups=0\(root\),10\(wheel\)$/],
  [`${box} grep sync /etc/passwd`, /^sync:x:4:100:sync:\/bin:\/bin\/sync$/],
  ["kubectl exec web -- id", /not modelled/],
  ["kubectl exec user -- cat /v/key", /^text$/],
  ["kubectl exec other -- cat /v/key", /terminated with exit code 1$/],
  [`${box} sh -c 'nc -zv localhost 1; echo $?'`, /^1$/],
  [`${box} nslookup kube-dns.kube-system.svc.cluster.local`, /not modelled/],
  [`${box} wget -qO /dev/stdout $WEB`, /Welcome to nginx/],
  ["curl -o absent/page $WEB", /^curl: \(23\)/],
  ["curl --connect-timeout 1 $SLOW:8080", /^pod: slow/],
  ["curl -m 1 $SLOW:8080", /^curl: \(28\) Operation timed out after \d+ milliseconds with 0 bytes received$/],
  ["kubectl create ingress i --rule=/=web:80", /Ingress controller is not modelled/],
  ["sleep 1; curl $(minikube ip)", /Ingress controller is not modelled/],
  ["kubectl get pods -n kube-system", /not modelled/],
  ["kubectl exec ubuntu -- bash -c 'echo $HOSTNAME'", /^ubuntu$/],
  [`kubectl exec web -- sh -c '${includes}'`, /not modelled/],
  [`${box} sh -c 'echo a > f; echo b >> f; cp f g; echo c >> f; echo d >> g; cat f g'`, /^a\nb\nc\na\nb\nd$/],
  [`${box} sh -c 'mkdir d; seq 9000 > d/f; for i in $(seq 9); do cp -r d e; mv e d/$i; done'`, /not modelled/],
  [`${box} sh -c 'rm -rf d e; seq 9000 > f'`, /^$/],
  [withSite("rooot /a;", "nginx -t"), /unknown directive "rooot"/],
  [withSite("add_header A;", "nginx -t"), /invalid number of arguments/],
  [withSite("return 204;", "nginx -s reload; curl -i localhost"), /204 No Content(?!.*Content-)/s],
  [withSite("return 302 /again;", "nginx -s reload; curl -i localhost"), /302 Moved/],
  [`${box} wget $WEB`, /^(Connecting to .*\n){16}wget: too many redirections/],
  ["kubectl get pod once-1 once-2", /ReadWriteOnce .* not modelled/],
  ["kubectl get pod many-1 many-2 --no-headers", /^many-1 .*Running.*\nmany-2 .*Running.*$/],
];

Deno.test("modelled programs answer as the real ones, or say that they cannot", () =>
  ModelConsole.with(true, async (cluster) => {
    const reader = (name: string, securityContext: object) =>
      pod(name, { ...script("sleep 3600"), securityContext, volumeMounts: [{ name: "v", mountPath: "/v" }] }, {
        volumes: [{ name: "v", configMap: { name: "keys", defaultMode: 0o440 } }],
      });
    const sharing = (claimName: string, mode: string) => [
      object("PersistentVolumeClaim", claimName, {
        spec: { accessModes: [mode], resources: { requests: { storage: "1Gi" } } },
      }),
      ...[1, 2].map((number) =>
        pod(`${claimName}-${number}`, { volumeMounts: [{ name: "v", mountPath: "/v" }] }, {
          nodeName: `worker-${number}`,
          volumes: [{ name: "v", persistentVolumeClaim: { claimName } }],
        })
      ),
    ];
    await cluster.apply(
      ...sharing("once", "ReadWriteOnce"),
      ...sharing("many", "ReadWriteMany"),
      object("ConfigMap", "keys", { data: { key: "text" } }),
      pod("box", script("sleep 3600")),
      pod("web", { image: "nginx:alpine" }),
      pod("ubuntu", { image: "ubuntu:24.04", args: ["sleep", "3600"] }),
      pod("slow", { image: "sauropod.dev/echo:1", env: [{ name: "WORK_MS", value: "2000" }] }),
      reader("user", { runAsUser: 1000 }),
      reader("other", { runAsUser: 1000, runAsGroup: 1000 }),
    );
    await cluster.wait(15);
    await cluster.ok(`WEB=${cluster.pod("web").status?.podIP}; SLOW=${cluster.pod("slow").status?.podIP}`);
    const wrong: string[] = [];
    for (const [line, expected] of answers) {
      const text = await cluster.text(line);
      if (!expected.test(text)) wrong.push(`${line}: ${text}`);
    }
    assert.deepEqual(wrong, []);
  }));
