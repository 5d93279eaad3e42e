/**
 * The differences from ingress-nginx that docs/ingress.md names. Each is recognized from the objects, the request and
 * the rule that ingress-nginx chose, and none by the add-on's code.
 */
import type { HTTPIngressPath, Ingress } from "../../api/gen/types.ts";
import type { Answer } from "./answers.ts";
import { annotationPrefix, type Question, servicePortOf, servicePorts, withResolvedDots } from "./generate.ts";

export interface Case {
  /** All Ingresses of the configuration. */
  readonly ingresses: readonly Ingress[];
  readonly question: Question;
  readonly theirs: Answer;
  readonly ours: Answer;
  /** Returns our answer to another question of the set, which is compared in its turn. */
  readonly ourAnswerTo: (question: Question) => Answer | undefined;
}

interface KeptDifference {
  /** The fields that may differ. */
  readonly fields: readonly (keyof Answer)[];
  readonly applies: (each: Case) => boolean;
}

const routing = ["status", "backend", "host", "target", "location"] as const;

export const keptDifferences: Readonly<Record<string, KeptDifference>> = {
  "a path has its dots resolved and its escapes normalized, and a rewrite keeps the client's escapes": {
    fields: ["target"],
    applies: ({ question, theirs, ours }) =>
      isOddlySpelled(question.target) && canonical(theirs.target) === canonical(ours.target),
  },
  "a redirect has the normalized host and path, with its trailing slash": {
    fields: ["location"],
    applies({ question, theirs, ours }) {
      const plain = (location: string) => location.replace(/^\w+:\/\/[^/]*/, (origin) => origin.toLowerCase());
      if (!isOddlySpelled(question.target)) return plain(theirs.location) === ours.location.replace(/\/$/, "");
      return canonical(plain(theirs.location)).replace(/\/$/, "") === canonical(ours.location).replace(/\/$/, "");
    },
  },
  "a path with an escaped slash after .. gets 400": {
    fields: routing,
    applies: ({ question, ours }) => ours.status === "400" && /\.\.%2F/i.test(question.target),
  },
  "dots are resolved before doubled slashes are merged": {
    fields: routing,
    applies({ question, ours, ourAnswerTo }) {
      const resolved = question.target.includes("//..") ? ourAnswerTo(withResolvedDots(question)) : undefined;
      return resolved !== undefined && ours.location.endsWith(resolved.location) &&
        (["status", "backend", "host", "target"] as const).every((field) => ours[field] === resolved[field]);
    },
  },
  "a line feed is an ordinary character to a regular expression": {
    fields: routing,
    applies: (each) =>
      each.question.target.includes("%0A") && !(isRefusal(each.theirs) && chosenPath(each) && each.ours.backend) &&
      pathsOf(each.ingresses, serverOf(each)).some(({ path = "" }) => {
        const source = `^${path.replace(/\$/g, () => "\\n?$")}`;
        return new RegExp(source).exec(pathOf(each))?.[0] !== new RegExp(source, "s").exec(pathOf(each))?.[0];
      }),
  },
  "app-root applies even if its Ingress has won no path of the host": {
    fields: routing,
    applies: (each) =>
      pathOf(each) === "/" && each.ours.status === "302" &&
      [...ingressesOfHost(each), ...each.ingresses.filter(({ spec }) => spec?.rules?.length === 0)].some((ingress) => {
        const older = pathsOf(each.ingresses.slice(0, each.ingresses.indexOf(ingress)), serverOf(each));
        const hasLost = pathsOf([ingress], serverOf(each)).every(({ path }) => older.some((it) => it.path === path));
        return hasLost && each.ours.location.endsWith(annotation(ingress, "app-root") ?? " ");
      }),
  },
  "an Ingress that restricts access answers 503": {
    fields: routing,
    applies: (each) =>
      each.ours.status === "503" &&
      (isRefusal(each.theirs) || isRestricted(chosenIngress(each)) ||
        ingressesOfHost(each).some((it) => annotation(it, "auth-tls-secret"))),
  },
  "a canary Ingress is ignored with all its annotations": {
    fields: routing,
    applies: (each) =>
      isRefusal(each.theirs) &&
      each.ingresses.some((it) =>
        annotation(it, "canary") && annotation(it, "auth-tls-secret") &&
        it.spec?.rules?.some(({ host }) =>
          (ingressesWith(each.ingresses, host).length > 0 ? host : undefined) === serverOf(each)
        )
      ),
  },
  "regular expressions are case-sensitive": {
    fields: routing,
    applies: (each) =>
      !isRefusal(each.theirs) &&
      possibleChoices(each).some(([, { path }]) => !new RegExp(`^${path}`).test(pathOf(each))),
  },
  "an Exact path, or a literal one without use-regex and rewrite-target, stays literal beside an expression": {
    fields: routing,
    applies: (each) =>
      !isRefusal(each.theirs) && possibleChoices(each).some(([ingress, entry]) => {
        const { path = "", pathType } = entry;
        const isPlain = !annotation(ingress, "use-regex") && (annotation(ingress, "rewrite-target") ?? path) === path;
        return (pathType === "Exact" || (isPlain && /^[\w/.-]+$/.test(path))) && !matchesByApi(entry, pathOf(each));
      }),
  },
  "an Exact path wins over expressions": {
    fields: routing,
    applies: (each) =>
      ingressesOfHost(each).some((it) => annotation(it, "use-regex") ?? annotation(it, "rewrite-target")) &&
      pathsOf(each.ingresses, serverOf(each)).some((it) =>
        it.pathType === "Exact" && it.path === pathOf(each) && mayAnswer(it, each.ours) &&
        (each.theirs.backend === "" ? !isOnlyNamesake(it, each) : !mayAnswer(it, each.theirs))
      ),
  },
  "the prefix /a/ matches /a": {
    fields: routing,
    applies: (each) =>
      pathsOf(each.ingresses, serverOf(each)).some((it) =>
        it.path === `${pathOf(each)}/` &&
        (it.pathType === "Exact" ? each.theirs.status === "301" : mayAnswer(it, each.ours))
      ),
  },
  "a request that no path of its host matches goes on to default backends, wildcards and rules without a host": {
    fields: routing,
    applies(each) {
      const { theirs, ours } = each;
      const paths = pathsOf(each.ingresses, serverOf(each));
      if (chosenPath(each) !== undefined || paths.some((it) => ours.backend !== "" && mayAnswer(it, ours))) {
        return false;
      }
      // A refusal without a location is that of the whole host.
      if (isRefusal(theirs) && theirs.ingress === "") return false;
      // A default backend that ingress-nginx uses must be ours too. Without rules, it ignores its redirects and rewrites.
      const hasRules = (chosenIngress(each)?.spec?.rules?.length ?? 0) > 0;
      const hasFallback = ingressesOfHost(each).some(({ spec }) => spec?.defaultBackend) ||
        each.ingresses.some(({ spec }) =>
          spec?.rules?.length === 0 ||
          spec?.rules?.some(({ host }) =>
            host !== serverOf(each) && [undefined, wildcardOf(hostOf(each))].includes(host)
          )
        );
      return (!hasRules || theirs.backend === "") && (hasFallback || ours.status === "404");
    },
  },
  "the path / of a rule without a host wins over an Ingress without rules": {
    fields: routing,
    applies: (each) =>
      chosenIngress(each)?.spec?.rules?.length === 0 &&
      pathsOf(each.ingresses, undefined).some((it) => it.path === "/" && mayAnswer(it, each.ours)),
  },
  "HTTP is not redirected for a host that its Ingress's tls neither lists nor has a certificate for": {
    fields: routing,
    applies: (each) =>
      each.theirs.status === "308" && each.ours.status !== "308" &&
      [hostOf(each), wildcardOf(hostOf(each))].some((host) =>
        ingressesWith(each.ingresses, host).some((it) =>
          it.spec?.tls?.[0]?.hosts && !it.spec.tls[0].secretName?.startsWith("any") && !listsHost(it, host)
        )
      ),
  },
  "a host gets the oldest valid certificate that any Ingress lists for it": {
    fields: ["certificate"],
    applies(each) {
      const names = [hostOf(each), wildcardOf(hostOf(each))];
      const domain = hostOf(each).replace(/^[^.]*/, "");
      const withTls = each.ingresses.filter(({ spec }) =>
        spec?.tls && spec.rules?.some(({ host }) => host?.endsWith(domain))
      );
      const isOnlyOneWithRule = withTls.length === 1 && withTls[0]?.spec?.rules?.some(({ host }) => host === names[0]);
      return !isOnlyOneWithRule && names.includes(each.ours.certificate) &&
        (withTls.length > 1 || each.theirs.certificate === "default" || each.ours.certificate === names[0]);
    },
  },
};

