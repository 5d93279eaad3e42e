/** The features of kubeconfigs and the faults of links, from which cases are combined. */
import type { Json } from "../../api/json_value.ts";
import type { Certificates, Pair } from "./certificates.ts";
import type { Exchange } from "./servers.ts";

/** The settings of one case, which its features change. */
export interface Draft {
  readonly certificates: Certificates;
  /** The server's certificate, or null for plain HTTP. */
  pair: Pair | null;
  /** The kubeconfig's CA bundle, or "". */
  ca: string;
  host: string;
  prefix: string;
  isListening: boolean;
  requiresCertificate: boolean;
  droppedConnections: number;
  respond: (exchange: Exchange) => void;
  proxy: { readonly scheme: string; readonly setting: string; readonly login?: string; readonly given?: string } | null;
  readonly cluster: Json;
  /** Null if the context names no user. */
  user: Json | null;
  layout: "one file" | "several files" | "another context";
  hasTerminal: boolean;
  /** The files beside the kubeconfig that has the cluster and the user. */
  readonly files: Record<string, string>;
  readonly env: Record<string, string>;
}

export interface Feature {
  readonly apply: (draft: Draft) => unknown;
  /** Matches our message if this feature makes the request fail, which it must do with kubectl too. */
  readonly cause?: RegExp;
  /** Set if kubectl fails, but we need not. */
  readonly beatsKubectl?: true;
  /** Set if the server must get no request. */
  readonly isUntrusted?: true;
  /** The dimensions that this feature settles itself. */
  readonly fixes?: readonly string[];
  /** Set if it needs a terminal or takes long, so that only the soak task runs it. */
  readonly isForSoak?: true;
}

function works(apply: Feature["apply"] = () => {}, more: Partial<Feature> = {}): Feature {
  return { apply, ...more };
}

function fails(cause: RegExp, apply: Feature["apply"], more: Partial<Feature> = {}): Feature {
  return { apply, cause, ...more };
}

type PairName = Exclude<keyof Certificates, "client">;

function serves(pair: PairName, ca: PairName = "ca"): Feature["apply"] {
  return (draft) => Object.assign(draft, { pair: draft.certificates[pair], ca: draft.certificates[ca].cert });
}

function untrusted(cause: RegExp, pair: PairName, ca: PairName = "ca"): Feature {
  return fails(cause, serves(pair, ca), { isUntrusted: true });
}

const trust: Record<string, Feature> = {
  "a CA": works(),
  "a CA in a file": works((draft) => {
    draft.files["pki/ca.crt"] = `# Zürich\n${draft.certificates.otherCa.cert}${draft.ca}`;
    draft.cluster["certificate-authority"] = "pki/ca.crt";
    draft.ca = "";
  }),
  "a CA of the system": works((draft) => {
    draft.files["roots.pem"] = draft.ca;
    draft.env["SSL_CERT_FILE"] = "{directory}/roots.pem";
    draft.ca = "";
  }),
  "a chain": works(serves("chained")),
  "an intermediate CA": works(serves("chained", "intermediate")),
  "its own CA": works(serves("ownCa", "ownCa")),
  "a pinned certificate": works(serves("foreign", "foreign")),
  "a certificate for addresses only": works(serves("addressOnly"), { fixes: ["server"] }),
  "insecure-skip-tls-verify": works((draft) => {
    Object.assign(draft, { pair: draft.certificates.ownCaExpired, ca: "" });
    draft.cluster["insecure-skip-tls-verify"] = true;
  }),
  "tls-server-name": works((draft) => {
    serves("misnamed")(draft);
    draft.cluster["tls-server-name"] = "other.test";
  }, { fixes: ["proxy"] }),
  "tls-server-name with its own CA": works((draft) => {
    serves("ownCaMisnamed", "ownCaMisnamed")(draft);
    draft.cluster["tls-server-name"] = "other.test";
  }, { fixes: ["proxy"] }),
  "a wrong tls-server-name": fails(
    /certificate .*another name/,
    (draft) => draft.cluster["tls-server-name"] = "no.test",
    {
      isUntrusted: true,
      fixes: ["proxy"],
    },
  ),
  "plain HTTP": works((draft) => draft.pair = null, { fixes: ["user", "proxy"] }),
  "plain HTTP with a password and impersonation": works(
    (draft) => Object.assign(draft, { pair: null, user: { username: "u", password: "p", as: "jane" } }),
    { fixes: ["user", "proxy"] },
  ),
  "another CA": untrusted(/certificate .*trusted CA/, "foreign"),
  "no CA": fails(/certificate .*trusted CA/, (draft) => draft.ca = "", { isUntrusted: true }),
  "the system's CA, but not the kubeconfig's": fails(/certificate .*trusted CA/, (draft) => {
    serves("foreign")(draft);
    draft.files["roots.pem"] = draft.certificates.otherCa.cert;
    draft.env["SSL_CERT_FILE"] = "{directory}/roots.pem";
  }, { isUntrusted: true, fixes: ["proxy"] }),
  "an expired certificate": untrusted(/certificate .*expired/, "expired"),
  "a certificate for another name": untrusted(/certificate .*another name/, "misnamed"),
  "its own CA, but another key": untrusted(/certificate of/, "ownCaTwin", "ownCa"),
  "its own CA, for another name": untrusted(/certificate of/, "ownCaMisnamed", "ownCaMisnamed"),
  "its own CA, expired": untrusted(/certificate of/, "ownCaExpired", "ownCaExpired"),
  "a pinned certificate, and one for another name": fails(/certificate .*another name/, (draft) => {
    serves("misnamed")(draft);
    draft.ca += draft.certificates.ownCa.cert;
  }, { isUntrusted: true }),
  "a CA that is no PEM": fails(/certificate authority holds no PEM/, (draft) => draft.ca = "text", {
    isUntrusted: true,
  }),
};

