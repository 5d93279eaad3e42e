/** Distribution's registry on loopback, with passwords or with tokens, and the server that issues those tokens. */
import { sign, X509Certificate } from "node:crypto";
import { until } from "../../platform/deno/test_wait.ts";
import { run } from "../dockerfiles/facts.ts";

export type Scheme = "password" | "token";

/** Both users have the password `right`. With tokens, only `writer` may push, and anyone may pull below `public/`. */
export const logins = {
  writer: "writer:right",
  reader: "reader:right",
  wrong: "writer:wrong",
  none: "",
} as const;

const bcryptOfRight = "$2y$04$abcdefghijklmnopqrstuuFmEfrkTQnczNzw475xE2VhDrK1uwJiC";

export interface Distribution extends AsyncDisposable {
  readonly port: number;
}

export interface TokenIssuer {
  readonly certificatePath: string;
  answer(url: URL, authorization: string): Response;
  /** Makes all tokens that were issued so far expire. */
  expire(): void;
  /** Returns a header as it would be by now: with a token that has expired, or else unchanged. */
  aged(authorization: string): string;
}

export async function createTokenIssuer(directory: string): Promise<TokenIssuer> {
  const certificatePath = `${directory}/issuer.crt`;
  const subject = ["-subj", "/CN=issuer", "-keyout", `${directory}/issuer.key`, "-out", certificatePath];
  await run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", ...subject);
  const key = await Deno.readTextFile(`${directory}/issuer.key`);
  const x5c = [new X509Certificate(await Deno.readTextFile(certificatePath)).raw.toString("base64")];
  const encode = (bytes: Uint8Array) => new Uint8Array(bytes).toBase64({ alphabet: "base64url", omitPadding: true });
  function tokenOf(access: readonly unknown[], lifetimeSeconds: number): string {
    const exp = Math.floor(Date.now() / 1000) + lifetimeSeconds;
    const claims = { iss: "issuer", aud: "registry", exp, jti: crypto.randomUUID(), access };
    const parts = [{ typ: "JWT", alg: "RS256", x5c }, claims].map((part) =>
      new TextEncoder().encode(JSON.stringify(part))
    );
    const signed = parts.map(encode).join(".");
    return `${signed}.${encode(sign("sha256", new TextEncoder().encode(signed), key))}`;
  }
  const expiredToken = tokenOf([], -3_600);
  const valid = new Set<string>();
  return {
    certificatePath,
    answer(url, authorization) {
      const login = atob(authorization.replace(/^Basic /, ""));
      if (login === logins.wrong) return new Response(null, { status: 401 });
      const access = url.searchParams.getAll("scope").map((scope) => {
        const [type, name = "", asked = ""] = scope.split(":");
        const mayPull = login !== logins.none || name.startsWith("public/");
        return {
          type,
          name,
          actions: asked.split(",").filter((each) => each === "pull" ? mayPull : login === logins.writer),
        };
      });
      const token = tokenOf(access, 3_600);
      valid.add(`Bearer ${token}`);
      return Response.json({ token });
    },
    expire: () => valid.clear(),
    aged: (header) => !header.startsWith("Bearer ") || valid.has(header) ? header : `Bearer ${expiredToken}`,
  };
}

/** @param tokens the URL and the certificate of the token server, or null to ask for passwords */
export async function startDistribution(
  directory: string,
  tokens: { readonly realm: string; readonly certificatePath: string } | null,
): Promise<Distribution> {
  await Deno.mkdir(directory);
  await Deno.writeTextFile(`${directory}/htpasswd`, `writer:${bcryptOfRight}\nreader:${bcryptOfRight}\n`);
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const { port } = listener.addr;
  listener.close();
  const config = {
    version: "0.1",
    log: { level: "error", accesslog: { disabled: true } },
    storage: { filesystem: { rootdirectory: `${directory}/storage` } },
    http: { addr: `127.0.0.1:${port}` },
    auth: tokens === null ? { htpasswd: { realm: "registry", path: `${directory}/htpasswd` } } : {
      token: { realm: tokens.realm, service: "registry", issuer: "issuer", rootcertbundle: tokens.certificatePath },
    },
  };
  await Deno.writeTextFile(`${directory}/config.yml`, JSON.stringify(config));
  const args = ["serve", `${directory}/config.yml`];
  const child = new Deno.Command("docker-registry", { args, stdout: "null", stderr: "null" }).spawn();
  async function stop(): Promise<void> {
    child.kill("SIGKILL");
    await child.status;
  }
  const isListening = () => Deno.connect({ hostname: "127.0.0.1", port }).then((it) => (it.close(), true), () => false);
  await until(isListening, { intervalMs: 100 }).catch(async (error) => {
    await stop();
    throw error;
  });
  return { port, [Symbol.asyncDispose]: stop };
}
