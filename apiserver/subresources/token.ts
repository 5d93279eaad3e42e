import { decodeRequest } from "../request_body.ts";
import { invalid as invalidField } from "../../api/field_errors.ts";
import type { KubeObject } from "../../api/meta.ts";
import { nodes, pods, secrets, serviceAccounts } from "../../api/resources.ts";
import { badRequest, conflict, invalid, notFound } from "../../api/status.ts";
import { formatTime } from "../../api/time.ts";
import { asRecord, asStrings, getPath, text } from "../../api/json_value.ts";
import type { Exchange } from "../exchange.ts";
import type { ObjectDeps } from "../registry/context.ts";
import type { ServiceAccountTokenIssuer } from "../authn/service_account_tokens.ts";
import type { Clock, Random } from "../../platform/mod.ts";
import { respondValue } from "../registry/output.ts";
import { keyOf, readCurrent } from "../registry/write.ts";
import type { ResourceRequest } from "../request_info.ts";
import { fieldValidation, negotiateResponse, writeContext } from "../resource_handler.ts";
import { type Features, gateState } from "../../api/versions/mod.ts";
import { admitPosted } from "../admission/unstored.ts";
import type { AdmissionChain } from "../admission/admit.ts";

type Deps = ObjectDeps & {
  readonly admission: AdmissionChain;
  readonly clock: Clock;
  readonly features: Features;
  readonly random: Random;
  readonly tokens: ServiceAccountTokenIssuer;
};

const type = "io.k8s.api.authentication.v1.TokenRequest";
const defaultSeconds = 3600;
/** Default token volumes request this lifetime. It is extended to a year for clients that never reload. */
const mountedSeconds = 3607;
const extendedSeconds = 365 * 86_400;
const bindableKinds = { Pod: pods, Secret: secrets, Node: nodes } as const;
const secondsMin = 600;
const secondsMax = 2 ** 32;

interface BoundObject {
  readonly kind: "Pod" | "Secret" | "Node";
  readonly name: string;
  readonly uid: string;
  /** The pod's node, if `kind` is Pod. */
  readonly node?: string;
}

/** Handles POST serviceaccounts/NAME/token by issuing a token, optionally bound to an object (KEP-1205). */
export async function handleToken(
  registry: Deps,
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  const negotiated = negotiateResponse(exchange, { shapes: false });
  const contentType = exchange.request.headers.get("content-type") ?? "";
  const decoded = decodeRequest<KubeObject>(exchange.body, contentType, type, {
    fieldValidation: fieldValidation(exchange),
    at: registry.strategy(request.info).schemaVersion,
  });
  exchange.warnings.push(...decoded.warnings);
  const tokenRequest = decoded.object;
  // Attestations are behind the gate APIServerWebhookAuthenticationToken, which we do not implement.
  delete asRecord(getPath(tokenRequest, "spec"))["attestations"];
  if ((tokenRequest.metadata?.namespace || request.namespace) !== request.namespace) {
    throw badRequest("the namespace of the provided object does not match the namespace sent on the request");
  }
  // Admission sees the defaults, and the zero values that Go's types always have.
  const spec = { audiences: null, expirationSeconds: defaultSeconds, boundObjectRef: null };
  Object.assign(tokenRequest, {
    spec: { ...spec, ...asRecord(getPath(tokenRequest, "spec")) },
    status: { token: "", expirationTimestamp: null },
  });
  const kind = { group: "authentication.k8s.io", version: "v1", kind: "TokenRequest" };
  const complete = () => completeRequest(registry, exchange, request, tokenRequest);
  const uid = await admitPosted(registry.admission, request, writeContext(exchange), kind, tokenRequest, complete);
  const seconds = secondsOf(tokenRequest);
  const audiences = asStrings(getPath(tokenRequest, "spec", "audiences"));
  const boundObject = await resolveBoundObject(registry, request.namespace, request.name, tokenRequest);
  const issuedAt = Math.floor(registry.clock.now() / 1000);
  const expiresAt = issuedAt + seconds;
  const extended = boundObject?.kind === "Pod" && seconds === mountedSeconds &&
    audiences.every((it) => it === registry.tokens.issuer);
  const token = await registry.tokens.sign({
    namespace: request.namespace,
    serviceAccount: { name: request.name, uid },
    audiences,
    issuedAt,
    ...(extended ? { expiresAt: issuedAt + extendedSeconds, warnAfter: expiresAt } : { expiresAt }),
    id: registry.random.uuid(),
    ...(boundObject === undefined ? {} : bindingClaims(registry, boundObject)),
  });
  return respondValue(201, {
    kind: "TokenRequest",
    apiVersion: "authentication.k8s.io/v1",
    metadata: tokenRequest.metadata,
    spec: {
      audiences,
      expirationSeconds: seconds,
      boundObjectRef: getPath(tokenRequest, "spec", "boundObjectRef") ?? null,
    },
    status: { token, expirationTimestamp: formatTime(expiresAt * 1000) },
  }, negotiated);
}