function isRefusal({ status }: Answer): boolean {
  return status === "401" || status === "403";
}

function isOddlySpelled(target: string): boolean {
  return /^[^?]*(?:%|\/\/|\/\.\.?(?:$|[/?]))/.test(target);
}

/** Returns a URL or request target as a server that decodes it and resolves its dots would see it. */
function canonical(text: string): string {
  const [, origin = "", path = "", query = ""] = /^(\w+:\/\/[^/]*)?([^?]*)(.*)$/.exec(text) ?? [];
  const segments: string[] = [];
  const decoded = decodeURIComponent(path);
  for (const segment of decoded.split("/")) {
    if (segment === "..") segments.pop();
    else if (segment !== "" && segment !== ".") segments.push(segment);
  }
  if (/\/\.{0,2}$/.test(decoded)) segments.push("");
  return `${origin}/${segments.join("/")}${query}`;
}

function pathOf({ question }: Case): string {
  return canonical(question.target.replace(/\?.*/, ""));
}

function hostOf({ question }: Case): string {
  return question.authority.replace(/:\d+$/, "").toLowerCase();
}

function wildcardOf(host: string): string {
  return host.replace(/^[^.]+/, "*");
}

function annotation(ingress: Ingress | undefined, name: string): string | undefined {
  return ingress?.metadata?.annotations?.[annotationPrefix + name];
}

