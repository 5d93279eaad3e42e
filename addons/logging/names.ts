import { namespace } from "../common/manifests.ts";

export const logsApi = { group: "logs.sauropod.dev", version: "v1", resource: "elasticsearch" };
/**
 * The API group of the permissions that the store checks. It differs from the served group, in which every user may do
 * everything.
 */
export const rightsGroup = "logstore.sauropod.dev";
/** Where the API server passes Elasticsearch's API on to the store. */
export const logsPath = `/apis/${logsApi.group}/${logsApi.version}/${logsApi.resource}`;

export const logStore = {
  name: "log-store",
  /** The name of the Secret with the store's certificate, and the host that the certificate has to name. */
  secret: "log-store-tls",
  host: `log-store.${namespace}.svc`,
  port: 9200,
  certificateDirectory: "/etc/log-store",
};

export const logCollector = { name: "log-collector", port: 24224 };

/** In the pods of both. */
export const logDataDirectory = "/data";

/** With "true" a pod's logs are not collected. Fluent Bit's, since charts already set it. */
export const excludeAnnotation = "fluentbit.io/exclude";
