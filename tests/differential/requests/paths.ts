import { getPath } from "../../../api/json_value.ts";
import { type Case, only, single } from "./case.ts";
import { apps, core } from "./fixtures.ts";

const methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];

/** Writes are dry runs; collections are selected by a label that nothing has. */
function byEachMethod(path: string): Case[] {
  return methods.map((method) => {
    const body = method.startsWith("P") ? { metadata: { name: "a" } } : undefined;
    return only(() => null, single(method, `${path}?dryRun=All&labelSelector=requests-absent`, body));
  });
}

const below = [
  ...["configmaps", "configmaps/", "configmaps//", "configmaps/a", "configmaps/a/", "configmaps//a", "/configmaps"],
  ...["configmaps/a/status", "configmaps/a/x/y", "configmaps/a%2Fb", "configmaps/a%25b", "configmaps/a%5Cb"],
  ...["ConfigMaps", "configmap", "unknown", "nodes", "bindings/a", "pods/absent/binding", "pods/absent/eviction"],
  ...["pods/absent/log", "pods/absent/status/x", "pods//status", "serviceaccounts/absent/token", "finalize"],
];

export const paths: readonly Case[] = [
  ...below.map((path) => `${core}/${path}`),
  ...["/api", "/api/", "/api/v1", "/api/v1/", "/api/v2", "/api/v2/pods", "/api/v1/unknown", "/api/v1/configmaps"],
  ...[
    "/api/v1/configmaps/a",
    "/api/v1/namespaces//configmaps",
    "/api/v1/namespaces/a%25b/configmaps/a",
    "/api/v1/bindings",
  ],
  ...["/api/v1/componentstatuses/absent", "/api/v1/watch", "/api/v1/namespaces/", "/api/v1/namespaces//"],
  ...["/apis", "/apis/apps", "/apis/apps/", "/apis/apps/v1", "/apis/apps/v9", "/apis/apps/v9/deployments"],
  ...["/apis/apps/v1/unknown", `${apps}/deployments/absent/scale`, apps, "/apis/unknown", "/apis/unknown/v1"],
  ...["/apis/unknown/v1/things", "/apis/authentication.k8s.io/v1/tokenreviews/a", "/version", "/healthz", "/unknown"],
  ...["/api/v1/watch/configmaps/a/b", "/api/v1/nodes/absent/status", "/api/v1/namespaces/requests-absent/status"],
  ...["/openapi/v3/apis/unknown/v1", "/openapi/v9", "/livez/ping", "/readyz/unknown", "/version/", "/version/x"],
].flatMap(byEachMethod).concat(
  ...["pods/absent", "pods/unbound", "services/absent", "pods/a:b:c:d", "services/ftp:a:80"]
    .map((path) => single("GET", `${core}/${path}/proxy/`)),
  // No list of them: kube-apiserver would probe the fixed ports of a scheduler and a controller manager.
  single("POST", "/api/v1/componentstatuses", {}),
  ...[`${core}/bindings`, "/apis/authentication.k8s.io/v1/tokenreviews"].map((path) => single("GET", path)),
  only(
    (it) => getPath(it, "data"),
    single("GET", "/api/v1/namespaces/kube-system/configmaps/kube-apiserver-legacy-service-account-token-tracking"),
  ),
);
