import {
  mutatingAdmissionPolicies,
  mutatingAdmissionPolicyBindings,
  pathOf,
  resources,
} from "../../../api/resources.ts";
import { type Case, names, only, parameters, single } from "./case.ts";
import { core } from "./fixtures.ts";

/** Both versions serve these resources. */
export const comparable = resources.filter((it) =>
  it !== mutatingAdmissionPolicies && it !== mutatingAdmissionPolicyBindings
);

function select(path: string, query: string): Case {
  return only(names, single("GET", `${path}?${query}`));
}

const labelSelector = [
  ...[
    "",
    " ",
    "tier",
    "!tier",
    "tier=web",
    "tier==web",
    "tier!=web",
    "tier = web",
    "tier=",
    "example.com/x=",
    "tier!=",
  ],
  ...["tier in (web)", "tier in (web,db)", "tier notin (web)", "tier in ()", "tier in (,)", "tier in (web,)"],
  ...["tier in web", "tier in (web", "tier in (web db)", "tier IN (web)", "tier in", "in in (in)", "notin", "tier=in"],
  ...[
    "rank>1",
    "rank<2",
    "rank>x",
    "rank>",
    "rank>=1",
    "rank>-1",
    "tier>1",
    "tier,rank=2",
    "tier,",
    ",tier",
    "tier,,rank",
  ],
  ...[
    "!",
    "!!tier",
    "!tier=web",
    "=web",
    "tier=web=db",
    "tier===web",
    "tier=a b",
    "(",
    ")",
    "tier=(web)",
    "-a",
    "a=-b",
  ],
  ...["a/b/c", "/a", "A_B/c", "a=é", "a".repeat(64), `a=${"b".repeat(64)}`, "tier in (-a,b)", "tier=web,tier=db"],
];

export const labelSelectors: readonly Case[] = [
  ...parameters({ labelSelector }).map((query) => select(`${core}/configmaps`, query)),
  ...comparable.map((info) => select(pathOf(info), "labelSelector=requests-absent")),
];

const syntax = [
  ...["", ",", "metadata.name", "metadata.name=a", "metadata.name==a", "metadata.name!=a", "metadata.name=", "=a", "="],
  ...["metadata.name=a,", "metadata.name=a,metadata.name=b", "metadata.name!=a,metadata.name!=b", "metadata.name = a"],
  ...["metadata.name=a=b", "metadata.name===a", "metadata.name=a\\,b", "metadata.name=a\\=b", "metadata.name=a\\\\"],
  ...["metadata.name=a\\b", "metadata.name=a\\", "metadata.name in (a)", "metadata.name=a/b", "metadata.name=..", "!a"],
  ...["metadata.namespace=requests", "metadata.namespace=other", "metadata.namespace!=requests", "metadata.name=!=a"],
];

/** Every kind is asked for the common fields and for a few of other kinds. */
const common = ["metadata.name", "metadata.namespace", "metadata.uid", "name", "status.phase", "spec.nodeName", "type"];

const own: Readonly<Record<string, readonly string[]>> = {
  pods: [
    ...["spec.host", "spec.restartPolicy", "spec.schedulerName", "spec.serviceAccountName", "spec.hostNetwork"],
    ...["status.podIP", "status.podIPs", "status.nominatedNodeName", "status.hostIP"],
  ],
  events: ["involvedObject", "regarding"].flatMap((object) =>
    ["kind", "namespace", "name", "uid", "apiVersion", "resourceVersion", "fieldPath"].map((it) => `${object}.${it}`)
  ).concat("reason", "reportingComponent", "reportingController", "source", "message"),
  nodes: ["spec.unschedulable"],
  services: ["spec.clusterIP", "spec.type"],
  replicationcontrollers: ["status.replicas"],
  replicasets: ["status.replicas"],
  statefulsets: ["status.successful", "status.replicas"],
  jobs: ["status.successful"],
  cronjobs: ["status.successful"],
  certificatesigningrequests: ["spec.signerName"],
  resourceslices: ["spec.driver", "spec.pool.name"],
};

const values = {
  pods: ["spec.nodeName=", "spec.nodeName!=", "spec.host=requests-absent", "status.phase=Running"]
    .concat("spec.hostNetwork=false", "spec.restartPolicy=Always", "status.podIP=", "spec.serviceAccountName=default"),
  secrets: ["type=Opaque"],
  services: ["spec.type=ExternalName", "spec.clusterIP="],
  replicationcontrollers: ["status.replicas=0"],
};

export const fieldSelectors: readonly Case[] = [
  ...Object.entries({ ...values, configmaps: syntax }).flatMap(([resource, fieldSelector]) =>
    parameters({ fieldSelector }).map((query) => select(`${core}/${resource}`, query))
  ),
  ...comparable.flatMap((info) =>
    [...common, ...own[info.resource] ?? []].map((field) => select(pathOf(info), `fieldSelector=${field}=absent`))
  ),
  ...["name=requests", "metadata.namespace=,metadata.name=requests", "status.phase=Active,metadata.name=requests"]
    .map((selector) => select("/api/v1/namespaces", `fieldSelector=${selector}`)),
];
