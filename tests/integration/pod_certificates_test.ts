/** A real apiserver, the real controllers and a kubelet's volumes, each with its own rights, on a clock that is moved. */
import assert from "node:assert/strict";
import { createPrivateKey, createPublicKey, X509Certificate } from "node:crypto";
import { encodeBase64 } from "../../base/base64.ts";
import type { Pod, V1beta1PodCertificateRequest as Request, VolumeProjection } from "../../api/gen/types.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import { stubRequestPem } from "../../api/pod_certificates.ts";
import * as r from "../../api/resources.ts";
import { formatTime } from "../../api/time.ts";
import { admin, silentLog, start } from "../../apiserver/testing.ts";
import { createRestClient } from "../../client/mod.ts";
import { startControllerManager } from "../../controllers/mod.ts";
import { PodCertificates } from "../../kubelet/volumes/pod_certificates.ts";
import { trustAnchors } from "../../kubelet/volumes/trust_bundles.ts";
import { certificates, selfSigned } from "../../platform/deno/mod.ts";
import { createMetrics } from "../../platform/metrics.ts";
import { testRandom } from "../../platform/testing.ts";
import { inProcess } from "./in_process.ts";
import { trackCrypto } from "./tracked_crypto.ts";

const features = featuresOf({ featureGates: ["ClusterTrustBundle", "PodCertificateRequest"] });
const hourMs = 3_600_000;
const namespace = "default";
const source = {
  signerName: "sauropod.dev/pod-identity",
  keyType: "ED25519",
  keyPath: "key",
  maxExpirationSeconds: 3600,
};

