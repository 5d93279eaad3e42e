import { deepStrictEqual as equal, match } from "node:assert/strict";
import { prng } from "../../../../base/prng.ts";
import { ContainerFiles } from "../files.ts";
import { newDirectory } from "../storage.ts";
import { named, parseNginx } from "./nginx_config.ts";
import { NginxRequest } from "./nginx_site.ts";
import type { ProgramSystem } from "./system.ts";

const files = new ContainerFiles({ inode: newDirectory(0), isReadOnly: false }, new Map(), { uid: 0, groups: [] }, {
  now: () => 0,
});
for (const directory of ["/site/empty", "/site/docs"]) files.makeDirectories(directory);
for (const name of ["index.html", "a.css", "a.bin", "secret", "docs/index.html"]) files.write(`/site/${name}`, name);
files.change("/site/secret", { mode: 0o600 });

/** @param request such as `GET /path HOST` @returns the status, the body or the target of a redirect, and the logs */
function ask(servers: string, request: string, { globals = "", port = 80 } = {}) {
  const [method = "", path = "", host = "web"] = request.split(" ");
  const main = parseNginx(`${globals} http { root /site; types { text/css css; } ${servers} }`, "main");
  const logs: string[] = [];
  const site = {
    // The cast is safe, because a request uses neither the network nor the processes.
    system: { files, client: { ip: "10.0.0.1" }, version: "1", hostname: "pod" } as ProgramSystem,
    main,
    port,
    servers: named(named(main, "http")[0]?.block, "server"),
    now: () => 0,
    append: (file: string, line: string) => logs.push(`${file}: ${line}`),
    logError() {},
  };
  const call = { from: "10.0.0.2", isLogged: true, random: prng(1), depth: 1 };
  const result = new NginxRequest(site, { method, path, headers: { host }, body: "" }, call).answer();
  if ("failure" in result) return { text: result.failure, headers: {}, logs };
  const { status, headers, body } = result;
  return {
    text: `${status} ${headers["location"] ?? (body.startsWith("<html>") ? "page" : body)}`.trim(),
    headers,
    logs,
  };
}

const locations = "location / { return 200 any; } location /a/b { return 200 long; } location /a { return 200 short; }";

/** Each answer is that of the real nginx. */
const answers: readonly (readonly [server: string, request: string, answer: string])[] = [
  ["", "GET /", "200 index.html"],
  ["", "GET /docs/../a.css?x", "200 a.css"],
  ["", "GET /docs", "301 http://web/docs/"],
  ["", "GET /empty/", "403 page"],
  ["", "GET /absent/", "404 page"],
  ["", "GET /absent", "404 page"],
  ["", "GET /secret", "403 page"],
  ["", "GET /%zz", "400 page"],
  ["", "POST /a.css", "405 page"],
  ["", "POST /absent", "404 page"],
  ["", "DELETE /absent", "405 page"],
  ["index absent a.css;", "GET /", "200 a.css"],
  ["location /index.html { root /site/docs; }", "GET /", "200 docs/index.html"],
  [locations, "GET /a/b/c", "200 long"],
  [locations, "GET /a/c", "200 short"],
  [`${locations} location = /a/b { return 200 exact; }`, "GET /a/b", "200 exact"],
  [`${locations} return 201 first;`, "GET /a", "201 first"],
  ["return 200;", "GET /", "200"],
  ["return 400;", "GET /", "400 page"],
  ["return 404 own;", "GET /", "404 own"],
  ["return 301 /new;", "GET /", "301 http://web/new"],
  ["return 302 https://$host$request_uri;", "GET /a?b", "302 https://web/a?b"],
  ["location / { try_files $uri /index.html; }", "GET /a.css", "200 a.css"],
  ["location / { try_files $uri /index.html; }", "GET /absent", "200 index.html"],
  ["location / { try_files $uri =404; }", "GET /docs/", "404 page"],
  ["location / { try_files $uri $uri/ =404; }", "GET /docs/", "200 docs/index.html"],
  ["location / { try_files $uri /absent; }", "GET /b", "500 page"],
];

Deno.test("nginx chooses the location, the file and the status as the real one does", () => {
  equal(answers.map(([server, request]) => [server, request, ask(`server { ${server} }`, request).text]), answers);
});

Deno.test("the server is chosen by its name, and the workers read as root only on request", () => {
  const servers = "server { return 200 default; } server { server_name a; server_name b c; return 200 named; }";
  equal(["B:80", "other"].map((host) => ask(servers, `GET / ${host}`).text), ["200 named", "200 default"]);
  equal(ask("server {}", "GET /secret", { globals: "user root;" }).text, "200 secret");
  equal(ask("server {}", "GET /docs", { port: 81 }).text, "301 http://web:81/docs/");
});

Deno.test("a file's type follows its extension, and an error gets no added header and no modelled error page", () => {
  const headersOf = (path: string, more = "") =>
    ask(`server { add_header X $server_addr; ${more} }`, `GET ${path}`).headers;
  equal(["/a.css", "/a.bin"].map((path) => headersOf(path, "default_type a/b;")["content-type"]), ["text/css", "a/b"]);
  equal([headersOf("/")["x"], headersOf("/", "return 400;")["x"]], ["10.0.0.1", undefined]);
  const withPage = (status: number) => ask(`server { error_page 500 /a.css; return ${status}; }`, "GET /").text;
  equal([404, 500].map(withPage), ["404 page", "notModelled"]);
});

Deno.test("each access log has its own format, in which a missing value is a dash", () => {
  const format = "log_format other x; log_format short '$status $body_bytes_sent' ' $http_referer';";
  const logsOf = (server: string, method = "GET") => ask(`${format} server { ${server} }`, `${method} /a.css`).logs;
  equal([logsOf("access_log /a short;"), logsOf("access_log /a short;", "HEAD"), logsOf("access_log off;")], [
    ["/a: 200 5 -"],
    ["/a: 200 0 -"],
    [],
  ]);
  match(logsOf("").join(), /^\/var\/log\/nginx\/access.log: 10.0.0.2 - - \[01\/Jan\/1970:00:00:00 \+0000\] "GET/);
});
