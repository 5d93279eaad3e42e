import { encodeBase64 } from "../../base/base64.ts";
import type { Pod, PodCertificateProjection, V1beta1PodCertificateRequest as Request } from "../../api/gen/types.ts";
import { readPem, writePem } from "../../base/pem.ts";
import { nodes, podCertificateRequests, type ResourceInfo, serviceAccounts } from "../../api/resources.ts";
import { parseTime } from "../../api/time.ts";
import { servedResource } from "../../api/versions/apis.ts";
import { defaultFeatures, type Features } from "../../api/versions/mod.ts";
import { errorMessage } from "../../base/errors.ts";
import { isNotFound, type RestClient } from "../../client/mod.ts";
import type { Certificates, Clock, KeyPair, Timers } from "../../platform/mod.ts";
import * as limits from "../limits.ts";

export interface PodCertificatesDeps {
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  readonly client: RestClient;
  readonly clock: Pick<Clock, "now">;
  readonly timers: Pick<Timers, "sleep">;
  readonly certificates: Pick<Certificates, "makeKey">;
  readonly warn: (pod: Readonly<Pod>, reason: string, message: string) => void;
}

/** The state of one podCertificate source of one pod. */
interface CertificateState {
  issued?: KeyPair & { readonly notBeforeMs: number; readonly refreshAtMs: number };
  /** Whether the certificate must be reissued because a clock has stepped, or it is from the future. */
  isStale?: boolean;
  /** The pending key, which is reused until a certificate is issued, because RSA key generation takes seconds. */
  next?: Awaited<ReturnType<Certificates["makeKey"]>>;
  /** The name of the pending PodCertificateRequest. */
  requestName?: string;
  /** The signer's denial or failure, which is permanent for this pod. */
  refusal?: string;
}

/**
 * Obtains pods' keys and certificates. Keys exist only in memory and in the volume, so a restart generates new ones.
 */
export class PodCertificates {
  readonly #deps: PodCertificatesDeps;
  readonly #requests: ResourceInfo;
  readonly #slots = new Map<string, Map<string, CertificateState>>();

  constructor(deps: PodCertificatesDeps) {
    this.#deps = deps;
    this.#requests = servedResource(deps.features ?? defaultFeatures, podCertificateRequests) ?? podCertificateRequests;
  }

  /**
   * Returns the key pair, renewing it if due. If renewal fails, the old pair is returned. Calls for one pod must not
   * overlap. @throws Error if no certificate has been issued yet
   */
  async get(pod: Readonly<Pod>, volume: string, source: PodCertificateProjection): Promise<KeyPair> {
    const uid = pod.metadata?.uid ?? "";
    const id = JSON.stringify([volume, source.credentialBundlePath, source.keyPath, source.certificateChainPath]);
    const podSlots = this.#slots.get(uid) ?? new Map<string, CertificateState>();
    const slot = podSlots.get(id) ?? {};
    this.#slots.set(uid, podSlots.set(id, slot));
    const now = this.#deps.clock.now();
    if (slot.issued !== undefined && now < slot.issued.notBeforeMs - limits.certificateSkewMs) slot.isStale = true;
    if (slot.issued !== undefined && !slot.isStale && now < slot.issued.refreshAtMs) return slot.issued;
    try {
      return await this.#obtain(pod, source, slot);
    } catch (error) {
      if (slot.issued === undefined) throw error;
      if (this.#deps.clock.now() > slot.issued.refreshAtMs + limits.certificateOverdueMs) {
        this.#deps.warn(pod, "CertificateOverdueForRefresh", errorMessage(error));
      }
      return slot.issued;
    }
  }

  /** Marks every certificate for reissue at its next use, after a clock step. */
  renewAll(): void {
    for (const ofPod of this.#slots.values()) for (const slot of ofPod.values()) slot.isStale = true;
  }

  forget(podUid: string): void {
    this.#slots.delete(podUid);
  }

  async #obtain(pod: Readonly<Pod>, source: PodCertificateProjection, slot: CertificateState): Promise<KeyPair> {
    const { client, timers, certificates } = this.#deps;
    if (slot.refusal !== undefined) throw new Error(slot.refusal);
    const { key, request } = slot.next ??= await certificates.makeKey(source.keyType);
    const name = slot.requestName ??= await this.#createRequest(pod, source, request);
    // List instead of get, because a kubelet is authorized to list its own node's requests.
    const own = {
      namespace: pod.metadata?.namespace ?? "",
      fieldSelector: `spec.nodeName=${pod.spec?.nodeName},metadata.name=${name}`,
    };
    for (const pauseMs of limits.pendingPollDelaysMs) {
      await timers.sleep(pauseMs);
      const { items: [found] } = await client.list<Request>(this.#requests, own);
      if (found?.spec.stubPKCS10Request !== encodeBase64(request)) {
        delete slot.requestName;
        break;
      }
      const { conditions: [verdict] = [], certificateChain = "", notBefore = "", beginRefreshAt = "" } = found.status ??
        {};
      if (verdict === undefined) continue;
      if (verdict.type !== "Issued") {
        slot.refusal = `PodCertificateRequest ${name} is ${verdict.type}: ${verdict.reason}: ${verdict.message}`;
        throw new Error(slot.refusal);
      }
      delete slot.next;
      delete slot.isStale;
      delete slot.requestName;
      slot.issued = {
        key,
        cert: readPem(certificateChain).map(writePem).join(""),
        notBeforeMs: parseTime(notBefore) ?? 0,
        refreshAtMs: parseTime(beginRefreshAt) ?? 0,
      };
      return slot.issued;
    }
    throw new Error(`credential bundle is not issued yet by ${source.signerName}`);
  }

  async #createRequest(pod: Readonly<Pod>, source: PodCertificateProjection, stub: Uint8Array): Promise<string> {
    const { client } = this.#deps;
    const { namespace = "", name = "", uid = "" } = pod.metadata ?? {};
    const { nodeName = "", serviceAccountName = "" } = pod.spec ?? {};
    const { signerName, maxExpirationSeconds, userAnnotations } = source;
    const request: Request = {
      metadata: { namespace, generateName: "req-", ownerReferences: [{ apiVersion: "v1", kind: "Pod", name, uid }] },
      spec: {
        signerName,
        podName: name,
        podUID: uid,
        serviceAccountName,
        serviceAccountUID: (await client.get(serviceAccounts, serviceAccountName, namespace)).metadata?.uid ?? "",
        nodeName,
        nodeUID: (await client.get(nodes, nodeName)).metadata?.uid ?? "",
        stubPKCS10Request: encodeBase64(stub),
        ...(maxExpirationSeconds === undefined ? {} : { maxExpirationSeconds }),
        ...(userAnnotations === undefined ? {} : { unverifiedUserAnnotations: userAnnotations }),
      },
    };
    const created = await client.create(this.#requests, request).catch((error) => {
      throw isNotFound(error) ? new Error("the feature gate PodCertificateRequest is off") : error;
    });
    return created.metadata?.name ?? "";
  }
}
