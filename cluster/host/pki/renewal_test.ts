import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { silentLog } from "../../../client/testing.ts";
import { createAuthority, type KeyPair } from "../authority/mod.ts";
import { readNoRenewalPeriod, type RenewalResult, renewCertificates, startCertificateRenewal } from "./renewal.ts";

const dayMs = 86_400_000;

/** A directory with an authority, two certificates of its, and one of somebody else's. */
class Pki implements AsyncDisposable {
  readonly directory = Deno.makeTempDirSync({ prefix: "sauropod-pki-" });

  static async make(): Promise<Pki> {
    const pki = new Pki();
    const ca = await createAuthority("ours");
    const stranger = await createAuthority("theirs");
    pki.write("ca", ca);
    pki.write("server", await ca.issue({ commonName: "s", names: ["127.0.0.1", "a.test"], usage: "server" }));
    pki.write("admin", await ca.issue({ commonName: "a", organizations: ["system:masters"], usage: "client" }));
    pki.write("external-etcd", await stranger.issue({ commonName: "root", usage: "client" }));
    return pki;
  }

  write(name: string, { cert, key }: KeyPair): void {
    Deno.writeTextFileSync(`${this.directory}/${name}.crt`, cert);
    Deno.writeTextFileSync(`${this.directory}/${name}.key`, key);
  }

  read(name: string): X509Certificate {
    return new X509Certificate(Deno.readTextFileSync(`${this.directory}/${name}.crt`));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Deno.remove(this.directory, { recursive: true });
  }
}

const said = (
  it: X509Certificate,
) => [it.subject, it.subjectAltName, it.keyUsage, it.publicKey.export({ type: "spki", format: "pem" })];

Deno.test("renewCertificates() waits for two thirds of a certificate's lifetime, then reissues it for the same duration", async () => {
  await using pki = await Pki.make();
  const now = Date.now();
  assert.equal((await renewCertificates(pki.directory, now + 240 * dayMs)).certificates.size, 0);
  const before = ["server", "admin"].map((name) => pki.read(name));
  const renewed = await renewCertificates(pki.directory, now + 250 * dayMs);
  assert.deepEqual([renewed.certificates.size, renewed.wasTooLate], [2, false]);
  for (const old of before) {
    const it = pki.read(old === before[0] ? "server" : "admin");
    assert.deepEqual(said(it), said(old));
    assert.ok(it.verify(pki.read("ca").publicKey));
    assert.ok(Math.abs(it.validToDate.getTime() - now - 615 * dayMs) < dayMs, it.validTo);
    assert.notEqual(it.serialNumber, old.serialNumber);
  }
});

Deno.test("renewCertificates() reissues certificates after the clock has jumped twenty years ahead or thirty years back", async () => {
  await using pki = await Pki.make();
  const stranger = pki.read("external-etcd").serialNumber;
  for (const days of [20 * 365, -30 * 365]) {
    const now = Date.now() + days * dayMs;
    const renewed = await renewCertificates(pki.directory, now);
    assert.deepEqual([renewed.certificates.size, renewed.wasTooLate], [3, true]);
    const { from, to } = await readNoRenewalPeriod(pki.directory);
    assert.ok(from <= now && now < to);
    assert.equal(pki.read("server").verify(pki.read("ca").publicKey), true);
    assert.equal(pki.read("external-etcd").serialNumber, stranger);
  }
});

Deno.test("startCertificateRenewal() renews certificates when they are due in a running cluster, and retries failures", async () => {
  await using pki = await Pki.make();
  let now = Date.now();
  let next = Promise.withResolvers<void>();
  let asleep = Promise.withResolvers<void>();
  const heard: RenewalResult[] = [];
  const clock = { now: () => now, monotonic: () => now };
  const timers = {
    schedule: () => assert.fail("not used"),
    sleep(_: number, signal?: AbortSignal) {
      signal?.addEventListener("abort", () => next.resolve());
      asleep.resolve();
      return next.promise;
    },
  };
  const check = async () => {
    const wake = next;
    next = Promise.withResolvers();
    asleep = Promise.withResolvers();
    wake.resolve();
    await asleep.promise;
  };
  const keeper = startCertificateRenewal(pki.directory, async (renewed) => void heard.push(renewed), {
    clock,
    timers,
    log: silentLog,
  });
  await asleep.promise;
  now += 400 * dayMs;
  const key = Deno.readTextFileSync(`${pki.directory}/ca.key`);
  Deno.writeTextFileSync(`${pki.directory}/ca.key`, "half writ");
  await check();
  assert.equal(heard.length, 0);
  Deno.writeTextFileSync(`${pki.directory}/ca.key`, key);
  await check();
  await check();
  assert.deepEqual(heard.map((each) => [each.certificates.size, each.wasTooLate]), [[2, true]]);
  await keeper.stop();
});
