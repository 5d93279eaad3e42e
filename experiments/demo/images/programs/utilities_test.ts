/** The lines for the utilities, httpd and nginx -t were compared with the real programs. docs/demo-images.md has the rest. */
import assert from "node:assert/strict";
import { ModelConsole, pod, script, service } from "../testing.ts";

const box = (line: string) => `kubectl exec box -- sh -c '${line}'`;
const ubuntu = (line: string) => `kubectl exec ubuntu -- bash -c '${line}'`;
const testConfig = (text: string) => `kubectl exec web -- sh -c 'echo "${text}" > /tmp/c; nginx -t -c /tmp/c'`;
const inServer = (text: string) => testConfig(`events {} http { server { ${text} } }`);

/** Each line runs in turn, and must print a text that matches. */
const answers: readonly (readonly [line: string, expected: RegExp])[] = [
  [box("sleep x; echo $?"), /^(?=.*sleep: invalid number 'x')(?=.*^1$)/ms],
  [ubuntu("sleep x"), /^sleep: invalid time interval 'x'/],
  [ubuntu("sleep"), /^sleep: missing operand/],
  [ubuntu("a=$(date +%s); sleep 1m 5; echo $(($(date +%s) - a))"), /^65$/],
  [ubuntu("env A=1 B=2 printenv A B; echo $?"), /^1\n2\n0$/],
  [ubuntu("env A=1 printenv A ABSENT; echo $?"), /^1\n1$/],
  [ubuntu("env A=1 env"), /^A=1$/m],
  [ubuntu("timeout 1 sleep 5; echo $?"), /^124$/],
  [ubuntu("timeout 5 false; echo $?"), /^1$/],
  [box("timeout 1 sleep 5; echo $?"), /143$/],
  [ubuntu("timeout 0 true"), /not modelled/],
  [ubuntu("seq 3 | xargs -n 2 echo a"), /^a 1 2\na 3$/],
  [ubuntu("seq 2 | xargs -n1"), /^1\n2$/],
  [ubuntu("echo a b | xargs -I{} echo [{}]"), /^\[a b\]$/],
  [ubuntu("true | xargs echo a; true | xargs -r echo b; true | xargs -I{} echo c"), /^a$/],
  [ubuntu("echo a | xargs false; echo $?"), /^123$/],
  [ubuntu("seq 3 > f; timeout 3 tail -f -n 1 f; echo $?"), /^3\n124$/],
  [ubuntu("timeout 3 tail -f absent 2>/dev/null; echo $?"), /^1$/],
  [ubuntu("timeout 3 tail -F absent 2>/dev/null; echo $?"), /^124$/],
  [ubuntu("tail -f f f"), /not modelled/],

  [box("httpd -h /absent"), /^httpd: can't change directory to '\/absent': No such file/],
  [box("mkdir -p /w/d; echo home > /w/index.html; echo in > /w/d/index.html; httpd -p 81 -h /w; echo $?"), /^0$/],
  [box("httpd -p 81 -h /w"), /^httpd: bind: Address already in use/],
  ["curl $BOX:81", /^home$/],
  ["curl -I $BOX:81/index.html", /200 OK.*text\/html/s],
  ["curl -i $BOX:81/d", /302 Found.*^Location: \/d\//ms],
  ["curl $BOX:81/absent", /<TITLE>404 Not Found</],
  ["curl -d a $BOX:81", /not modelled/],
  ["curl $BOX:81/cgi-bin/a", /not modelled/],
  [box("httpd -p 127.0.0.1:82 -h /w; wget -qO- 127.0.0.1:82"), /^home$/],
  ["curl $BOX:82", /^curl: \(7\)/],
  [
    "curl -s $LOGGING/absent > /dev/null; kubectl logs logging",
    /^\[::ffff:[\d.]+\]:\d+: url:\/absent\n.*: response:404$/,
  ],

  [box("nc -zv web 80; echo $?"), /^(?=.*web \([\d.]+:80\) open)(?=.*^0$)/ms],
  [box("nc -z web 80"), /^$/],
  [box("nc -z absent 80"), /^nc: bad address 'absent'/],
  [box("nc web 80"), /not modelled/],
  [box("nslookup web.default.svc.cluster.local; echo $?"), /^Name:\tweb.default.svc.cluster.local\n.*^0$/ms],
  [box("nslookup web; echo $?"), /^(?=.*^Name:\tweb.default.svc)(?=.*find web.cluster.local: NXDOMAIN).*^1$/ms],
  ["kubectl exec old -- nslookup web", /^Name: +web\nAddress 1: [\d.]+ web.default.svc.cluster.local$/m],
  ["kubectl exec old -- nslookup absent", /can't resolve 'absent'/],

  ["curl $BOOTCAMP:8080", /^Hello Kubernetes bootcamp! \| Running on: bootcamp \| v=1$/],
  ["kubectl logs bootcamp", /Total Requests: 1 \| App Uptime: \d{1,3}(\.\d+)? seconds/],
  ["curl $AGNHOST:8080/hostname", /^agnhost$/],
  ["curl $AGNHOST:8080", /^NOW: .* m=\+\d{1,3}\.\d{9}$/],
  ["curl $AGNHOST:8080/dial", /not modelled/],

  [inServer("listen 81; location = / { return 200 a; } location / { root /a; }"), /test is successful/],
  [testConfig("http {}"), /no "events" section/],
  [testConfig("events {} }"), /unexpected "}" in \/tmp\/c:1/],
  [testConfig("events {} ;"), /unexpected ";"/],
  [testConfig("events {"), /unexpected end of file, expecting "}"/],
  [testConfig("events {} daemon off"), /unexpected end of file, expecting ";" or "}"/],
  [testConfig("events {} root /a;"), /"root" directive is not allowed here/],
  [testConfig("events;"), /directive "events" has no opening "{"/],
  [inServer("root /a }"), /unexpected "}"/],
  [inServer("root /a {}"), /directive "root" is not terminated by ";"/],
  [inServer("root /a /b;"), /invalid number of arguments in "root"/],
  [inServer("return 200 a b;"), /invalid number of arguments in "return"/],
  [inServer("try_files a;"), /invalid number of arguments in "try_files"/],
  [inServer("location {}"), /invalid number of arguments in "location"/],
  [inServer("root /a; root /b;"), /"root" directive is duplicate/],
  [inServer("location /a {} location /a {}"), /duplicate location "\/a"/],
  [inServer("listen 81 root /a;"), /invalid parameter "root"/],
  [inServer("add_header A b always;"), /not modelled/],
  [inServer("listen 443 ssl;"), /not modelled/],
];

Deno.test("modelled utilities, small servers and nginx -t answer as the real ones, or say that they cannot", () =>
  ModelConsole.with(true, async (cluster) => {
    await cluster.apply(
      pod("box", script("sleep 3600")),
      pod("old", { ...script("sleep 3600"), image: "busybox:1.28" }),
      pod("logging", script("httpd -f -vv -h /tmp")),
      pod("web", { image: "nginx:alpine" }),
      pod("ubuntu", { image: "ubuntu:24.04", args: ["sleep", "3600"] }),
      pod("bootcamp", { image: "gcr.io/google-samples/kubernetes-bootcamp:v1" }),
      pod("agnhost", { image: "registry.k8s.io/e2e-test-images/agnhost:2.53", command: ["/agnhost", "netexec"] }),
      service("web", 80),
    );
    await cluster.wait(10);
    for (const name of ["box", "logging", "bootcamp", "agnhost"]) {
      await cluster.ok(`${name.toUpperCase()}=${cluster.pod(name).status?.podIP}`);
    }
    const wrong: string[] = [];
    for (const [line, expected] of answers) {
      const text = await cluster.text(line);
      if (!expected.test(text)) wrong.push(`${line}: ${text}`);
    }
    assert.deepEqual(wrong, []);
  }));
