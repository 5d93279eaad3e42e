import { deepStrictEqual as deepEqual } from "node:assert/strict";
import {
  canDecryptCurrent,
  parseEncryptionRules,
  withoutOldKeys,
  withReadKey,
  withWriteKey,
} from "./encryption_keys.ts";

const secret = (byte: number) => new Uint8Array(32).fill(byte).toBase64();
const text = `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [events]
    providers: [identity: {}, aesgcm: { keys: [{ name: unused, secret: "${secret(1)}" }] }]
  - resources: [secrets]
    providers: &shared
      - secretbox: { keys: [{ name: first, secret: "${secret(2)}" }] }
      - aescbc: { keys: [{ name: older, secret: "${secret(3)}" }] }
      - identity: {}
  - resources: [configmaps]
    providers: *shared
`;

Deno.test("each step of an encryption key rotation can decrypt what adjacent steps write, and non-encrypting rules are kept", () => {
  const read = withReadKey(text, { name: "new", secret: secret(4) });
  const write = withWriteKey(read, "new");
  const last = withoutOldKeys(write);
  const names = (of: string) =>
    parseEncryptionRules(of).map(({ providers }) => providers.map((it) => "name" in it ? it.name : "-").join(" "));
  deepEqual(names(read), ["- unused", "first new older -", "first new older -"]);
  deepEqual(names(write), ["- unused", "new first older -", "new first older -"]);
  deepEqual(names(last), ["- unused", "new -", "new -"]);
  const pairs = [[read, text], [text, read], [write, read], [read, write], [last, write], [text, write], [last, read]];
  deepEqual(pairs.map(([next = "", present = ""]) => canDecryptCurrent(next, present)), [
    true,
    true,
    true,
    true,
    true,
    false,
    false,
  ]);
});
