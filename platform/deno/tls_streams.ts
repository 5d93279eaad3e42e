import { createPrivateKey, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { createSecureContext, type SecureContext, type TLSSocket } from "node:tls";
import { parseAddress, tcpAddress } from "../address.ts";
import { type ByteConnection, type KeyPair, NetworkError, type TlsStreams } from "../mod.ts";
import { openTls } from "./https_upgrade.ts";
import { createTlsServer, type FlowControl, takeFlowControl } from "./tls_server.ts";
import { socketByteConnection } from "./upgraded.ts";

/** The supported key types. With any other, Deno accepts the certificate but every handshake hangs. */
const usableKeys = ["rsa", "ed25519", "prime256v1", "secp384r1", "secp521r1"];

/** These streams use node:tls, because Deno's own listener keeps one certificate for its whole life. */
export const tlsStreams: TlsStreams = {
  async listen(address, { alpn, certificateFor }, accept) {
    const at = parseAddress(address);
    if (at.kind !== "tcp") throw new NetworkError(`Cannot listen on ${address}: TLS is served over TCP`);
    const contexts = new WeakMap<KeyPair, SecureContext>();
    const open = new Set<TLSSocket>();
    const { server } = createTlsServer({
      ALPNProtocols: [...alpn],
      noDelay: true,
      SNICallback(name, answer) {
        const pair = certificateFor(name.toLowerCase());
        if (pair === undefined) return answer(new Error(`No certificate for "${name}"`));
        answer(null, contexts.getOrInsertComputed(pair, ({ cert, key }) => createSecureContext({ cert, key })));
      },
    }, (socket) => {
      open.add(socket);
      socket.once("close", () => open.delete(socket));
      accept(
        connectionOf(socket, takeFlowControl(socket)),
        String(Reflect.get(socket, "servername") || "").toLowerCase(),
        socket.alpnProtocol || "",
      );
    });
    await once(server.listen(at.port, at.host), "listening").catch((cause) => {
      throw new NetworkError(`Cannot listen on ${address}: ${String(cause)}`, { cause });
    });
    // Accept errors are transient.
    server.on("error", () => {});
    const bound = server.address();
    const stopAccepting = async () => void (server.listening && server.close());
    return {
      address: tcpAddress(at.host, typeof bound === "object" && bound !== null ? bound.port : at.port),
      stopAccepting,
      async close() {
        await stopAccepting();
        await Promise.all([...open].map((socket) => new Promise((resolve) => socket.destroy().once("close", resolve))));
      },
    };
  },

  async dialUnverified(address, { alpn, signal }) {
    const { socket, flow } = await openTls(
      new URL(address.replace("tcp:", "https://")),
      { signal, insecure: true },
      alpn,
    );
    return connectionOf(socket, flow);
  },

  inspect({ cert, key }) {
    const certificate = attempt("the certificate cannot be read as PEM", () => new X509Certificate(cert));
    const privateKey = attempt("the key cannot be read as PEM", () => createPrivateKey(key));
    const kind = privateKey.asymmetricKeyDetails?.namedCurve ?? privateKey.asymmetricKeyType ?? "";
    if (!usableKeys.includes(kind)) throw new Error(`TLS cannot use a key of ${kind}`);
    if (!certificate.checkPrivateKey(privateKey)) throw new Error("the key does not match the certificate");
    attempt("TLS cannot use this certificate and key", () => createSecureContext({ cert, key }));
    // Fall back to the common name, as curl does, because many hand-made certificates have no SAN.
    const names = certificate.subjectAltName?.match(/(?<=DNS:)[^,]+/g) ?? certificate.subject?.match(/(?<=^CN=).+/m) ??
      [];
    return { names: names.map((name) => name.toLowerCase()), notAfter: Date.parse(certificate.validTo) };
  },
};

function connectionOf(socket: TLSSocket, flow: FlowControl): ByteConnection {
  socket.on("error", () => socket.destroy());
  socket.setNoDelay(true);
  return socketByteConnection(socket, flow);
}

function attempt<T>(failure: string, run: () => T): T {
  try {
    return run();
  } catch (cause) {
    throw new Error(failure, { cause });
  }
}