function bindingClaims(registry: Deps, { kind, name, uid, node = "" }: BoundObject) {
  if (kind === "Secret") return { secret: { name, uid } };
  if (kind === "Node") return { node: { name, uid } };
  const nodeUid = registry.strategy(nodes).cache.get("", node)?.parsed.metadata?.uid ?? "";
  return { pod: { name, uid }, ...(node === "" ? {} : { node: { name: node, uid: nodeUid } }) };
}

/** Checks a request against its ServiceAccount, fills in its metadata and audience, and returns the account's UID. */
async function completeRequest(
  registry: Deps,
  exchange: Exchange,
  { namespace, name }: ResourceRequest,
  wanted: KubeObject,
): Promise<string> {
  const { features, tokens, clock } = registry;
  const { name: givenName = "", uid: givenUid = "" } = wanted.metadata ?? {};
  if (givenName !== "" && givenName !== name) {
    const problem = invalidField("metadata.name", givenName, "must match the service account name if specified");
    throw invalid({ group: "authentication.k8s.io", kind: "TokenRequest" }, name, [problem]);
  }
  const uid = (await find(registry, serviceAccounts, namespace, name)).metadata?.uid ?? "";
  const gate = "TokenRequestServiceAccountUIDValidation";
  if (givenUid !== "" && givenUid !== uid) {
    const why = `the UID in the token request (${givenUid}) does not match the UID of the service account (${uid})`;
    if (features.has(gate)) throw conflict({ group: "authentication.k8s.io", resource: "TokenRequest" }, name, why);
    if (gateState(gate, features.version) !== null) {
      exchange.warnings.push(`${why} but ${gate} is not enabled. In the future, this will return a conflict error`);
    }
  }
  wanted.metadata = { ...wanted.metadata, name, namespace, creationTimestamp: formatTime(clock.now()) };
  if (features.has(gate)) wanted.metadata.uid = uid;
  const spec = asRecord(getPath(wanted, "spec"));
  if (asStrings(spec["audiences"]).length === 0) spec["audiences"] = [tokens.issuer];
  secondsOf(wanted);
  return uid;
}

function secondsOf(wanted: KubeObject): number {
  const seconds = getPath(wanted, "spec", "expirationSeconds") ?? defaultSeconds;
  const refuse = (detail: string) =>
    invalid({ group: "authentication.k8s.io", kind: "TokenRequest" }, "", [
      invalidField("spec.expirationSeconds", seconds, detail),
    ]);
  if (Number(seconds) < secondsMin) throw refuse("may not specify a duration less than 10 minutes");
  if (Number(seconds) > secondsMax) throw refuse("may not specify a duration larger than 2^32 seconds");
  return Number(seconds);
}

async function resolveBoundObject(
  registry: Deps,
  namespace: string,
  account: string,
  wanted: KubeObject,
): Promise<BoundObject | undefined> {
  const reference = asRecord(getPath(wanted, "spec", "boundObjectRef"));
  const name = text(reference["name"]);
  const kind = text(reference["kind"]);
  if (getPath(wanted, "spec", "boundObjectRef") === undefined || getPath(wanted, "spec", "boundObjectRef") === null) {
    return undefined;
  }
  const apiVersion = text(reference["apiVersion"]);
  if (apiVersion.includes("/") || (kind !== "Pod" && kind !== "Secret" && kind !== "Node")) {
    throw badRequest(
      `cannot bind token to object of type ${apiVersion.includes("/") ? "" : "/"}${apiVersion}, Kind=${kind}`,
    );
  }
  const info = bindableKinds[kind];
  const object = await find(registry, info, info.namespaced ? namespace : "", name);
  const uid = object.metadata?.uid ?? "";
  const referenceUid = text(reference["uid"]);
  if (referenceUid !== "" && referenceUid !== uid) {
    throw conflict(
      { group: "", resource: kind },
      name,
      `the UID in the bound object reference (${referenceUid}) does not match the UID in record. The object might have been ` +
        "deleted and then recreated",
    );
  }
  if (kind === "Pod" && text(getPath(object, "spec", "serviceAccountName")) !== account) {
    throw badRequest(
      `cannot bind token for serviceaccount "${account}" to pod running with different serviceaccount name.`,
    );
  }
  return kind === "Pod" ? { kind, name, uid, node: text(getPath(object, "spec", "nodeName")) } : { kind, name, uid };
}

async function find(registry: Deps, info: typeof nodes, namespace: string, name: string): Promise<KubeObject> {
  const strategy = registry.strategy(info);
  const { object } = await readCurrent(registry, keyOf(strategy, namespace, name));
  if (object === null) throw notFound(info, name);
  return object;
}
