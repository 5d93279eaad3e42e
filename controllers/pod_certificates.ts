import type {
  Pod,
  Secret,
  Service,
  V1beta1ClusterTrustBundle,
  V1beta1PodCertificateRequest,
} from "../api/gen/types.ts";
import { stubRequestPem } from "../api/pod_certificates.ts";
import { podCertificateRequests as info, pods, secrets, services } from "../api/resources.ts";
import { formatTime, parseTime } from "../api/time.ts";
import { type Informer, keyOf, type RestClient } from "../client/mod.ts";
import type { Certificates, KeyPair, Random } from "../platform/mod.ts";
import { makeDecision } from "./core/action.ts";
import { identitySigner, publishTrustBundle, reviewIdentityRequest, servingSigner } from "./core/pod_certificate.ts";
import type { Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { getLiveObject } from "./look_up.ts";
import { onAnyChange } from "./owned.ts";
import type { Controller } from "./runner.ts";

interface Deps {
  readonly informers: Informers;
  readonly client: RestClient;
  readonly random: Random;
  readonly clusterCaPem: string;
  /** The certificate functions. If this is undefined, nothing is signed. */
  readonly certificates: Certificates | undefined;
}

/** Pods get a separate CA, because the cluster CA's client certificates grant access to the API and the store. */
const caSecret = { namespace: "kube-system", name: "pod-identity-ca" };

export function podCertificateControllers(deps: Deps): Controller[] {
  const { trustBundles, podCertificateRequests } = deps.informers;
  return [
    ...trustBundles ? [bundlePublisher(trustBundles, deps)] : [],
    ...podCertificateRequests ? [podSigner(podCertificateRequests, deps)] : [],
  ];
}

/** Returns the pod CA, creating it if needed. If two callers race, one fails and reads it on retry. */
async function getOrCreateCa(client: RestClient, certificates: Certificates, now: number): Promise<KeyPair> {
  const found = await getLiveObject<Secret>(client, secrets, caSecret.name, caSecret.namespace);
  if (found !== undefined) {
    return { cert: atob(found.data?.["tls.crt"] ?? ""), key: atob(found.data?.["tls.key"] ?? "") };
  }
  const newCa = await certificates.makeAuthority(identitySigner, {
    notBefore: now - limits.clockRollbackBackdateMs,
    notAfter: now + limits.podCaLifetimeMs,
  });
  await client.create<Secret>(secrets, {
    metadata: caSecret,
    type: "kubernetes.io/tls",
    stringData: { "tls.crt": newCa.cert, "tls.key": newCa.key },
  });
  return newCa;
}

/** Publishes a ClusterTrustBundle for each signer. Queue keys are signer names. */
function bundlePublisher(
  bundles: Informer<V1beta1ClusterTrustBundle>,
  { informers, client, clusterCaPem, certificates }: Deps,
): Controller {
  return {
    name: "clustertrustbundle-publisher",
    keys: () => [servingSigner, identitySigner],
    subscribe(enqueue) {
      onAnyChange(bundles, ({ spec }) => enqueue(spec.signerName ?? ""));
      onAnyChange(
        informers.secrets,
        (secret) => keyOf(secret) === keyOf({ metadata: caSecret }) && enqueue(identitySigner),
      );
    },
    async sync(signer, context) {
      const publish = (pem: string) => context.execute(makeDecision(publishTrustBundle(signer, pem, bundles.list())));
      if (signer === servingSigner) await publish(clusterCaPem);
      if (signer === identitySigner && certificates !== undefined && informers.podCertificateRequests !== undefined) {
        await publish((await getOrCreateCa(client, certificates, context.now)).cert);
      }
    },
  };
}

/** Issues or denies the requests for our signer, and deletes old requests for any signer. */
function podSigner(
  requests: Informer<V1beta1PodCertificateRequest>,
  { client, random, certificates }: Deps,
): Controller {
  async function respondTo(
    request: Readonly<V1beta1PodCertificateRequest>,
    certificates: Certificates,
    now: number,
  ): Promise<object> {
    const { namespace = "" } = request.metadata ?? {};
    // Bypass the cache, because the decision is final and a pod is often created together with its Service.
    const pod = await getLiveObject<Pod>(client, pods, request.spec.podName, namespace);
    const verdict = reviewIdentityRequest(
      request,
      pod,
      (await client.list<Service>(services, { namespace })).items,
      now,
    );
    const stamp = { status: "True", lastTransitionTime: formatTime(now) };
    if ("reason" in verdict) return { conditions: [{ type: "Denied", ...verdict, ...stamp }] };
    const wanted = {
      ...verdict,
      requestPem: stubRequestPem(request),
      usages: ["digital signature", "client auth", "server auth"],
      serial: random.bytes(16),
    };
    return {
      conditions: [{ type: "Issued", reason: "Issued", message: "", ...stamp }],
      certificateChain: await certificates.sign(await getOrCreateCa(client, certificates, now), wanted),
      notBefore: formatTime(verdict.notBefore),
      beginRefreshAt: formatTime(verdict.beginRefreshAt),
      notAfter: formatTime(verdict.notAfter),
    };
  }

  return {
    name: "podcertificaterequest",
    objects: requests,
    keys: () => requests.list().map(keyOf),
    subscribe: (enqueue) => onAnyChange(requests, (request) => enqueue(keyOf(request))),
    async sync(key, context) {
      const object = requests.get(key);
      if (object === undefined) return;
      const remainingMs = context.rebase(parseTime(object.metadata?.creationTimestamp ?? "") ?? 0) +
        limits.podCertRequestRetentionMs -
        context.now;
      if (remainingMs <= 0) return await context.execute(makeDecision([{ kind: "delete", info, objects: [object] }]));
      await context.execute(makeDecision([], remainingMs));
      if (
        certificates === undefined || object.spec.signerName !== identitySigner || object.status?.conditions?.length
      ) return;
      const status = await respondTo(object, certificates, context.now);
      await context.execute(makeDecision([{ kind: "patch", info, object, subresource: "status", patch: { status } }]));
    },
  };
}
