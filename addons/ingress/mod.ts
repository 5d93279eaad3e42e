export { type IngressConfig, type IngressDeps, startIngress } from "./ingress.ts";
export { ingressHome, ingressObjects } from "./manifests.ts";