const server: Record<string, Feature> = {
  "an address": works(),
  "a name": works((draft) => draft.host = "localhost"),
  "a path prefix": works((draft) => draft.prefix = "/k8s/clusters/c-1"),
  "disable-compression": works((draft) => draft.cluster["disable-compression"] = true),
  "a closed port": fails(/connection was refused/, (draft) => draft.isListening = false, { fixes: ["proxy"] }),
};

/** Go exempts the loopback from the environment's proxies. 0.0.0.0 is not exempt, and still means this machine. */
function through(proxy: Draft["proxy"], env: Record<string, string> = {}, host = "0.0.0.0"): Feature["apply"] {
  return (draft) => Object.assign(Object.assign(draft, { proxy, host }).env, env);
}

const login = "ada:p@ss";
const plain = { fixes: ["trust", "user"] };

function overPlainHttp(proxy: Draft["proxy"]): Feature {
  return works((draft) => through(proxy)(Object.assign(draft, { pair: null, user: null })), plain);
}

const proxy: Record<string, Feature> = {
  "no proxy": works(),
  ...Object.fromEntries(
    ["http", "https", "socks5"].flatMap((scheme) =>
      ["proxy-url", "HTTPS_PROXY"].flatMap((setting) => [
        [`${scheme} in ${setting}`, works(through({ scheme, setting }))],
        [`${scheme} with a login in ${setting}`, works(through({ scheme, setting, login, given: login }))],
      ])
    ),
  ),
  "a name that only the HTTP proxy knows": works(through({ scheme: "http", setting: "https_proxy" }, {}, "api.test"), {
    fixes: ["link"],
  }),
  "a name that only the SOCKS proxy knows": works(through({ scheme: "socks5", setting: "proxy-url" }, {}, "api.test")),
  "plain HTTP through HTTP_PROXY": overPlainHttp({ scheme: "http", setting: "HTTP_PROXY", login, given: login }),
  "HTTP_PROXY for plain HTTP on the loopback": works((draft) => {
    through({ scheme: "http", setting: "HTTP_PROXY" }, {}, "127.0.0.1")(
      Object.assign(draft, { pair: null, user: null }),
    );
  }, plain),
  "another HTTP_PROXY beside HTTPS_PROXY": works(
    through({ scheme: "http", setting: "HTTPS_PROXY" }, { HTTP_PROXY: "http://127.0.0.1:1" }),
  ),
  "plain HTTP through SOCKS": overPlainHttp({ scheme: "socks5", setting: "proxy-url" }),
  "HTTP_PROXY for an HTTPS server": works(through({ scheme: "http", setting: "HTTP_PROXY" })),
  "ALL_PROXY": works(through({ scheme: "socks5", setting: "ALL_PROXY" })),
  "HTTPS_PROXY for the loopback": works(through({ scheme: "http", setting: "HTTPS_PROXY" }, {}, "127.0.0.1")),
  "NO_PROXY with a network": works(
    through({ scheme: "http", setting: "HTTPS_PROXY" }, { NO_PROXY: "a.test, 0.0.0.0/8" }),
  ),
  "NO_PROXY with another port": works(through({ scheme: "http", setting: "HTTPS_PROXY" }, { no_proxy: "0.0.0.0:1" })),
  "NO_PROXY beside proxy-url": works(through({ scheme: "http", setting: "proxy-url" }, { NO_PROXY: "*" })),
  "a wrong login for an HTTP proxy": fails(
    /proxy.* 407/,
    through({ scheme: "http", setting: "proxy-url", login, given: "a:b" }),
  ),
  "a wrong login for a SOCKS proxy": fails(
    /proxy-url=socks5.*Authentication failed/,
    through({ scheme: "socks5", setting: "proxy-url", login, given: "a:b" }),
  ),
  "a proxy that is down": fails(/HTTPS_PROXY=.*refused/, through(null, { HTTPS_PROXY: "127.0.0.1:1" })),
};

