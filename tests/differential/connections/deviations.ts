import type { KnownDifference } from "../known_difference.ts";

export const connectionDeviations: readonly KnownDifference[] = [
  {
    cases: /^proxy /,
    detail: /^content\.headers\.(host|x-forwarded-(host|proto)|accept(-encoding|-language)?|connection): /,
    reason:
      "The HTTP client of a proxied request sets Host and defaults of its own; X-Forwarded-Host has the client's.",
  },
  {
    cases: /^(proxy upgrades|WebSocket handshakes)/,
    detail: /^(content\.headers\.x-forwarded-uri|headers\.cache-control): absent /,
    reason: "A proxied upgrade gets X-Forwarded-Uri, and its refusal Cache-Control, as other proxied requests do.",
  },
  {
    cases: /^proxy requests: .*\/proxy\/a(%2F|\/\/)b/,
    detail: /^content\.(url|headers\.x-forwarded-uri): /,
    reason: "A proxied path is forwarded as it was sent.",
  },
  {
    cases: /^proxy requests: .*dryRun/,
    detail: /^400 dryRun is not supported /,
    reason: "The query of a proxied request belongs to the backend.",
  },
  {
    cases: /^proxy targets: GET services\/(named|manual)\//,
    detail: /^503 no endpoints available /,
    reason: "A Service's proxy needs no name for its only port, and also reaches endpoints that are not pods.",
  },
  {
    cases: /^proxy targets/,
    detail: /^message: "error trying to reach service: dial tcp /,
    reason: "A backend that cannot be reached is reported in the words of another HTTP client.",
  },
  {
    cases: /^WebSocket handshakes: GET configmaps\?watch.*( upgrade=websocket version=13 key=|protocol=other, chat)/,
    detail: /^40[03] .* 101$/,
    reason: "A watch over a WebSocket needs no Origin header, and takes the first of several subprotocols.",
  },
  {
    cases:
      /^WebSocket handshakes: GET (configmaps\?watch|pods\/web\/log).*(version=12 .*|version=13|protocol=other.*)$/,
    detail: /^(403 .* 400 requested protocols|(headers|content|kind|apiVersion|metadata|status|message|reason|code): )/,
    reason: "An invalid handshake for a watch or a log gets a Status with code 400.",
  },
  {
    cases: /^WebSocket handshakes: .*protocol=v5\.channel\.k8s\.io, v4/,
    detail: /^headers\.sec-websocket-protocol: /,
    reason: "The kubelet chooses the subprotocol. The apiserver translates v5 only if the kubelet accepts none.",
  },
];
