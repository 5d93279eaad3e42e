import type { Ingress, IngressClass } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import { ingresses } from "../../../api/resources.ts";
import { podPorts } from "../limits.ts";
import { readAnnotations } from "./annotations.ts";
import { entriesOf, type HostEntry, type IngressContext, rulesOfHost } from "./ingress_rules.ts";
import { addTls, addUnlistedCertificates, type HostTls } from "./ingress_tls.ts";
import {
  buildRuleTables,
  controllerName,
  isolateErrors,
  type ObjectLookup,
  objectReferenceOf,
  oldestFirst,
  type Plan,
} from "./plan.ts";
import type { Rule } from "./rule.ts";

export interface IngressObjects {
  readonly classes: readonly Readonly<IngressClass>[];
  readonly ingresses: readonly Readonly<Ingress>[];
  /** The Secret with the certificate for hosts that have none of their own. */
  readonly defaultCertificate: string;
}

export const defaultClassAnnotation = "ingressclass.kubernetes.io/is-default-class";

/** Adds the HTTP and HTTPS sites that all Ingresses of our classes share. An invalid Ingress never affects other hosts. */
export function planIngresses(objects: IngressObjects, lookup: ObjectLookup, plan: Plan): void {
  const classes = new Map(objects.classes.map((each) => [each.metadata?.name, each]));
  // The newest of several default classes wins, as in upstream's admission plug-in.
  const defaultClass = oldestFirst(objects.classes).findLast((it) =>
    it.metadata?.annotations?.[defaultClassAnnotation] === "true"
  );
  const addresses = lookup.own?.status?.loadBalancer?.ingress?.map(({ ip, hostname }) => ip ? { ip } : { hostname });
  const ingressStatus = { loadBalancer: addresses?.length ? { ingress: addresses } : {} };
  const tls: HostTls = { certificates: new Map(), redirected: new Map() };
  const entries = new Map<string, HostEntry[]>();
  const served: (readonly [Readonly<Ingress>, IngressContext])[] = [];
  for (const ingress of oldestFirst(objects.ingresses)) {
    const source = objectReferenceOf(ingresses, ingress);
    const warn = (reason: string, message: string) => void plan.warnings.push({ about: source, reason, message });
    const className = ingress.metadata?.annotations?.["kubernetes.io/ingress.class"] ?? ingress.spec?.ingressClassName;
    const ingressClass = className === undefined ? defaultClass : classes.get(className);
    if (ingressClass?.spec?.controller === controllerName) {
      plan.statuses.set(source.uid, () => ingressStatus);
      if (ingressClass.spec.parameters) {
        warn("UnsupportedValue", `the parameters of IngressClass "${ingressClass.metadata?.name}" are ignored`);
      }
      isolateErrors(plan, source, () => {
        const context = { source, lookup, warn };
        const settings = readAnnotations(ingress.metadata?.annotations ?? {}, warn);
        if (settings.isCanary) return;
        for (const entry of entriesOf(ingress, context, settings)) entries.getOrInsert(entry.host, []).push(entry);
        addTls(ingress, context, tls);
        served.push([ingress, context]);
      });
      continue;
    }
    plan.statuses.set(source.uid, (status) => equalJson(status, ingressStatus) ? { loadBalancer: {} } : status);
    if (ingressClass !== undefined) continue;
    const what = className === undefined ? "no IngressClass is the default" : `IngressClass "${className}" not found`;
    warn("IngressClassNotFound", `${what}; there are: ${[...classes.keys()].sort().join(", ") || "none"}`);
  }
  for (const [ingress, context] of served) addUnlistedCertificates(ingress, context, tls);
  const { certificates, redirected } = tls;
  const fallback = lookup.certificate(objects.defaultCertificate);
  if (typeof fallback !== "string") certificates.getOrInsert("", [fallback]);
  const rules = new Map<string, Rule[]>();
  for (const [host, ofHost] of entries) {
    const about = ofHost.at(-1)?.source;
    if (about) isolateErrors(plan, about, () => void rules.set(host, rulesOfHost(ofHost, redirected)));
  }
  const listeners = new Map([["", buildRuleTables(rules, plan)]]);
  const common = { wildcards: "oneLabel", decodesPaths: true, listeners, certificates } as const;
  plan.sites.set(podPorts.http, { ...common, port: 80, isTls: false });
  plan.sites.set(podPorts.https, { ...common, port: 443, isTls: true });
}
