/** ClusterTrustBundles of Kubernetes 1.37, and their projection into pods. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { clusterTrustBundlesV1 as bundles } from "../../../api/resources.ts";
import { createAuthority } from "../../../cluster/host/authority/mod.ts";
import type { Api, Loose } from "../api.ts";
import { idle, runOnce, shell } from "../containers.ts";
import { type Check, create, eventually, items, read } from "../helpers.ts";
import { lifecycle } from "../lifecycle.ts";
import { submitPod } from "../pods.ts";

export const signerOf = (namespace: string) => `example.com/${namespace}`;
const bundleName = (namespace: string, name: string) => `example.com:${namespace}:${name}`;

/** Publishes a new CA, whose common name is `name`, for the signer of the check's namespace. */
export async function publishAuthority(api: Api, namespace: string, name: string, labels: Loose = {}) {
  const authority = await createAuthority(name);
  await create(api, "", bundles, {
    metadata: { name: bundleName(namespace, name), labels },
    spec: { signerName: signerOf(namespace), trustBundle: authority.cert },
  });
  return authority;
}

function mounting(sources: readonly Loose[]): { volumes: Loose[]; volumeMounts: Loose[] } {
  return {
    volumes: sources.map((it, i) => ({
      name: `v${i}`,
      projected: { sources: [{ clusterTrustBundle: { path: "ca.pem", ...it } }] },
    })),
    volumeMounts: sources.map((_, i) => ({ name: `v${i}`, mountPath: `/v/${i}` })),
  };
}

/** Asserts which CAs each volume holds, by their sorted common names. */
async function assertMounted(api: Api, namespace: string, sources: Loose[], wanted: string[]): Promise<void> {
  const { volumes, volumeMounts } = mounting(sources);
  const script = `for i in $(seq 0 ${
    sources.length - 1
  }); do cat /v/$i/ca.pem 2>/dev/null | tr ' \\n' '_,'; echo '|'; done`;
  // The kubelet may learn of the pod before the last bundle.
  let found: string[] = [];
  await eventually("the bundles", async () => {
    const { output } = await runOnce(api, namespace, shell(script, { volumeMounts }), { volumes });
    found = output.split("|").slice(0, -1).map((file) => {
      const blocks = file.replaceAll("_", " ").replaceAll(",", "\n").match(/-----BEGIN[^]*?END CERTIFICATE-----/g) ??
        [];
      return blocks.map((pem) => new X509Certificate(pem).subject.replace("CN=", "")).sort().join();
    });
    return found.join("|") === wanted.join("|");
  }).catch((error) => assert.fail(`${error}: wanted ${wanted.join("|")}, got ${found.join("|")}`));
}

/** Publishes `a` and `b` with the label `live=true` and `c` without, and mounts one volume for each source. */
function mounts(sourcesOf: (namespace: string) => Loose[], wanted: string[]): Check {
  return async (api, namespace) => {
    for (const name of ["a", "b", "c"]) await publishAuthority(api, namespace, name, { live: String(name !== "c") });
    await assertMounted(api, namespace, sourcesOf(namespace), wanted);
  };
}

function preventsStart(sourceOf: (namespace: string) => Loose): Check {
  return async (api, namespace) => {
    await publishAuthority(api, namespace, "a");
    const { volumes, volumeMounts } = mounting([sourceOf(namespace)]);
    const path = await submitPod(api, namespace, "p", { volumes, containers: [shell(idle, { volumeMounts })] });
    await eventually(
      "a FailedMount Event",
      async () => (await items(api, namespace, "events", "?fieldSelector=reason=FailedMount")).length > 0,
    );
    assert.equal((await read(api, path)).status.phase, "Pending");
  };
}

const bySigner = (namespace: string, more: Loose) => ({ signerName: signerOf(namespace), ...more });
const labelled = (live: string) => ({ labelSelector: { matchLabels: { live } } });

export const trustBundleChecks: Readonly<Record<string, Check>> = {
  async clustertrustbundles(api, namespace) {
    await lifecycle(api, namespace, bundles, { spec: { trustBundle: (await createAuthority("a")).cert } });
  },
  "bundle by name": mounts((it) => [{ name: bundleName(it, "a") }], ["a"]),
  "several bundle volumes": mounts((it) => [{ name: bundleName(it, "c") }, bySigner(it, labelled("true"))], [
    "c",
    "a,b",
  ]),
  "bundles by empty selector": mounts((it) => [bySigner(it, { labelSelector: {} })], ["a,b,c"]),
  "bundles by label": mounts((it) => [bySigner(it, labelled("true"))], ["a,b"]),
  "optional bundles of no label": mounts((it) => [bySigner(it, { ...labelled("none"), optional: true })], [""]),
  "optional bundles of no selector": mounts((it) => [bySigner(it, { optional: true })], [""]),
  "required bundles of no label": preventsStart((it) => bySigner(it, labelled("none"))),
  "required bundle is missing": preventsStart((it) => ({ name: bundleName(it, "none") })),
  async "many bundles"(api, namespace) {
    const names = Array.from({ length: 101 }, (_, i) => `n${i}`);
    for (const name of names) await publishAuthority(api, namespace, name);
    const sources = [
      bySigner(namespace, { labelSelector: {} }),
      ...names.map((it) => ({ name: bundleName(namespace, it) })),
    ];
    await assertMounted(api, namespace, sources, [names.toSorted().join(), ...names]);
  },
};
