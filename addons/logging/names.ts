import { namespace } from "../common/manifests.ts";

export const logsApi = { group: "logs.sauropod.dev", version: "v1", resource: "elasticsearch" };
/** The API group of the permissions that the store checks. The served group cannot be used: it is open to all users. */
export const permissionsGroup = "logstore.sauropod.dev";
/** The path at which the API server proxies the Elasticsearch API to the store. */
export const logsPath = `/apis/${logsApi.group}/${logsApi.version}/${logsApi.resource}`;

export const logStore = {
  name: "log-store",
  secret: "log-store-tls",
  host: `log-store.${namespace}.svc`,
  port: 9200,
  certificateDirectory: "/etc/log-store",
};

export const logCollector = { name: "log-collector", port: 24224 };

/** The data directory in both the store's and the collector's pods. */
export const logDataDirectory = "/data";

/** Set to "true" to exclude a pod's logs. This is Fluent Bit's annotation, which charts already set. */
export const excludeAnnotation = "fluentbit.io/exclude";