Deno.test("ClusterTrustBundles and PodCertificateRequests are validated, published, signed and cleaned up", async (t) => {
  using tracked = trackCrypto();
  await using server = await start({ certificates, config: { features } });
  const { time } = server;
  const as = (commonName: string, ...organizations: string[]) =>
    createRestClient(inProcess(server, { commonName, organizations }), { encoding: "json", userAgent: "test" });
  const client = as("admin", ...admin.organizations);
  const node = as("system:node:n", "system:nodes");
  const clerk = as("clerk");
  const make = <T extends object>(info: r.ResourceInfo, name: string, fields: T, by = client) =>
    by.create(info, {
      metadata: { name, ...(info.namespaced ? { namespace } : {}), labels: { app: name } },
      ...fields,
    });
  const podWith = (name: string, ...sources: VolumeProjection[]): Promise<Pod> =>
    make(r.pods, name, {
      spec: {
        nodeName: "n",
        serviceAccountName: "web",
        containers: [{ name: "c", image: "i" }],
        volumes: [{ name: "v", projected: { sources } }],
      },
    });
  async function pause(): Promise<void> {
    await time.advance(20);
    await tracked.idle();
  }
  async function eventually<T>(work: () => Promise<T>): Promise<T> {
    for (let tries = 0;; tries++) {
      try {
        return await work();
      } catch (error) {
        if (tries === 1_000) throw error;
        await pause();
      }
    }
  }
  const authority = await certificates.makeAuthority("cluster", { notBefore: 0, notAfter: time.now() + 99 * hourMs });
  const timers = {
    leaseDurationMs: 9 * hourMs,
    renewDeadlineMs: 6 * hourMs,
    retryPeriodMs: hourMs,
    nodeMonitorPeriodMs: hourMs,
    nodeMonitorGraceMs: hourMs,
    podEvictionMs: hourMs,
  };
  const manager = startControllerManager({
    identity: "cm",
    timers,
    features,
    nodeLifecycle: false,
    clusterCaPem: authority.cert,
    signing: { certificates, authority },
  }, {
    client: as("system:kube-controller-manager"),
    platform: { clock: time, timers: time, random: testRandom(1), log: silentLog, metrics: createMetrics() },
  });
  const warnings: string[] = [];
  let aheadMs = 0;
  const kubelet = new PodCertificates({
    features,
    client: node,
    clock: { now: () => time.now() + aheadMs },
    timers: { sleep: pause },
    certificates,
    warn: (_, reason) => warnings.push(reason),
  });
  const anchors = (signerName: string, more: object = { labelSelector: {} }) =>
    trustAnchors({ client: node, features }, { path: "p", signerName, ...more });
  await make(r.nodes, "n", {});
  await make(r.serviceAccounts, "web", {});
  await make(r.clusterRoles, "clerk", { rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["create", "patch"] }] });
  await make(r.clusterRoleBindings, "clerk", {
    roleRef: { kind: "ClusterRole", name: "clerk" },
    subjects: [{ kind: "User", name: "clerk" }],
  });
  const web = await podWith("web", { podCertificate: source });

  await t.step(
    "a trust bundle holds only CAs, is named after its signer, and needs the attest verb",
    async () => {
      const bundle = (name: string, trustBundle: string, by = client) =>
        make(r.clusterTrustBundles, "", { metadata: { name }, spec: { signerName: "a.io/b", trustBundle } }, by);
      await assert.rejects(bundle("x", authority.cert), /must be named with prefix a.io:b:/);
      await assert.rejects(bundle("a.io:b:x", "words"), /at least one trust anchor/);
      await assert.rejects(
        bundle("a.io:b:x", authority.cert + authority.key),
        /entry 1 has bad block type: PRIVATE KEY/,
      );
      await assert.rejects(bundle("a.io:b:x", authority.cert.repeat(2)), /duplicate trust anchor \(indices \[0 1\]\)/);
      await assert.rejects(bundle("a.io:b:x", (await selfSigned("leaf", 1)).cert), /does not have the CA bit set/);
      await eventually(() => assert.rejects(bundle("a.io:b:x", authority.cert, clerk), /not permitted to attest/));
      for (const name of ["a.io:b:x", "a.io:b:y"]) await bundle(name, `# ${name}\n${authority.cert}`);
      assert.equal(await anchors("a.io/b"), authority.cert);
      assert.equal(
        await trustAnchors({ client: as("someone", "system:serviceaccounts"), features }, {
          path: "p",
          name: "a.io:b:x",
        }),
        authority.cert,
      );
      await assert.rejects(anchors("a.io/b", {}), /matched zero/);
      assert.equal(await anchors("a.io/none", { optional: true }), "");
      await assert.rejects(
        podWith("bad", { clusterTrustBundle: { path: "p" } }, { podCertificate: { ...source, keyType: "DSA" } }),
        /either name or signerName.*keyType: Unsupported value/,
      );
    },
  );

  await t.step("the apiserver's CA is published as a trust bundle, and again after its deletion", async () => {
    for (let round = 0; round < 2; round++) {
      await client.deleteCollection(r.clusterTrustBundles, {});
      assert.equal(await eventually(() => anchors("kubernetes.io/kube-apiserver-serving")), authority.cert);
    }
  });

  await t.step(
    "a pod's certificate names its ServiceAccount and Services, and has a separate CA",
    async () => {
      for (const app of ["web", "other"]) {
        await make(r.services, app, {
          spec: { selector: { app }, ports: [{ port: 443 }] },
        });
      }
      const root = new X509Certificate(await eventually(() => anchors(source.signerName)));
      for (const keyType of ["ED25519", "ECDSAP256", "ECDSAP384", "ECDSAP521"]) {
        const { cert, key } = await eventually(() => kubelet.get(web, keyType, { ...source, keyType }));
        const leaf = new X509Certificate(cert);
        assert.equal(
          leaf.subjectAltName,
          "URI:spiffe://cluster.local/ns/default/sa/web, DNS:web.default.svc, DNS:web.default.svc.cluster.local",
        );
        assert.ok(leaf.verify(root.publicKey) && !leaf.verify(new X509Certificate(authority.cert).publicKey));
        assert.ok(leaf.publicKey.equals(createPublicKey(createPrivateKey(key))), keyType);
      }
      await eventually(() =>
        assert.rejects(
          kubelet.get(web, "denied", { ...source, userAnnotations: { "a.io/admin": "yes" } }),
          /is Denied: InvalidUnverifiedUserAnnotations/,
        )
      );
    },
  );

  await t.step(
    "a kubelet may request only certificates that its pods mount, and each is signed once",
    async () => {
      const foreign = { ...source, signerName: "a.io/b" };
      await assert.rejects(kubelet.get(web, "foreign", foreign), /mounts no podCertificate of the signer/);
      const pod = await podWith("other", { podCertificate: foreign });
      await eventually(() => assert.rejects(kubelet.get(pod, "v", foreign), /not issued yet by a.io\/b/));
      const { items: [request] } = await client.list<Request>(r.podCertificateRequests, {
        fieldSelector: "spec.podName=other",
      });
      assert.ok(request);
      const ask = (change: object, by = node) =>
        make(r.podCertificateRequests, "x", { spec: { ...request.spec, ...change } }, by);
      for (const field of ["nodeName", "nodeUID", "podUID", "serviceAccountName", "serviceAccountUID"]) {
        await assert
          .rejects(ask({ [field]: "else" }), { code: 403 });
      }
      await assert.rejects(ask({}, as("system:node:m", "system:nodes")), { code: 403 });
      await assert.rejects(node.list(r.podCertificateRequests), { code: 403 });
      await assert.rejects(ask({ stubPKCS10Request: "MAA=" }), /must be a valid PKCS#10/);
      async function answer(
        { by = client, hours = 1, stubPKCS10Request = request?.spec.stubPKCS10Request ?? "", refreshMs = hourMs / 2 },
      ) {
        assert.ok(request);
        const notBefore = Math.floor(time.now() / 1000) * 1000;
        const notAfter = notBefore + hours * hourMs;
        const requestPem = stubRequestPem({ spec: { ...request.spec, stubPKCS10Request } });
        const status = {
          conditions: [{
            type: "Issued",
            status: "True",
            reason: "Ok",
            message: "",
            lastTransitionTime: formatTime(notBefore),
          }],
          certificateChain: await certificates.sign(authority, {
            requestPem,
            usages: [],
            notBefore,
            notAfter,
            serial: Uint8Array.of(1),
          }),
          notBefore: formatTime(notBefore),
          notAfter: formatTime(notAfter),
          beginRefreshAt: formatTime(notBefore + refreshMs),
        };
        await by.patch(
          r.podCertificateRequests,
          { name: request.metadata?.name ?? "", namespace, subresource: "status" },
          "merge",
          { status },
        );
        return status.certificateChain;
      }
      await assert.rejects(answer({ by: clerk }), /not permitted to sign/);
      await assert.rejects(answer({ hours: 2 }), /must be <= spec.maxExpirationSeconds/);
      await assert.rejects(answer({ refreshMs: hourMs }), /beginRefreshAt/);
      await assert.rejects(
        answer({ stubPKCS10Request: encodeBase64((await certificates.makeKey("ED25519")).request) }),
        /not issued to the requested public key/,
      );
      const chain = await answer({});
      await assert.rejects(answer({ refreshMs: hourMs / 3 }), /immutable after/);
      assert.equal((await kubelet.get(pod, "v", foreign)).cert, chain);

      // Later this signer is silent and the pod keeps what it has, while the built-in one renews.
      const { key } = await kubelet.get(web, "ED25519", source);
      assert.equal((await kubelet.get(web, "ED25519", source)).key, key);
      aheadMs = 0.75 * hourMs;
      assert.deepEqual([(await kubelet.get(pod, "v", foreign)).cert, warnings], [chain, [
        "CertificateOverdueForRefresh",
      ]]);
      await eventually(async () => assert.notEqual((await kubelet.get(web, "ED25519", source)).key, key));
    },
  );

  await t.step("a certificate from the future is issued again, although no step of the clock was noticed", async () => {
    aheadMs = 0;
    const { key } = await kubelet.get(web, "ED25519", source);
    aheadMs = -hourMs;
    await eventually(async () => assert.notEqual((await kubelet.get(web, "ED25519", source)).key, key));
  });

  await t.step("PodCertificateRequests are deleted after 15 minutes", async () => {
    await time.advance(hourMs / 4);
    await eventually(async () => assert.deepEqual((await client.list(r.podCertificateRequests)).items, []));
  });
  await Promise.all([manager.stop(), time.advance(1_000)]);
});
