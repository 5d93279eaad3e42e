import type { LabelSelector } from "../../../../api/gen/types.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { defineResource } from "../../../../api/resources.ts";

/** Types for the Gateway API's standard channel. Defaulted fields are required, since the API server fills them in. */

export const group = "gateway.networking.k8s.io";

export const gatewayClasses = defineResource(group, "v1", "GatewayClass", "gatewayclasses", {
  namespaced: false,
  shortNames: ["gc"],
});
export const gateways = defineResource(group, "v1", "Gateway", "gateways", { shortNames: ["gtw"] });
export const httpRoutes = defineResource(group, "v1", "HTTPRoute", "httproutes");
export const grpcRoutes = defineResource(group, "v1", "GRPCRoute", "grpcroutes");
export const referenceGrants = defineResource(group, "v1beta1", "ReferenceGrant", "referencegrants", {
  shortNames: ["refgrant"],
});

export interface GroupKind {
  group: string;
  kind: string;
}

export interface Reference extends GroupKind {
  name: string;
  namespace?: string;
  port?: number;
  sectionName?: string;
}

export interface GatewayClass extends KubeObject {
  spec: { controllerName: string; parametersRef?: Reference };
}

export interface Gateway extends KubeObject {
  spec: {
    gatewayClassName: string;
    listeners: Listener[];
    addresses?: { type: string; value?: string }[];
    infrastructure?: { parametersRef?: Reference; labels?: object; annotations?: object };
    /** The remaining fields exist only in the CRDs of the experimental channel or of later versions. */
    tls?: {
      backend?: object;
      frontend?: { default?: { validation?: object }; perPort?: { port: number; tls?: { validation?: object } }[] };
    };
    allowedListeners?: object;
    defaultScope?: string;
  };
}

export interface Listener {
  name: string;
  hostname?: string;
  port: number;
  protocol: string;
  tls?: { certificateRefs?: Reference[]; options?: object };
  allowedRoutes: { kinds?: GroupKind[]; namespaces: { from: string; selector?: LabelSelector } };
}

export interface ReferenceGrant extends KubeObject {
  spec?: { from: (GroupKind & { namespace: string })[]; to: (GroupKind & { name?: string })[] };
}

export interface Route extends KubeObject {
  spec: { parentRefs?: Reference[]; hostnames?: string[]; rules?: RouteRule[] };
}

export interface RouteRule {
  matches?: RouteMatch[];
  filters?: RouteFilter[];
  backendRefs?: (Reference & { weight: number; filters?: RouteFilter[] })[];
  timeouts?: { request?: string; backendRequest?: string };
  /** These two fields exist only in the CRDs of the experimental channel. */
  retry?: object;
  sessionPersistence?: object;
}

export interface RouteMatch {
  path?: { type: string; value: string };
  /** An HTTP method, or a gRPC method match. */
  method?: string | CallMatch;
  headers?: ValueMatch[];
  queryParams?: ValueMatch[];
}

export interface CallMatch {
  type: string;
  service?: string;
  method?: string;
}

export interface ValueMatch {
  type: string;
  name: string;
  value: string;
}

export interface HeaderModifier {
  set?: { name: string; value: string }[];
  add?: { name: string; value: string }[];
  remove?: string[];
}

export interface PathModifier {
  replaceFullPath?: string;
  replacePrefixMatch?: string;
}

export interface RouteFilter {
  type: string;
  requestHeaderModifier?: HeaderModifier;
  responseHeaderModifier?: HeaderModifier;
  requestRedirect?: { scheme?: string; hostname?: string; port?: number; path?: PathModifier; statusCode: number };
  urlRewrite?: { hostname?: string; path?: PathModifier };
  requestMirror?: { backendRef: Reference; percent?: number; fraction?: { numerator: number; denominator: number } };
  extensionRef?: Reference;
}
