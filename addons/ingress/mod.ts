export { type IngressConfig, type IngressDeps, startIngress } from "./ingress.ts";
export { controllerLocation, ingressObjects } from "./manifests.ts";
