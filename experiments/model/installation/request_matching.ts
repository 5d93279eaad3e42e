/** Says whether a policy or a webhook may see a request of which the model knows only a part. */
import type { LabelSelector, MatchResources, ValidatingWebhook } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { namespaces } from "../../../api/resources.ts";
import { isMatched, type Matcher } from "../../../apiserver/admission/webhooks/match.ts";
import { keyOf } from "../../../client/cache.ts";
import { ofKind } from "../../objects/objects.ts";
import type { ApiRequest } from "./api_requests.ts";

type Labels = Readonly<Record<string, string>>;

const nameLabel = "kubernetes.io/metadata.name";
/** Controllers add these labels, with values that the model lacks or makes up. */
const generatedLabels =
  /(pod-template-(hash|generation)|controller-(revision-hash|uid)|job-(name|completion-index)|pod-(name|index))$/;
const wildcard = ["*"];
const everything = { operations: wildcard, apiGroups: wildcard, apiVersions: wildcard, resources: ["*/*"] };

export class RequestMatcher {
  /** A namespace may have the cluster's labels, its manifest's, or both, since an update keeps those of others. */
  readonly #namespaceLabels = new Map<string, Labels[]>();
  readonly #knowsNamespaces: boolean;

  /** @param knowsNamespaces whether the input shows the labels of the cluster's namespaces */
  constructor(all: readonly KubeObject[], knowsNamespaces: boolean) {
    for (const [name, own] of Map.groupBy(new Set(ofKind(all, "Namespace")), keyOf)) {
      const each = own.map(({ metadata }) => metadata?.labels ?? {});
      this.#namespaceLabels.set(name, [...each, Object.assign({}, ...each)]);
    }
    this.#knowsNamespaces = knowsNamespaces;
  }

  matchesWebhook(webhook: ValidatingWebhook, request: ApiRequest): boolean {
    const { matchPolicy, rules = [] } = webhook;
    const converted = matchPolicy === "Exact" ? rules : rules.map((rule) => ({ ...rule, apiVersions: wildcard }));
    return this.#matches({ ...webhook, rules: converted }, request);
  }

  /** A rule for another version may match too, since the apiserver converts the request. */
  mayMatch(match: MatchResources | undefined, request: ApiRequest): boolean {
    const { resourceRules = [], excludeResourceRules = [], namespaceSelector = {}, objectSelector = {} } = match ?? {};
    const { name, forms } = request;
    const exclusions = excludeResourceRules.filter(({ resourceNames = [] }) =>
      resourceNames.length === 0 || name !== undefined && resourceNames.includes(name)
    );
    const named = resourceRules.filter(({ resourceNames = [] }) =>
      resourceNames.length === 0 || name === undefined || resourceNames.includes(name)
    );
    const isKnownLabel = (key: string) => forms.length > 0 && (name !== undefined || !generatedLabels.test(key));
    return !this.#matches({ rules: exclusions }, request) && this.#matches({
      rules: resourceRules.length === 0 ? [everything] : named.map((rule) => ({ ...rule, apiVersions: wildcard })),
      namespaceSelector: restrictedTo(namespaceSelector, (key) => this.#knowsNamespaces || key === nameLabel),
      objectSelector: restrictedTo(objectSelector, isKnownLabel),
    }, request);
  }

  /** Returns whether a match depends on labels of namespaces that the input does not show. */
  readsUnknownLabels(
    { namespaceSelector: { matchLabels = {}, matchExpressions = [] } = {} }: MatchResources = {},
  ): boolean {
    const keys = [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)];
    return !this.#knowsNamespaces && keys.some((key) => key !== nameLabel);
  }

  #matches(matcher: Matcher, request: ApiRequest): boolean {
    const isNamespace = request.info === namespaces;
    const name = isNamespace ? request.name ?? "" : request.namespace;
    const forms = request.forms.length > 0 ? request.forms : [{}];
    return (this.#namespaceLabels.get(name) ?? [{}]).some((given) => {
      // The API gives a Namespace the label with its name.
      const labels = { [nameLabel]: name, ...given };
      const labelled = (form: KubeObject) =>
        isNamespace ? { metadata: { labels: { ...labels, ...form.metadata?.labels } } } : form;
      return forms.some((form) => isMatched(matcher, { ...request, object: labelled(form), old: null }, () => labels));
    });
  }
}

/** Returns the selector without its requirements on other labels, so that it selects at least as much. */
function restrictedTo(
  { matchLabels = {}, matchExpressions = [] }: LabelSelector,
  isKept: (key: string) => boolean,
): LabelSelector {
  return {
    matchLabels: Object.fromEntries(Object.entries(matchLabels).filter(([key]) => isKept(key))),
    matchExpressions: matchExpressions.filter(({ key }) => isKept(key)),
  };
}