const execVersion = "client.authentication.k8s.io/v1";

/** The plug-in saves what it is told, and takes its token from the terminal if it may. */
function plugin(exec: Json, status: (draft: Draft) => Json = () => ({ token: "TOKEN" })): Feature["apply"] {
  return (draft) => {
    const apiVersion = exec.apiVersion ?? execVersion;
    draft.files["credential.json"] = JSON.stringify({ apiVersion, kind: "ExecCredential", status: status(draft) });
    draft.files["bin/plugin"] = `#!/bin/sh
cd "$(dirname "$0")/.." && printf %s "$KUBERNETES_EXEC_INFO" >exec-info
code=none; [ -t 0 ] && code=terminal
sed "s/TOKEN/$1-$GREETING-$code/" credential.json`;
    const env = [{ name: "GREETING", value: "hello" }];
    draft.user = { exec: { apiVersion, command: "./bin/plugin", args: ["get"], env, ...exec } };
  };
}

function onTerminal(apply: Feature["apply"]): Feature {
  return works((draft) => apply(Object.assign(draft, { hasTerminal: true })), { isForSoak: true });
}

function withUser(user: Json | null, files: Record<string, string> = {}): Feature["apply"] {
  return (draft) => Object.assign(Object.assign(draft, { user }).files, files);
}

const never = { interactiveMode: "Never" };

const user: Record<string, Feature> = {
  "a token": works(),
  "a tokenFile": works(withUser({ tokenFile: "token", token: "old" }, { token: "from-file\n" })),
  "a token beside a missing tokenFile": works(withUser({ tokenFile: "missing", token: "inline" })),
  "basic authentication": works(withUser({ username: "ada", password: "pä:ss" })),
  "a client certificate": works((draft) => {
    const { cert, key } = draft.certificates.client;
    draft.user = { "client-certificate-data": btoa(cert), "client-key-data": btoa(key) };
    draft.requiresCertificate = true;
  }),
  "a client certificate in files": works((draft) => {
    const { cert, key } = draft.certificates.client;
    withUser({ "client-certificate": "pki/a.crt", "client-key": "{directory}/a.key" }, {
      "pki/a.crt": cert,
      "a.key": key,
    })(draft);
  }),
  "impersonation": works(
    withUser({ token: "t", as: "zoë", "as-uid": "1", "as-groups": ["x", "y"], "as-user-extra": { "a/b": ["c"] } }),
  ),
  // kubectl asks for a name and a password if a user of an HTTPS server has no credentials.
  "no user": works(withUser(null), { beatsKubectl: true }),
  "a plug-in": works(plugin(never)),
  "a plug-in of v1beta1": works(plugin({ apiVersion: `${execVersion}beta1` })),
  "a plug-in that may prompt": works(plugin({ interactiveMode: "IfAvailable" })),
  "a plug-in that may prompt, on a terminal": onTerminal(plugin({ interactiveMode: "IfAvailable" })),
  "a plug-in that must prompt, on a terminal": onTerminal(plugin({ interactiveMode: "Always" })),
  "a plug-in that never prompts, on a terminal": onTerminal(plugin(never)),
  "provideClusterInfo": works((draft) => {
    plugin({ ...never, provideClusterInfo: true })(draft);
    draft.cluster.extensions = [{ name: "client.authentication.k8s.io/exec", extension: { audience: "a" } }];
  }),
  "provideClusterInfo without an extension": works(plugin({ ...never, provideClusterInfo: true })),
  "a plug-in's certificate": works(
    plugin(
      never,
      ({ certificates: { client } }) => ({ clientCertificateData: client.cert, clientKeyData: client.key }),
    ),
  ),
  "a token beside a missing plug-in": works(
    withUser({ token: "t", exec: { apiVersion: execVersion, command: "./no", ...never } }),
  ),
  "a plug-in that must prompt": fails(/not a terminal/, plugin({ interactiveMode: "Always" })),
  "a missing plug-in": fails(
    /not found\nInstall it/,
    plugin({ ...never, command: "no-such-plugin", installHint: "Install it" }),
  ),
  "a plug-in that fails": fails(/false failed: exit code 1/, plugin({ ...never, command: "false" })),
  "a plug-in without a token": fails(/neither a token nor/, plugin(never, () => ({}))),
  "a missing tokenFile": fails(/tokenFile: there is no/, withUser({ tokenFile: "missing" })),
  "a token with a line break": fails(/token has a character/, withUser({ token: "secret\nsecret" })),
  "a certificate with another key": fails(/does not belong to the client key/, (draft) => {
    const { client, server } = draft.certificates;
    draft.user = { "client-certificate-data": btoa(client.cert), "client-key-data": btoa(server.key) };
  }),
  "a certificate without its key": fails(/no client-key/, (draft) => {
    draft.user = { "client-certificate-data": btoa(draft.certificates.client.cert) };
  }),
  "no certificate for a server that requires one": fails(
    /client certificate|connection was closed/,
    (draft) => draft.requiresCertificate = true,
    { isForSoak: true },
  ),
};

