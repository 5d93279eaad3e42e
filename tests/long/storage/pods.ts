/** These tests cover the other features that need volumes and real containers. */
import assert from "node:assert/strict";
import { image, object, pod, type User } from "../../e2e/storage_user.ts";

export async function useCertificate(user: User): Promise<void> {
  const { test } = user;
  const signerName = "sauropod.dev/pod-identity";
  const sources = [{ podCertificate: { signerName, keyType: "RSA3072", credentialBundlePath: "tls.pem" } }, {
    clusterTrustBundle: { signerName, labelSelector: {}, path: "ca.pem" },
  }];
  await user.apply(
    object("v1", "Service", "bank", { spec: { selector: { app: "bank" }, clusterIP: "None" } }),
    {
      ...pod("bank", { id: { projected: { sources } } }, { securityContext: { runAsUser: 7 } }),
      metadata: { name: "bank", labels: { app: "bank" } },
    },
  );
  assert.equal(await user.sh("bank", "stat -Lc %u:%a /id/tls.pem"), "7:600");
  assert.match(
    await test.ok("get", "podcertificaterequests"),
    /req-\w+ +bank +default +worker-\d +sauropod.dev\/pod-identity +Issued/,
  );
  for (const file of ["tls.pem", "ca.pem"]) {
    await Deno.writeTextFile(`${test.home}/${file}`, await user.sh("bank", `cat /id/${file}`));
  }
  const own = `${test.home}/tls.pem`;
  for (const purpose of ["sslserver", "sslclient"]) {
    await test.runs(
      "openssl",
      "verify",
      "-x509_strict",
      "-purpose",
      purpose,
      "-verify_hostname",
      "bank.default.svc",
      "-CAfile",
      `${test.home}/ca.pem`,
      own,
    );
  }
  assert.equal(
    await test.runs("openssl", "pkey", "-pubout", "-in", own),
    await test.runs("openssl", "x509", "-pubkey", "-noout", "-in", own),
  );
}

export async function restartAll(user: User): Promise<void> {
  const container = (name: string, script: string) => ({
    name,
    image,
    command: ["sh", "-c", script],
    volumeMounts: [{ name: "v", mountPath: "/v" }],
  });
  const isSecond = "[ $(grep -c init /v/log) = 2 ]";
  const restartPolicyRules = [{ action: "RestartAllContainers", exitCodes: { operator: "In", values: [42] } }];
  await user.apply(pod("again", { v: { emptyDir: {} } }, {
    restartPolicy: "Never",
    initContainers: [container("init", "echo init >>/v/log")],
    containers: [container("worker", `${isSecond} || sleep 900`), {
      ...container("watcher", `${isSecond} || exit 42`),
      restartPolicy: "Never",
      restartPolicyRules,
    }],
  }));
  await user.wait("pod/again", ".status.phase", "Succeeded");
  assert.equal(await user.field("pod/again", ".status..restartCount"), "1 1 1");
}
