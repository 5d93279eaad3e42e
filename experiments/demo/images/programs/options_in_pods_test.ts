/** The modelled programs run in the pods of one simulated cluster, so a line may depend on the lines before it. */
import assert from "node:assert/strict";
import { prng } from "../../../../base/prng.ts";
import { ModelConsole, pod, script, service } from "../testing.ts";

const inPod = (name: string) => (line: string) => `kubectl exec ${name} -- sh -c '${line}'`;
const box = inPod("box");
const cache = inPod("cache");
const user = inPod("user");

/** Each line runs in turn, and must print a text that matches. */
const answers: readonly (readonly [line: string, expected: RegExp])[] = [
  [box("whoami; echo $HOME"), /^root\n\/root$/],
  [user("whoami"), /^whoami: unknown uid 1000/],
  [user("id"), /^uid=1000 gid=3000 groups=2000,3000$/],
  [user("id -G"), /^3000 2000$/],
  [box("httpd -p 1 && httpd -p 65535"), /^$/],
  ...[
    "httpd -p 0",
    "httpd -p 65536",
    "httpd a",
    "nslookup a b",
    "nslookup 10.0.0.1",
    "nc -z a b",
    "nc -zvv a 1",
    "nc -z a 1 2",
  ].map((line) => [box(line), /not modelled/] as const),
  [`${user("httpd -p 1024")}; kubectl get pod user`, /^NAME .*\nuser +1\/1 +Running .*$/],
  [`${user("httpd -p 1023")}; kubectl get pod user`, /right of user 1000 to port 1023/],
  ["kubectl exec box -- /etc/passwd", /exec: "\/etc\/passwd": permission denied/],
  ["kubectl exec box -- /etc", /exec: "\/etc": permission denied/],
  [`${box('printf "#!/bin/sh\\necho ran" > s; chmod +x s')}; kubectl exec box -- /s`, /^ran$/],
  ["curl -so /dev/null $BOX; kubectl logs box", /^\[::ffff:[\d.]+\]:[3-6]\d{4}: response:404$/],
  ["curl -so /dev/null $USER_POD:8080; kubectl logs user", /^$/],
  ["curl -f $WEB/bad", /^curl: \(22\) .* 400$/],
  ["curl -sf $WEB/bad", /^$/],
  ["curl -sSf $WEB/bad", /^curl: \(22\)/],
  ["curl -L $WEB/moved", /^home$/],
  ["wget -q $WEB/bad", /^wget: server returned error: HTTP\/1.1 400/],
  ["wget -q $WEB:81", /^wget: can't connect to remote host .*: Connection refused$/],
  ["wget -q -T 1 $WEB:81", /Connection refused$/],
  ["wget -q -T 1 $SLOW:8080", /^wget: download timed out$/],
  ["wget -q $CACHE:6379", /^wget: error getting response$/],
  ["wget --spider $WEB", /\nremote file exists$/],
  ["wget -q $WEB; wget -qO index.html $WEB; cat index.html", /^home$/],
  ["wget -q $WEB", /^wget: can't open 'index.html': File exists$/],
  ["curl -d word $SLOW:8080", /^content-length: 4$.*\n\nword$/ms],
  ["curl $FRONT:8080", /does not answer$/],
  ["curl $FRONT:8080/healthz", /^ok$/],
  ["kubectl logs cache", /Ready to accept connections tcp$/],
  ["kubectl logs cache --tail=0", /^$/],
  ["kubectl logs cache main --tail=7 | wc -l", /^5$/],
  [cache("redis-cli config get maxmemory"), /^maxmemory\n2097152$/],
  [cache("redis-cli --no-raw config get save"), /^1\) "save"\n2\) ""$/],
  [cache('redis-cli --no-raw keys "*"'), /^\(empty array\)$/],
  [cache("redis-cli -a a ping"), /^Warning: Using a password/],
  [cache("redis-cli -a a --no-auth-warning ping"), /^AUTH failed/],
  [cache("redis-server absent.conf"), /can't open config file/],
  ...["/data", "--save", "--appendonly maybe"].map((args) => [cache(`redis-server ${args}`), /not modelled/] as const),
  ["kubectl exec -it cache -- redis-cli", /^$/],
  ["ping", /^PONG$/],
  ["get a", /^\(nil\)$/],
  ["quit", /^$/],
  ["echo $USER", /^student$/],
  [
    "kubectl cp index.html box:/copy; kubectl cp index.html box:/tmp/; kubectl exec box -- cat /copy /tmp/index.html",
    /^homehome$/,
  ],
  ["kubectl exec pair -c second -- echo a", /^a$/],
  ["kubectl exec pair -- echo a", /^Defaulted container "main" out of: main, second\na$/],
  ["kubectl exec -q pair -- echo a", /^a$/],
  ["timeout 1 kubectl port-forward web 8080:http", /^Forwarding from 127.0.0.1:8080 -> 80$/m],
  ["timeout 1 kubectl port-forward web 1:2:3", /not available/],
  ["timeout 1 kubectl port-forward web 65536:80", /not available/],
  ["minikube start", /Only `minikube ip` works/],
  ["vi a b", /the name of one file/],
  ["vi -R", /the name of one file/],
];

const site =
  "server { location / { return 200 home; } location /bad { return 400; } location /moved { return 302 /; } }";

Deno.test("modelled programs follow their options, their user, and the way in which a request fails", () =>
  ModelConsole.with(true, async (cluster, model) => {
    const echo = (name: string, env: Record<string, string>) =>
      pod(name, { image: "sauropod.dev/echo:1", env: Object.entries(env).map(([name, value]) => ({ name, value })) });
    const ending = (name: string, text: string) =>
      pod(name, { ...script(text), terminationMessagePolicy: "FallbackToLogsOnError" }, { restartPolicy: "Never" });
    await cluster.apply(
      service("box", 80),
      pod("box", script("httpd -f -v")),
      pod("user", script("httpd -f -p 8080"), {
        securityContext: { runAsUser: 1000, runAsGroup: 3000, fsGroup: 2000 },
      }),
      pod("web", {
        command: ["sh", "-c", `echo "${site}" > /etc/nginx/conf.d/default.conf; nginx -g "daemon off;"`],
        ports: [{ name: "other", containerPort: 81 }, { name: "http", containerPort: 80 }],
      }),
      pod("cache", { image: "redis:7.2", args: ["--maxmemory", "2mb", "--save", ""] }),
      pod("pair", script("sleep 3600"), { containers: [{ name: "second", ...script("sleep 3600") }] }),
      echo("slow", { WORK_MS: "1500" }),
      echo("front", { UPSTREAM: "box" }),
      ending("done", "echo log"),
      ending("failed", "echo log; exit 1"),
      ending("explained", "echo log; echo why > /dev/termination-log; exit 1"),
    );
    await cluster.wait(6);
    assert.deepEqual(["done", "failed", "explained"].map((name) => cluster.status(name).state?.terminated?.message), [
      undefined,
      "log\n",
      "why\n",
    ]);

    const ipOf = (name: string) => cluster.pod(name).status?.podIP ?? "";
    await cluster.ok(
      ["box", "web", "cache", "slow", "front"].map((name) => `${name.toUpperCase()}=${ipOf(name)}`).join("; "),
    );
    await cluster.ok(`USER_POD=${ipOf("user")}`);
    const wrong: string[] = [];
    for (const [line, expected] of answers) {
      const text = await cluster.text(line);
      if (!expected.test(text)) wrong.push(`${line}: ${text}`);
    }
    assert.deepEqual(wrong, []);

    // The page's own traffic fails from status 400 on, and marks the pod whose response is not modelled.
    const errorOf = (name: string, port: number, path: string) =>
      model.answer({ ip: ipOf(name), port }, path, prng(1))?.error;
    assert.deepEqual([errorOf("web", 80, "/moved"), errorOf("web", 80, "/bad"), errorOf("cache", 6379, "/")], [
      "",
      "status 400",
      "",
    ]);
    assert.deepEqual(model.notModelled(cluster.pod("cache")), []);
    for (let i = 0; i < 11; i++) errorOf("user", 8080, `/cgi-bin/${i}`);
    assert.deepEqual(model.notModelled(cluster.pod("user")).length, 10);
  }));