const layout: Record<string, Feature> = {
  "one file": works(),
  "several files": works((draft) => draft.layout = "several files"),
  "--context": works((draft) => draft.layout = "another context"),
};

export function sendList({ response, begin }: Exchange): void {
  response.end(begin());
}

/** Applies the fault to the first `times` requests. */
function responds(fault: Draft["respond"], times = Infinity): Feature["apply"] {
  return (draft) => draft.respond = (exchange) => exchange.earlier < times ? fault(exchange) : sendList(exchange);
}

function status(code: number, headers: Record<string, string>, body = ""): Draft["respond"] {
  return ({ response }) => response.writeHead(code, headers).end(body);
}

function sendSlowly({ response, begin }: Exchange, wholeMs: number): void {
  const body = begin();
  const step = Math.ceil(body.length / 12);
  function send(at: number): void {
    if (at >= body.length || response.destroyed) return void response.end();
    response.write(body.subarray(at, at + step));
    setTimeout(send, wholeMs / 12, at + step);
  }
  send(0);
}

function sendHalf({ response, begin }: Exchange, then: () => void): void {
  const body = begin();
  response.write(body.subarray(0, body.length / 2), then);
}

const html = { "content-type": "text/html" };
const json = { "content-type": "application/json" };
const drop: Draft["respond"] = ({ request }) => request.socket.destroy();
const breakOff: Draft["respond"] = (exchange) => sendHalf(exchange, () => drop(exchange));

const link: Record<string, Feature> = {
  "no fault": works(),
  "a response that takes 12 s": works(responds((exchange) => sendSlowly(exchange, 12_000)), { isForSoak: true }),
  "a first byte after 12 s": works(responds((exchange) => setTimeout(sendList, 12_000, exchange)), { isForSoak: true }),
  "a dropped handshake": works((draft) => draft.droppedConnections = 2),
  "two drops before the response": works(responds(drop, 2)),
  "a drop in the response": works(responds(breakOff, 1), { beatsKubectl: true }),
  "seven times 429": works(responds(status(429, { "retry-after": "0" }), 7)),
  "500 with Retry-After": works(responds(status(500, { "retry-after": "1" }), 1)),
  "504 with Retry-After": works(responds(status(504, { "retry-after": "0" }), 2)),
  "a redirect": works(responds((exchange) => status(302, { location: `${exchange.request.url}?again` })(exchange), 1)),
  "a stalled response": fails(/sent nothing for/, responds((exchange) => sendHalf(exchange, () => {}))),
  "no response": fails(/sent nothing for/, responds(() => {})),
  "nothing but drops": fails(/connection was closed/, responds(drop)),
  "nothing but half responses": fails(/broke off/, responds(breakOff)),
  "nothing but 429": fails(/429: slow down/, responds(status(429, { "retry-after": "0" }, "slow down"))),
  "a proxy's 502": fails(/502: Bad Gateway/, responds(status(502, html, "<title>Bad Gateway</title>"))),
  "401": fails(/Unauthorized/, responds(status(401, json, '{"kind":"Status","code":401,"message":"Unauthorized"}'))),
  "a login page": fails(/HTML page titled "Sign in"/, responds(status(200, html, "<html><title>Sign in</title>"))),
  "a redirect to a login page": fails(
    /redirected to http\S+ and returned an HTML page/,
    responds((exchange) => {
      if (exchange.request.url?.endsWith("login")) status(200, html, "<html>")(exchange);
      else status(302, { location: "?login" })(exchange);
    }),
  ),
  "endless redirects": fails(/redirects more than/, responds(status(307, { location: "?again" }))),
  "JSON that is no list": fails(/application\/json instead of/, responds(status(200, json, '{"error":"log in"}'))),
  "corrupt gzip": fails(
    /gzip data is corrupt/,
    responds(status(200, { ...json, "content-encoding": "gzip" }, "no gzip data")),
  ),
};

/** The first feature of each dimension is the ordinary one. They are applied in this order. */
export const dimensions: Readonly<Record<string, Readonly<Record<string, Feature>>>> = {
  trust,
  server,
  proxy,
  user,
  layout,
  link,
};