function listsHost({ spec }: Ingress, host: string): boolean {
  return spec?.tls?.some(({ hosts }) => hosts?.includes(host)) ?? false;
}

function isRestricted(ingress: Ingress | undefined): boolean {
  return Object.entries(ingress?.metadata?.annotations ?? {})
    .some(([key, value]) => /auth-|source-range/.test(key) && !value.includes("::/0"));
}

function ingressesWith(ingresses: readonly Ingress[], host: string | undefined): Ingress[] {
  return ingresses.filter((it) => !annotation(it, "canary") && it.spec?.rules?.some((rule) => rule.host === host));
}

/** Returns the host of the rules that ingress-nginx considers, which is undefined for those without a host. */
function serverOf(each: Case): string | undefined {
  return [hostOf(each), wildcardOf(hostOf(each))].find((host) => ingressesWith(each.ingresses, host).length > 0);
}

function ingressesOfHost(each: Case): Ingress[] {
  return ingressesWith(each.ingresses, serverOf(each));
}

function pathsOf(ingresses: readonly Ingress[], host: string | undefined): HTTPIngressPath[] {
  return ingressesWith(ingresses, host).flatMap(({ spec }) => spec?.rules ?? [])
    .flatMap((rule) => rule.host === host ? rule.http?.paths ?? [] : []);
}

function chosenIngress({ ingresses, theirs }: Case): Ingress | undefined {
  return ingresses.find(({ metadata }) => metadata?.name === theirs.ingress);
}

/** Returns undefined if ingress-nginx used the location that it adds for a host's unmatched requests. */
function chosenPath(each: Case): HTTPIngressPath | undefined {
  return pathsOf([chosenIngress(each) ?? {}], serverOf(each)).find(({ path, pathType }) =>
    path === each.theirs.path && (path !== "/" || pathType !== "Exact" || pathOf(each) === "/")
  );
}

/** Returns the paths that ingress-nginx may have chosen. It names none with 413, so any with a limit is possible. */
function possibleChoices(each: Case): (readonly [Ingress, HTTPIngressPath])[] {
  const isTooLarge = each.theirs.status === "413";
  if (!isTooLarge && chosenPath(each) === undefined) return [];
  return ingressesOfHost(each)
    .filter((it) => isTooLarge ? annotation(it, "proxy-body-size") : it === chosenIngress(each))
    .flatMap((ingress) => pathsOf([ingress], serverOf(each)).map((entry) => [ingress, entry] as const))
    .filter(([, { path }]) => isTooLarge ? new RegExp(`^${path}`, "i").test(pathOf(each)) : path === each.theirs.path);
}

/** Returns whether ingress-nginx must have chosen this path, as no other of the host has its text. */
function isOnlyNamesake({ path }: HTTPIngressPath, each: Case): boolean {
  const namesakes = pathsOf(each.ingresses, serverOf(each)).filter((it) => it.path === path);
  return each.theirs.path === path && path !== "/" && namesakes.length === 1;
}

/** Matches as the Ingress API defines its path types. */
function matchesByApi({ path = "", pathType }: HTTPIngressPath, requested: string): boolean {
  return pathType === "Exact" ? path === requested : `${requested}/`.startsWith(path.replace(/\/?$/, "/"));
}

/** Returns whether an answer came from this path's backend, or is the proxy's own and not 404. Each path has a port of its own. */
function mayAnswer({ backend: { service } }: HTTPIngressPath, { status, backend }: Answer): boolean {
  const port = servicePorts.map((index) => servicePortOf(service?.name ?? "", index))
    .find((it) => Object.values(it).includes(service?.port?.name ?? service?.port?.number ?? ""));
  return backend === "" ? status !== "404" : backend === `${service?.name}:${port?.name}`;
}
