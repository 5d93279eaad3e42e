/** Asks the add-on's routing core, without sockets. Recorded answers are replayed against it. */
import { planIngresses } from "../../addons/ingress/core/ingresses.ts";
import { controllerName, emptyPlan, type ObjectLookup } from "../../addons/ingress/core/plan.ts";
import { certificateFor, routeRequest, type Site } from "../../addons/ingress/core/site.ts";
import { testLookup } from "../../addons/ingress/testing.ts";
import { formatTime } from "../../api/time.ts";
import { type Answer, noAnswer } from "./answers.ts";
import { className, type IngressSet, type Question, servicePortOf, servicePorts } from "./generate.ts";

export function plannedAnswers(sets: readonly IngressSet[]): Answer[] {
  const secrets = new Map([["default", "default"], ...sets.flatMap((set) => Object.entries(set.secrets))]);
  const nameOf = (key: string) => key.split("/")[1] ?? "";
  const lookup: ObjectLookup = {
    ...testLookup,
    service: (key) =>
      nameOf(key) === "missing"
        ? undefined
        : { spec: { ports: servicePorts.map((index) => servicePortOf(nameOf(key), index)) } },
    certificate(key) {
      const host = secrets.get(nameOf(key));
      return host === undefined ? "not found" : { cert: host, key, names: [host], notAfter: Infinity };
    },
  };
  const ingresses = sets.flatMap((set) =>
    set.ingresses.map((ingress, age) => {
      return { ...ingress, metadata: { ...ingress.metadata, creationTimestamp: formatTime(age * 1000) } };
    })
  );
  const classes = [{ metadata: { name: className }, spec: { controller: controllerName } }];
  const plan = emptyPlan();
  planIngresses({ classes, ingresses, defaultCertificate: "default/default" }, lookup, plan);
  return sets.flatMap(({ questions }) => questions).flatMap((question) =>
    [...plan.sites.values()].filter(({ isTls }) => isTls === (question.scheme === "https"))
      .map((site) => answerOf(site, question))
  );
}

function answerOf(site: Site, { authority, target, bodyBytes }: Question): Answer {
  const serverName = authority.replace(/:\d+$/, "").toLowerCase();
  const head = {
    method: bodyBytes > 0 ? "POST" : "GET",
    authority,
    target,
    fields: [],
    length: bodyBytes,
    upgrade: "",
  };
  const decision = routeRequest(site, head, { address: "127.0.0.1", serverName }, () => 0);
  const common = { ...noAnswer, certificate: site.isTls ? certificateFor(site, serverName)?.cert ?? "" : "" };
  if ("status" in decision) {
    return { ...common, status: String(decision.status), location: decision.fields?.[0]?.[1] ?? "" };
  }
  const { service, portName, isHttp2, isTls } = decision.target;
  if (service.endsWith("/empty")) return { ...common, status: "503" };
  const protocol = `${isHttp2 ? "grpc" : "http"}${isTls ? "s" : ""}`;
  if (!service.endsWith(`/${protocol}`)) return { ...common, status: "502" };
  const backend = `${protocol}:${portName}`;
  return { ...common, status: "200", backend, host: decision.head.authority, target: decision.head.target };
}
